/**
 * What an operator writes its code with. In the emitted text `t` is the task's runtime (`task/task-runtime.ts`), `p` the running
 * pipeline. User functions are called directly, one call site each, in a function made for this stage alone.
 */

import { assert } from "../lib/assert.js";
import type { EmitNext, Sink } from "../operators/operator.js";
import type { RddNode } from "../rdd/node.js";
import type { CodeWriter } from "./code-writer.js";
import { emitBatches, emitPairBatches, emitPairValues } from "./emit-batches.js";
import { emitTexts } from "./emit-texts.js";
import { FunctionCalls } from "./function-calls.js";
import type { Reads } from "./param-reads.js";
import type { PipelineDraft } from "./pipeline-draft.js";
import { isKeyOfItems, partOf, type RowRef, tupleRef, valueRef, wholeText } from "./row-ref.js";
import type { ValueType } from "./value-type.js";

/** So few that V8 has seen a lap end before it optimizes the loop. */
const LAP_ROWS = 512;

/** A variable of the whole function that values are merged into. */
export interface EmittedTotal {
  /** Statement that gives it its first value. */
  begin(text: string): string;
  /** Writes what merges a value into it. */
  add(value: RowRef): void;
  /** After the last value: writes what there is left to do, and gives the variable's name. */
  end(): string;
}

/** What an operator's `emit` gets: it gives names and expressions as text and writes lines and loops. */
export class OperatorEmitter<P> {
  /** Writes lines and blocks of text. */
  readonly w: CodeWriter;
  /** The node's parameters. What decides about the text may be read here; values belong into bindings, so that another value is the same program. */
  readonly params: P;
  readonly #draft: PipelineDraft;
  readonly #owner: RddNode<P> | Sink<P>;
  /** @internal */
  readonly functions: FunctionCalls;

  /** @internal */
  constructor(draft: PipelineDraft, owner: RddNode<P> | Sink<P>) {
    this.#draft = draft;
    this.#owner = owner;
    this.params = owner.params;
    this.w = draft.body;
    this.functions = new FunctionCalls(this, draft, owner);
  }

  /** The node whose code this is; not to be called by sinks. Of its inputs the text may depend on their number alone. */
  get node(): RddNode<P> {
    assert("inputs" in this.#owner, "a sink has no node");
    return this.#owner;
  }

  /** The name of the operator's `bindings[index]`. */
  binding(index: number): string {
    return this.#draft.binding(this.#owner, index, false);
  }

  /** The name of the operator's `lateBindings[index]`. */
  late(index: number): string {
    return this.#draft.binding(this.#owner, index, true);
  }

  /** A variable of the whole function. */
  let(prefix: string, init?: string): string {
    return this.#draft.let(prefix, init);
  }

  /** @internal A variable of the whole function that numbers are added to, from 0. */
  sum(): string {
    return this.#draft.total("total");
  }

  /** A variable of one round of the loop over rows that is being written. */
  local(prefix: string): string {
    return this.#draft.local(prefix);
  }

  /** A loop over rows, whose body `body` writes; `tail` ends it instead of `}`. */
  loop(head: string, body: () => void, tail?: string): void {
    this.#draft.loop(head, body, tail);
  }

  /** @internal A loop over the whole numbers between two variables, as rows. Totals want it in laps, as other rows come in batches. */
  count(from: string, until: string, body: (index: string) => void): void {
    const i = this.fresh("i");
    const loop = (start: string, end: string) =>
      this.loop(`for (let ${i} = ${start}; ${i} < ${end}; ${i}++)`, () => body(i));
    if (!this.#draft.hasTotals) return loop(from, until);
    const [lap, end] = [this.fresh("lap"), this.fresh("until")];
    this.w.block(`for (let ${lap} = ${from}; ${lap} < ${until}; ${lap} += ${LAP_ROWS})`, () => {
      this.w.line(`const ${end} = Math.min(${until}, ${lap} + ${LAP_ROWS});`);
      loop(lap, end);
    });
  }

  /** A name for a variable inside the loop. */
  fresh(prefix: string): string {
    return this.#draft.fresh(prefix);
  }

  /** Expression: the number of this node's partition. */
  partition(): string {
    return `${this.#draft.input({ node: this.node, what: { kind: "partition" } })}.partition`;
  }

  /** Expression: the task input of this source. */
  input(): string {
    return this.#draft.input({ node: this.node, what: { kind: "input" } });
  }

  /** Expression: the task input of this persisted node. */
  cached(): string {
    return this.#draft.input({ node: this.node, what: { kind: "cached" } });
  }

  /** Expression: an iterable over the rows of a port (async where the pipeline is). `reads`: what is read of each, if not all. */
  port(port: number, reads?: Reads): string {
    return `t.open(${this.#draft.input({ node: this.node, what: { kind: "port", port, reads } })})`;
  }

  /**
   * A loop over the rows of a port, for who does nothing with them but pass them on: of partitions that are cached columns are read.
   * @internal
   */
  rowsOf(port: number, next: EmitNext): void {
    if (this.#draft.isAsync) return this.iterate(this.port(port), next);
    const part = this.fresh("part");
    const parts = this.#draft.input({ node: this.node, what: { kind: "port", port, blocks: true } });
    this.w.block(`for (const ${part} of t.parts(${parts}))`, () =>
      this.w.branch(
        `${part}.kind === "cached"`,
        () => this.batches(`t.cachedBatches(${part})`, next),
        () => this.iterate(`t.open(${part})`, next),
      ),
    );
  }

  /** Expression: an iterable over batches of pairs (async where the pipeline is): the rows of a port, which must be that. */
  pairPort(port: number): string {
    return `t.open(${this.#draft.input({ node: this.node, what: { kind: "port", port, pairs: true } })})`;
  }

  /** Statement that says whose code runs next; `record` is shown when it throws. */
  mark(record?: RowRef): void {
    this.w.line(this.#draft.site(this.#owner, record));
  }

  /** Expression: the number of a site of this operator's own, where no user function runs. */
  site(): string {
    this.#draft.site(this.#owner, undefined);
    return `p.firstSite + ${this.#draft.sites.length - 1}`;
  }

  /** Text of a call of a user function, after a statement that marks it. */
  call(name: string, args: readonly RowRef[], record: RowRef | undefined = args[0]): string {
    this.mark(record);
    return `${name}(${args.map(wholeText).join(", ")})`;
  }

  /**
   * The result of the user function `bindings[index]` for some arguments: its body in place of the call where that means the same,
   * otherwise a call. An array literal that it gives stays in variables.
   */
  apply(index: number, args: readonly RowRef[], record: RowRef | undefined = args[0]): RowRef {
    return this.functions.apply(index, args, record);
  }

  /** Goes on with that result. Where what follows reads properties of an object literal that it gives, these stay in variables, and the object is built only for who wants it whole. */
  applied(index: number, args: readonly RowRef[], record: RowRef | undefined, next: EmitNext): void {
    this.functions.applied(index, args, record, next);
  }

  /**
   * The entry in the variable `entry` becomes what the user function `bindings[index]` makes of it and a value, and is put into `to`. `own` is an expression to
   * assign to: whether the entry is something that only this code holds. Where the function makes a new vector of such a one, element by element,
   * or new parts, it is changed instead.
   */
  fold(index: number, entry: string, value: RowRef, own: string, to: string): void {
    this.functions.fold(index, entry, value, own, to);
  }

  /** A total of the whole loop, into which the user function `bindings[index]` merges values. */
  total(index: number): EmittedTotal {
    const total = this.functions.total(index);
    return {
      begin: (text) => `${total.text} = ${text};`,
      add: (value) => this.functions.add(index, total, value),
      end: () => {
        if (total.putTogether !== "") this.w.line(total.putTogether);
        return total.text;
      },
    };
  }

  /** Whether `fold` may change what only this code holds. */
  foldsInPlace(index: number): boolean {
    return this.functions.foldsInPlace(index);
  }

  /** Puts an expression into a variable; `type` is what is known of its value. */
  assign(expression: string, type?: ValueType): RowRef {
    const name = this.#draft.local("v");
    this.w.line(`${name} = ${expression};`);
    return valueRef(name, type);
  }

  /** The row as one value, built once. */
  whole(row: RowRef): RowRef {
    const isName = row.kind === "vector" || (row.kind === "value" && row.from === undefined);
    return isName ? row : this.assign(wholeText(row));
  }

  /** Goes on with a row that not all rows of the loop become: where it is asked for as one value it is made here, and so for these alone. */
  passed(row: RowRef, next: EmitNext): void {
    if (row.kind !== "columns" || row.path.length > 0) return next(row);
    const lines = this.#draft.attempt(() => row.reads.sufficeFor(() => next(row)));
    if (lines === undefined) next(this.assign(row.reads.row()));
    else this.w.paste(lines);
  }

  /** The row as a key of a KeyIndex: one value, a text that is still bytes, or two or three items that were never made an array. */
  key(row: RowRef): RowRef {
    if (isKeyOfItems(row)) return this.held(row);
    if (row.kind === "columns" && row.path.length > 0) {
      const from = { keys: row.reads.keys(row.path), index: row.reads.index };
      return { kind: "value", text: `${from.keys}.at(${from.index})`, from };
    }
    return row.kind === "text" || (row.kind === "value" && row.from !== undefined) ? row : this.whole(row);
  }

  /** The row in variables: one for a value, one for each element of an array or an object that was never built. */
  held(row: RowRef): RowRef {
    if (row.kind === "tuple") return tupleRef(...row.items.map((item) => this.held(item)));
    return row.kind === "object" ? { ...row, items: row.items.map((item) => this.held(item)) } : this.whole(row);
  }

  /** Key and value of a row of a key-value RDD; writes the check that it is a pair. */
  pair(row: RowRef): readonly [RowRef, RowRef] {
    if (row.kind === "tuple" && row.items.length === 2) return row.items as unknown as readonly [RowRef, RowRef];
    const [key, value] = row.kind === "columns" ? [partOf(row, 0), partOf(row, 1)] : [];
    if (row.kind === "columns" && key !== undefined && value !== undefined) {
      row.reads.bePair(row.path);
      return [key, value];
    }
    const whole = this.whole(row);
    const text = wholeText(whole);
    this.mark(whole);
    this.w.line(`if (!Array.isArray(${text}) || ${text}.length !== 2) t.notAPair(${text});`);
    return [this.assign(`${text}[0]`), this.assign(`${text}[1]`)];
  }

  /** Expression: the rows of a port for a user function that takes an iterator; gathered first where they come asynchronously. `reads` as of `port`. */
  syncPort(port: number, reads?: Reads): string {
    const rows = this.port(port, reads);
    return this.#draft.isAsync ? `(await t.gather(${rows}))[Symbol.iterator]()` : `${rows}[Symbol.iterator]()`;
  }

  /**
   * The name of an iterator over the rows of a port for a user's function, which need not read all of them, and may go on behind a `break`. `letGo` says that
   * nobody reads it any more; else the task's end does. `reads` as of `port`.
   */
  lentPort(port: number, reads?: Reads): string {
    const rows = this.fresh("rows");
    this.w.line(`const ${rows} = t.lent.lend(${this.syncPort(port, reads)});`);
    return rows;
  }

  /** Says that nobody reads these of `lentPort` any more. */
  letGo(...rows: readonly string[]): void {
    this.w.line(`t.lent.letGo(${rows.join(", ")});`);
  }

  /** Watches what a user function gives, so that after the loop a promise among it is refused: one check a partition, none a row. */
  lastValue(): { set(row: RowRef): RowRef; refusePromise(): void } {
    let last: string | undefined;
    // A variable of an attempt that did not pay is gone.
    const isThere = () => last !== undefined && this.#draft.declares(last);
    return {
      set: (row) => {
        // A tuple was built from a literal: no promise stands for the row itself.
        if (row.kind !== "value" && row.kind !== "vector" && row.kind !== "holder") return row;
        if ((row.kind === "value" && row.type !== undefined) || !row.text.startsWith("$")) return row;
        if (!isThere()) last = this.#draft.let("last");
        this.w.line(`${last} = ${row.text};`);
        return row;
      },
      refusePromise: () => {
        if (!isThere()) return;
        this.mark();
        this.w.line(`t.noPromise(${last});`);
      },
    };
  }

  /** A loop over the rows of batches, in order; `batches` is an expression for an iterable of BatchView. */
  batches(batches: string, next: EmitNext): void {
    emitBatches(this.#draft, batches, next);
  }

  /** A loop over batches whose rows are pairs (what a keyed exchange wrote): keys and values are read from their columns. */
  pairBatches(batches: string, next: EmitNext): void {
    emitPairBatches(this.#draft, batches, next);
  }

  /** The same over batches that never come asynchronously. */
  syncPairBatches(batches: string, next: (key: RowRef, value: RowRef) => void): void {
    emitPairValues(this.#draft, batches, next);
  }

  /** A loop over an iterable of rows; marks this operator as the one to blame whenever the iterable runs. */
  iterate(iterable: string, next: EmitNext): void {
    this.#iterate(iterable, next, this.#draft.isAsync);
  }

  /** A loop over the pairs of a port as they stream past a JoinTable; `before`: a line for each of their batches. `next` gets a pair, and the name of its index there. */
  pairsPast(
    table: string,
    port: number,
    before: string | undefined,
    next: (pair: RowRef, index: string) => void,
  ): void {
    this.mark();
    const after = `$s = ${this.#draft.sites.length};`;
    const probe = this.#draft.isAsync ? "probeAsync" : "probe";
    emitPairBatches(this.#draft, `${table}.${probe}(${this.pairPort(port)})`, next, { before, after });
  }

  /** Text of a `for` over an iterable that is asynchronous where the pipeline is. */
  forEach(name: string, iterable: string): string {
    return `for ${this.#draft.isAsync ? "await " : ""}(const ${name} of ${iterable})`;
  }

  /** The same over an iterable that is never asynchronous. */
  iterateSync(iterable: string, next: EmitNext): void {
    this.#iterate(iterable, next, false);
  }

  #iterate(iterable: string, next: EmitNext, isAsync: boolean): void {
    const row = this.fresh("row");
    this.mark();
    const again = `$s = ${this.#draft.sites.length};`;
    this.loop(`for ${isAsync ? "await " : ""}(const ${row} of ${iterable})`, () => {
      next(valueRef(row));
      this.w.line(again);
    });
  }

  /** Whether lines, or what is shown when something fails, have a name in them. */
  mentions(name: string, lines: readonly string[]): boolean {
    return this.#draft.mentions(name, lines);
  }

  /**
   * A loop over the lines of text files as bytes, as `emitTexts`.
   * @internal
   */
  texts(next: EmitNext): boolean {
    return emitTexts(this.#draft, () => this.input(), next);
  }

  /** Whether a source may read parts of its partition only. */
  get readsParts(): boolean {
    return this.#draft.readsParts;
  }

  /** Statement that ends the loop over rows. */
  stop(): string {
    return this.#draft.stop();
  }
}
