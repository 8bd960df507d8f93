/**
 * Code for a table from keys to entries that spills when it grows too large: what combineByKey, groupByKey, distinct and cogroup
 * stand on. Rows are added; then every key is visited once with all that was added for it.
 */

import { stepsText } from "../codegen/column-reads.js";
import { FlatParts } from "../codegen/flat-parts.js";
import type { OperatorEmitter } from "../codegen/operator-emitter.js";
import { RecordEntries } from "../codegen/record-entries.js";
import type { RecordFold } from "../codegen/record-fold.js";
import { partOf, type RowRef, slotText, tupleRef, valueRef, wholeText } from "../codegen/row-ref.js";

/** How an entry comes to be; each writes code. `entry` is the place to assign to, `name[slot]`. */
export interface EntryCode {
  /** The entry of a new key: its expression. */
  create(value: RowRef): string;
  /** A further row of a known key: changes the entry, or gives the expression of the one to put in its place. `own`: a place to say whether only this code holds the entry; nothing at first. */
  add(entry: string, value: RowRef, own: string): string | undefined;
  /** Two entries of one key into the first: `entry` and the expression `other`. */
  merge(entry: string, other: RowRef, own: string): string | undefined;
  /** Whether `own` is asked for. */
  readonly asksOwn?: boolean;
  /** For entries that may be records of numbers, of which only these are kept for as long as all are. `add` gives what becomes of one. */
  readonly records?: { readonly fold: RecordFold; add(old: RowRef, value: RowRef): RowRef } | undefined;
  /** Whether entries may be numbers: then they lie in a Float64Array for as long as all are. */
  readonly mayBeNumbers?: boolean;
  /** For entries that are one of the values each. */
  readonly pick?: PickCode | undefined;
}

/** How one of two values is chosen: what lies in columns is made only when it is left of all of a batch. */
export interface PickCode {
  /** The names of the fields that the choice reads, where they may all be numbers. */
  readonly fields: readonly string[] | undefined;
  /** Expression: what the choice reads of a value. */
  shown(value: RowRef): string;
  /** Expression: whether the value takes the place of the entry in a variable, which has at least what the choice reads. */
  takes(entry: string, value: RowRef): string;
}

/** Code for what goes on without the table: a row, and all that the table held (names of its KeyIndex and its entries). */
export interface Passing {
  /** `held`: the key as it lies in variables, to be hashed. */
  row(key: RowRef, value: RowRef, held: RowRef): void;
  table(keys: string, entries: string): void;
}

type Visit = (key: RowRef, entry: RowRef) => void;

/**
 * A table that has outgrown the processor's caches and has merged less than a tenth of its rows costs more than it saves, which is rows to send: it
 * is emptied, and as many rows again pass it by, before it gets another try.
 */
const FUTILE_KEYS = 1 << 18;
const FUTILE_SHARE = 0.9;
const ROWS_PASSED_BY = 4 * FUTILE_KEYS;

export class KeyTable<P> {
  readonly #e: OperatorEmitter<P>;
  readonly #code: EntryCode;
  readonly #keys: string;
  readonly #entries: string;
  /** How many entries there are. */
  readonly #size: string;
  readonly #slot: string;
  readonly #rows: string;
  readonly #watch: string;
  readonly #spilled: string;
  readonly #owns: string | undefined;
  readonly #noted: string | undefined;
  readonly #records: RecordEntries<P> | undefined;
  /** What a choice reads of the entries that are noted. */
  readonly #shown: FlatParts | undefined;

  /** Declares the table. */
  constructor(e: OperatorEmitter<P>, code: EntryCode) {
    this.#e = e;
    this.#code = code;
    [this.#keys, this.#entries, this.#slot] = [e.let("keys"), e.let("entries"), e.let("slot")];
    [this.#rows, this.#watch, this.#spilled] = [e.let("rows", "0"), e.let("watch"), e.let("spilled")];
    this.#owns = code.asksOwn === true ? e.let("owns") : undefined;
    this.#noted = code.pick === undefined ? undefined : e.let("noted", "t.notedRows()");
    this.#size = code.mayBeNumbers === true || code.records !== undefined ? e.let("size") : `${this.#entries}.length`;
    const names = { entries: this.#entries, size: this.#size, slot: this.#slot, rows: this.#rows, owns: this.#owns };
    this.#records = code.records && new RecordEntries(e, code.records.fold, names);
    this.#shown = code.pick?.fields && new FlatParts({ ...names, keys: code.pick.fields, numbers: e.let("parts") });
    e.w.line(`${this.#fresh()} ${this.#watch} = t.memoryWatch(${e.site()});`);
  }

  /** Adds a row in the code at hand; `record` is shown when that fails, by default the pair. */
  add(key: RowRef, value: RowRef, record?: RowRef): void {
    const e = this.#e;
    // What lies in columns stays there: the functions may read no more than some fields of it.
    const [k, v] = [e.key(key), value.kind === "columns" ? value : e.held(value)];
    e.mark(record ?? tupleRef(k, v));
    e.w.line(`${this.#slot} = ${slotText(this.#keys, k)};`);
    if (v.kind === "columns" && this.#code.pick !== undefined) this.#note(v, this.#code.pick);
    else this.#addAtSlot(v);
    this.#spillWhenLarge(`++${this.#rows}`);
  }

  /** The value lies in columns: the entry is what the choice reads of it, until the batch has been seen. */
  #note(value: RowRef & { kind: "columns" }, pick: PickCode): void {
    const e = this.#e;
    const { batch, index } = value.reads;
    const note = `${this.#noted}.note(${this.#slot}, ${batch}, ${index}, ${JSON.stringify(value.path)});`;
    value.reads.afterRows(() => `${this.#noted}.pass(${this.#entries});`);
    e.w.branch(
      this.#isNew,
      () => {
        this.#append(pick.shown(value));
        e.w.line(note);
      },
      () => this.#choose(value, pick, note),
    );
  }

  /** The entry at hand, or a value that lies in columns. */
  #choose(value: RowRef & { kind: "columns" }, pick: PickCode, note: string): void {
    const { w } = this.#e;
    const shown = this.#shown;
    if (shown === undefined) return this.#replace(value, pick, note);
    const at = wholeText(this.#e.assign(shown.start));
    const parts = shown.keys.map((key) => partOf(value, key));
    if (!parts.every((part) => part !== undefined)) {
      w.line(shown.release(at));
      return this.#replace(value, pick, note);
    }
    w.branch(
      shown.has(at),
      () =>
        w.block(`if (${pick.takes(shown.shown(at), value)})`, () => {
          shown.show(w, at, parts.map(wholeText), pick.shown(value));
          w.line(note);
        }),
      () => {
        this.#replace(value, pick, note);
        w.block(`if (${shown.pays(at)})`, () => w.line(shown.take(at)));
      },
    );
  }

  #replace(value: RowRef, pick: PickCode, note: string): void {
    const e = this.#e;
    const entry = wholeText(e.assign(`${this.#entries}[${this.#slot}]`));
    e.w.block(`if (${pick.takes(entry, value)})`, () =>
      e.w.line(`${this.#entries}[${this.#slot}] = ${pick.shown(value)}; ${note}`),
    );
  }

  /** Adds the rows of batches of pairs: an expression for an iterable of BatchView. Keys are not decoded here. */
  addPairBatches(batches: string): void {
    const e = this.#e;
    const values = e.fresh("values");
    this.#addBatches(
      batches,
      true,
      (batch) => e.w.line(`const ${values} = t.valuesOf(${batch});`),
      (batch, index) => {
        const value = e.assign(`${values}[${index}]`);
        e.mark(tupleRef(valueRef(`t.keyOf(${batch}, ${index})`), value));
        return value;
      },
    );
  }

  /** The same for batches whose rows are the keys. */
  addKeyBatches(batches: string, value: RowRef): void {
    this.#addBatches(
      batches,
      false,
      () => this.#e.mark(),
      () => value,
    );
  }

  #addBatches(
    batches: string,
    arePairs: boolean,
    open: (batch: string) => void,
    valueAt: (batch: string, index: string) => RowRef,
  ): void {
    const e = this.#e;
    const [batch, slots, count, index] = [e.fresh("batch"), e.fresh("slots"), e.fresh("n"), e.let("i")];
    e.w.block(e.forEach(batch, batches), () => {
      open(batch);
      e.w.line(`const ${slots} = t.slotsOf(${this.#keys}, ${batch}, ${arePairs}), ${count} = ${batch}.rowCount;`);
      e.loop(`for (${index} = 0; ${index} < ${count}; ${index}++)`, () => {
        const value = valueAt(batch, index);
        e.w.line(`${this.#slot} = ${slots}[${index}];`);
        this.#addAtSlot(value);
      });
      this.#spillWhenLarge(`(${this.#rows} += ${count})`);
    });
  }

  /**
   * Adds a row, unless the table does not pay: then `pass` writes the code for what goes on as it is. The rows of
   * one key stay in order.
   */
  addOrPass(key: RowRef, value: RowRef, pass: Passing, record?: RowRef): void {
    const e = this.#e;
    // To pass, a value is read whole. For rows and for choices that would cost all others their columns.
    const stays = value.kind === "columns" && (value.path.length === 0 || this.#code.pick !== undefined);
    const [k, v, passing] = [e.key(key), stays ? value : e.held(value), e.let("passing", "0")];
    e.w.branch(
      `${passing} > 0`,
      () => {
        e.w.line(`${passing}--;`);
        e.mark(record ?? tupleRef(k, v));
        const passed = k.kind === "text" ? e.assign(k.reads.oneString) : e.whole(k);
        const passedValue = v.kind === "columns" ? e.assign(`${v.reads.row()}${stepsText(v.path)}`) : v;
        pass.row(passed, passedValue, k.kind === "tuple" ? k : passed);
      },
      () => {
        this.add(k, v, record);
        const [rows, keys] = [this.#rows, this.#keys];
        const isFutile = `${rows} >= ${FUTILE_KEYS} && ${keys}.size > ${FUTILE_SHARE} * ${rows} && ${this.#spilled} === undefined`;
        e.w.block(`if (${this.#slot} === ${FUTILE_KEYS} && ${isFutile})`, () => {
          if (this.#noted !== undefined) e.w.line(`${this.#noted}.settle(${this.#entries});`);
          pass.table(this.#keys, this.#entries);
          e.w.line(`${this.#watch}.passed(${rows});`);
          this.#empty();
          e.w.line(`${passing} = ${ROWS_PASSED_BY};`);
        });
      },
    );
  }

  /** A loop over all keys. */
  each(visit: Visit): void {
    this.#tables(() => this.eachEntry(visit));
  }

  /** Code for all keys, a table at a time: `write` gets the names of a KeyIndex and of the array of entries. */
  eachTable(write: (keys: string, entries: string) => void): void {
    this.#tables(() => write(this.#keys, this.#entries));
  }

  #tables(write: () => void): void {
    const e = this.#e;
    const [keys, entries, watch, spilled] = [this.#keys, this.#entries, this.#watch, this.#spilled];
    const bucket = e.fresh("bucket");
    if (this.#noted !== undefined) e.w.line(`${this.#noted}.settle(${entries});`);
    e.w.line(`if (${spilled} !== undefined) t.spill(${spilled}, ${keys}, ${entries});`);
    e.w.block(
      `for (let ${bucket} = 0; ${bucket} < (${spilled} === undefined ? 1 : ${spilled}.bucketCount); ${bucket}++)`,
      () => {
        e.w.block(`if (${spilled} !== undefined)`, () => {
          e.w.line(`${this.#fresh(false)} ${watch}.reset();`);
          e.syncPairBatches(`${spilled}.read(${bucket})`, (key, other) => {
            e.w.line(`${this.#slot} = ${keys}.slotOf(${wholeText(key)});`);
            e.w.branch(
              this.#isNew,
              () => this.#append(wholeText(other)),
              () => this.#change((entry, own) => this.#code.merge(entry, other, own)),
            );
          });
        });
        write();
      },
    );
    e.w.line(`${keys} = undefined; ${entries} = undefined; ${watch}.reset();`);
  }

  #addAtSlot(value: RowRef): void {
    const [e, code, records] = [this.#e, this.#code, this.#records];
    const change = () =>
      this.#change((entry, own) => {
        if (this.#shown !== undefined) e.w.line(this.#shown.release(wholeText(e.assign(this.#shown.start))));
        return code.add(entry, value, own);
      });
    if (records === undefined) return e.w.branch(this.#isNew, () => this.#append(code.create(value)), change);
    const append = () => {
      const entry = wholeText(e.assign(code.create(value)));
      records.append(entry, () => this.#append(entry));
    };
    const merge = () => records.merge((old) => code.records?.add(old, value) as RowRef);
    e.w.branches(
      [
        [this.#isNew, append],
        [records.areThere, merge],
      ],
      change,
    );
  }

  /** Expression: whether the key at hand has no entry yet. */
  get #isNew(): string {
    return `${this.#slot} === ${this.#size}`;
  }

  #change(known: (entry: string, own: string) => string | undefined): void {
    const { w } = this.#e;
    const changed = known(`${this.#entries}[${this.#slot}]`, `${this.#owns}[${this.#slot}]`);
    if (changed === undefined) return;
    if (this.#code.mayBeNumbers === true)
      w.line(`if (typeof ${changed} !== "number") ${this.#entries} = ${this.#roomFor(changed)};`);
    if (this.#noted !== undefined)
      w.line(`if (${changed} !== ${this.#entries}[${this.#slot}]) ${this.#noted}.forget(${this.#slot});`);
    w.line(`${this.#entries}[${this.#slot}] = ${changed};`);
  }

  #append(created: string): void {
    const e = this.#e;
    const [entries, size] = [this.#entries, this.#size];
    if (this.#records !== undefined) e.w.line(`${size} = ${entries}.push(${created});`);
    else if (this.#code.mayBeNumbers !== true) e.w.line(`${entries}.push(${created});`);
    else {
      const entry = wholeText(e.assign(created));
      e.w.line(
        `if (${size} === ${entries}.length || typeof ${entry} !== "number") ${entries} = ${this.#roomFor(entry)};`,
      );
      e.w.line(`${entries}[${size}++] = ${entry};`);
    }
    if (this.#owns !== undefined) e.w.line(`${this.#owns}.push(false);`);
  }

  #roomFor(entry: string): string {
    return `t.roomFor(${this.#entries}, ${this.#size}, ${entry})`;
  }

  #spillWhenLarge(rows: string): void {
    const { w } = this.#e;
    const table = `${this.#keys}, ${this.#entries}`;
    const noted = this.#noted === undefined ? "" : `, ${this.#noted}`;
    const isLarge = `t.mustSpill(${this.#watch}, ${this.#rows}, ${table}${noted})`;
    w.block(`if (${rows} >= ${this.#watch}.next && ${isLarge})`, () => {
      if (this.#noted !== undefined) w.line(`${this.#noted}.settle(${this.#entries});`);
      w.line(`${this.#spilled} = t.spill(${this.#spilled}, ${table});`);
      this.#empty();
    });
  }

  /** A loop over the keys of the table at hand: for what `eachTable` and `Passing.table` write. */
  eachEntry(visit: Visit): void {
    const e = this.#e;
    const index = e.fresh("i");
    e.loop(`for (let ${index} = 0; ${index} < ${this.#size}; ${index}++)`, () => {
      const key = e.local("v");
      const body = e.w.capture(() => visit(valueRef(key), e.assign(this.#entryAt(index))));
      // Keys that nobody looks at are not made: strings lie in the table as bytes.
      if (e.mentions(key, body)) e.w.line(`${key} = ${this.#keys}.keyAt(${index});`);
      e.w.paste(body);
    });
  }

  #entryAt(slot: string): string {
    return this.#records === undefined ? `${this.#entries}[${slot}]` : `${this.#entries}.at(${slot})`;
  }

  #empty(): void {
    this.#e.w.line(`${this.#fresh()} ${this.#rows} = 0; ${this.#watch}.reset();`);
  }

  /** Statements for an empty table. What comes back from a spill is few entries at a time: they are objects from the start. */
  #fresh(areRecords = true): string {
    const statements = [`${this.#keys} = t.keyIndex();`];
    if (this.#records !== undefined) statements.push(this.#records.fresh(areRecords), `${this.#size} = 0;`);
    else if (this.#code.mayBeNumbers === true) statements.push(`${this.#entries} = t.entries(); ${this.#size} = 0;`);
    else statements.push(`${this.#entries} = [];`);
    if (this.#owns !== undefined) statements.push(`${this.#owns} = [];`);
    if (this.#shown !== undefined) statements.push(this.#shown.fresh);
    return statements.join(" ");
  }
}
