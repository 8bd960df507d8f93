/**
 * Emits a hash aggregate that spills when it runs out of memory. `combineByKey`, `groupByKey`, `distinct` and
 * `cogroup` are built on it: they add rows, and then visit every key once with its aggregate state.
 */

import { SAMPLE_GAP } from "../../lib/memory/row-sampler.js";
import { type Expression, tuple, type Variable, variable } from "../ir/expression.js";
import type { OperatorEmitter } from "./operator-emitter.js";

/** Writes the code that maintains the state of one key. `state` is code for the state's array element. */
export interface Aggregation {
  /** Returns code for the state of a new key. */
  create(...values: Variable[]): string;
  /** Adds the values of a row. Returns code for the new state, or undefined if the state was updated in place. */
  add(state: string, ...values: Variable[]): string | undefined;
  /** Merges a state that was spilled. Returns the same as `add`. */
  merge(state: string, other: Variable): string | undefined;
  /** Returns the statements that turn a state into plain data in place, before it is spilled or sent. */
  pack?(state: string): string;
  /** Stores the states in a Float64Array for as long as all of them are numbers. */
  readonly mayBeNumbers?: boolean;
}

/** Writes the code that sends rows, or a whole table, to the shuffle without further aggregation. */
export interface Bypass {
  row(key: Variable, value: Variable): void;
  table(keys: string, states: string): void;
}

/**
 * Partial aggregation stops paying once the table has outgrown the CPU caches and has merged less than a tenth of its
 * rows. The table is then flushed, and a number of rows skip it before it is tried again.
 */
const BYPASS_KEYS = 1 << 18;
const BYPASS_DISTINCT_SHARE = 0.9;
const BYPASSED_ROWS = 4 * BYPASS_KEYS;

export class HashAggregate<P> {
  readonly #e: OperatorEmitter<P>;
  readonly #aggregation: Aggregation;
  // The names of the emitted variables.
  readonly #keys: string;
  readonly #states: string;
  readonly #size: string;
  readonly #groupId: string;
  readonly #rows: string;
  readonly #countdown: string;
  readonly #watch: string;
  readonly #spilled: string;
  /** The name of the pipeline's `ArrayPool`, if it has one. */
  #pool: string | undefined;

  /** Declares an empty table. */
  constructor(e: OperatorEmitter<P>, aggregation: Aggregation) {
    this.#e = e;
    this.#aggregation = aggregation;
    [this.#keys, this.#states, this.#groupId] = [e.let("keys"), e.let("states"), e.let("group")];
    [this.#rows, this.#watch, this.#spilled] = [e.let("rows", "0"), e.let("watch"), e.let("spilled")];
    this.#countdown = e.let("countdown", String(SAMPLE_GAP));
    this.#size = aggregation.mayBeNumbers === true ? e.let("size") : `${this.#states}.length`;
    e.w.line(`${this.#newTable()} ${this.#watch} = t.tables.memoryWatch(${e.site()});`);
  }

  /**
   * Returns the statement that lets a pool reuse the arrays that no state holds. Only the states are searched, so the pool closes
   * before a key that is an object, and before any state or row goes to a writer.
   */
  releaseArrays(pool: string): string {
    this.#pool = pool;
    return `if (${pool}.isDue) ${pool}.release(${this.#states});`;
  }

  /** Code for the key whose state is being updated. */
  get currentKey(): string {
    return `${this.#keys}.keyAt(${this.#groupId})`;
  }

  /** Code for whether some states are on disk. */
  get hasSpilled(): string {
    return `${this.#spilled} !== undefined`;
  }

  /** Adds one row. `record` is shown if that fails. */
  add(key: Expression, value: Expression, record: Expression = tuple(key, value)): void {
    this.addValues(key, [value], record);
  }

  /** Adds one row that has any number of values. */
  addValues(key: Expression, values: readonly Expression[], record: Expression): void {
    const e = this.#e;
    e.mark(record);
    if (this.#pool !== undefined && key.kind !== "word")
      e.w.line(`if (typeof (${e.code(key)}) === "object") ${this.#pool}.close();`);
    e.w.line(`${this.#groupId} = ${e.groupIdOf(this.#keys, key)};`);
    this.#addValues(values.map((value) => e.materialize(value)));
    this.#spillIfLarge(`++${this.#rows}`);
  }

  /** Adds one row, or sends it to `bypass` while partial aggregation does not pay. A key's rows stay in order. */
  addOrBypass(key: Expression, value: Expression, bypass: Bypass, record: Expression = tuple(key, value)): void {
    const e = this.#e;
    const keys = this.#keys;
    const rows = this.#rows;
    const bypassing = e.let("bypassing", "0");
    const skip = () => {
      e.w.line(`${bypassing}--;`);
      e.mark(record);
      bypass.row(e.materialize(key), e.materialize(value));
    };
    const aggregate = () => {
      this.add(key, value, record);
      const isIneffective = `${keys}.size > ${BYPASS_DISTINCT_SHARE} * ${rows} && ${this.#spilled} === undefined`;
      e.w.block(`if (${this.#groupId} === ${BYPASS_KEYS} && ${isIneffective})`, () => {
        bypass.table(keys, this.#states);
        e.w.line(`${this.#watch}.passed(${rows});`);
        this.#reset();
        e.w.line(`${bypassing} = ${BYPASSED_ROWS};`);
      });
    };
    e.w.branch(`${bypassing} > 0`, skip, aggregate);
  }

  /** Adds batches of pairs, or batches of keys without values. The keys are looked up without being decoded. */
  addBatches(batches: string, rows: "pairs" | "keys", onBatch?: (batch: string) => void): void {
    const e = this.#e;
    const batch = e.fresh("batch");
    const values = e.fresh("values");
    const groupIds = e.fresh("groups");
    const index = e.fresh("i");
    e.w.block(e.forOf(batch, batches), () => {
      e.mark();
      if (rows === "pairs") e.w.line(`const ${values} = t.batches.valuesOf(${batch});`);
      e.w.line(`const ${groupIds} = t.tables.groupIdsOf(${this.#keys}, ${batch}, ${rows === "pairs"});`);
      onBatch?.(batch);
      e.loop(`for (let ${index} = 0, $n = ${batch}.rowCount; ${index} < $n; ${index}++)`, () => {
        const value = e.assign(rows === "pairs" ? `${values}[${index}]` : "undefined");
        if (rows === "pairs") e.mark(tuple(variable(`t.batches.keyOf(${batch}, ${index})`), value));
        e.w.line(`${this.#groupId} = ${groupIds}[${index}];`);
        this.#addValues([value]);
      });
      this.#spillIfLarge(`(${this.#rows} += ${batch}.rowCount)`);
    });
  }

  /** Visits every key with its final state. */
  forEachGroup(visit: (key: Expression, state: Variable) => void): void {
    this.forEachTable((_keys, _states, share) => {
      this.#e.announceBatch(this.#size, share);
      this.forEachInTable(visit);
    });
  }

  /** Visits the table, or each hash bucket's table if it has spilled. `visit` gets the names of its two arrays, and the share of all keys that end with it. */
  forEachTable(visit: (keys: string, states: string, share: string) => void): void {
    const e = this.#e;
    const keys = this.#keys;
    const states = this.#states;
    const watch = this.#watch;
    const spilled = this.#spilled;
    const bucket = e.fresh("bucket");
    const batch = e.fresh("batch");
    const readBucket = () => {
      e.w.line(`${this.#newTable()} ${watch}.reset();`);
      e.w.block(`for (const ${batch} of ${spilled}.read(${bucket}))`, () =>
        e.forEachPair(batch, (key, state) => {
          e.w.line(`${this.#groupId} = ${e.groupIdOf(keys, key)};`);
          this.#update([state], "merge");
        }),
      );
    };
    if (this.#aggregation.pack !== undefined) e.w.block(`if (${spilled} !== undefined)`, () => this.packStates());
    e.w.line(`if (${spilled} !== undefined) t.tables.spill(${spilled}, ${keys}, ${states});`);
    e.w.block(`for (let ${bucket} = 0; ${bucket} < (${spilled}?.bucketCount ?? 1); ${bucket}++)`, () => {
      e.w.block(`if (${spilled} !== undefined)`, readBucket);
      visit(keys, states, `(${bucket} + 1) / (${spilled}?.bucketCount ?? 1)`);
    });
    e.w.line(`${keys} = undefined; ${states} = undefined; ${watch}.reset();`);
  }

  /** Visits the keys of the table that is in memory, for use inside `forEachTable` and `Bypass.table`. */
  forEachInTable(visit: (key: Expression, state: Variable) => void): void {
    const e = this.#e;
    const index = e.fresh("i");
    e.loop(`for (let ${index} = 0; ${index} < ${this.#size}; ${index}++)`, () =>
      visit({ kind: "tableKey", keys: this.#keys, index }, e.assign(`${this.#states}[${index}]`)),
    );
  }

  /** Turns the states of the table that is in memory into plain data. */
  packStates(): void {
    const statements = this.#aggregation.pack?.("$state");
    if (statements) this.#e.w.line(`for (const $state of ${this.#states}) { ${statements} }`);
  }

  /** Adds a row's values to the current group, and measures some rows so that large ones make a check due. */
  #addValues(values: readonly Variable[]): void {
    this.#update(values, "add");
    const row = values.length === 1 ? values[0]!.name : `[${values.map(({ name }) => name).join(", ")}]`;
    const sample = `t.tables.sampleRow(${this.#watch}, ${this.#keys}, ${this.#groupId}, ${row})`;
    this.#e.w.line(`if (--${this.#countdown} === 0) ${this.#countdown} = ${sample};`);
  }

  /** Creates or updates the state of the current group. */
  #update(values: readonly Variable[], how: "add" | "merge"): void {
    const e = this.#e;
    const states = this.#states;
    const size = this.#size;
    const { mayBeNumbers = false } = this.#aggregation;
    const freeMemory = (state: string) => `${states} = t.tables.roomFor(${states}, ${size}, ${state});`;
    const append = () => {
      const state = how === "add" ? this.#aggregation.create(...values) : values[0]!.name;
      if (!mayBeNumbers) return e.w.line(`${states}.push(${state});`);
      e.w.line(`if (${size} === ${states}.length || typeof ${state} !== "number") ${freeMemory(state)}`);
      e.w.line(`${states}[${size}++] = ${state};`);
    };
    const replace = () => {
      const old = `${states}[${this.#groupId}]`;
      const state = how === "add" ? this.#aggregation.add(old, ...values) : this.#aggregation.merge(old, values[0]!);
      if (state === undefined) return;
      if (mayBeNumbers) e.w.line(`if (typeof ${state} !== "number") ${freeMemory(state)}`);
      e.w.line(`${states}[${this.#groupId}] = ${state};`);
    };
    e.w.branch(`${this.#groupId} === ${size}`, append, replace);
  }

  #spillIfLarge(countRows: string): void {
    const { w } = this.#e;
    const table = `${this.#keys}, ${this.#states}`;
    w.block(
      `if (${countRows} >= ${this.#watch}.next && t.tables.mustSpill(${this.#watch}, ${this.#rows}, ${table}))`,
      () => {
        this.packStates();
        w.line(`${this.#spilled} = t.tables.spill(${this.#spilled}, ${table});`);
        this.#reset();
      },
    );
  }

  #reset(): void {
    if (this.#pool !== undefined) this.#e.w.line(`${this.#pool}.close();`);
    this.#e.w.line(`${this.#newTable()} ${this.#rows} = 0; ${this.#watch}.reset();`);
  }

  #newTable(): string {
    const states = this.#aggregation.mayBeNumbers === true ? `t.tables.entries(); ${this.#size} = 0` : "[]";
    return `${this.#keys} = t.tables.keyIndex(); ${this.#states} = ${states};`;
  }
}
