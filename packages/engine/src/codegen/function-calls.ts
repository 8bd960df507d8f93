/**
 * What stands in an operator's code where a function of the user's is called: the call, or the function's body in its place, or something that does the same
 * to what only this code holds.
 */

import { operatorOf } from "../operators/define-operator.js";
import type { EmitNext, Sink } from "../operators/operator.js";
import type { RddNode } from "../rdd/node.js";
import type { Result } from "./body-text.js";
import { withTuplesBuilt } from "./built-tuples.js";
import { elementwiseFold } from "./elementwise-fold.js";
import { emitElementwise } from "./emit-elementwise.js";
import { type Call, emitInline, opened } from "./emit-inline.js";
import { emitPartsFold } from "./emit-parts-fold.js";
import { emitYields } from "./emit-yields.js";
import { withGroupsRead } from "./group-reads.js";
import { helperReads } from "./helper-calls.js";
import { type InlineFunction, inlineFunction } from "./inline-function.js";
import { inlineGenerator } from "./inline-generator.js";
import { type LineFunction, lineFunction, passesFilled } from "./line-functions.js";
import { lineSplit } from "./line-split.js";
import { narrowRow, standInRow } from "./narrow-row.js";
import type { OperatorEmitter } from "./operator-emitter.js";
import { type Reads, readsOfParam, readsOfUses } from "./param-reads.js";
import { partsFold } from "./parts-fold.js";
import { pickFunction } from "./pick-function.js";
import type { PipelineDraft } from "./pipeline-draft.js";
import { type RecordFold, recordFold } from "./record-fold.js";
import { relayCall, relayedBy } from "./relays.js";
import { keptText, lentText, objectsIn, type RowRef, tupleRef, valueRef, wholeText } from "./row-ref.js";
import { placeOf, RunningTotal, type TotalPlace } from "./running-total.js";
import type { ValueType } from "./value-type.js";
import { withVectors } from "./vector-arguments.js";
import { emitVectorFold, vectorFold } from "./vector-fold.js";

/** The functions of one operator, by their places among its bindings. */
export class FunctionCalls {
  readonly #e: Pick<OperatorEmitter<never>, "w" | "binding" | "assign" | "mark" | "call">;
  readonly #draft: PipelineDraft;
  readonly #owner: RddNode<unknown> | Sink<unknown>;

  constructor(
    e: Pick<OperatorEmitter<never>, "w" | "binding" | "assign" | "mark" | "call">,
    draft: PipelineDraft,
    owner: RddNode<unknown> | Sink<unknown>,
  ) {
    this.#e = e;
    this.#draft = draft;
    this.#owner = owner;
  }

  /**
   * The result of the user function `bindings[index]` for some arguments: its body in place of the call where that means the same,
   * otherwise a call. An array literal that it gives stays in variables.
   */
  apply(index: number, args: readonly RowRef[], record: RowRef | undefined = args[0]): RowRef {
    const inlined = this.#inPlace(index, args, record);
    if (inlined !== undefined) return inlined;
    const [first, ...others] = args;
    const f = this.#bindings()[index];
    const given = first === undefined ? args : [narrowRow(f, first), ...others];
    return this.#e.assign(this.#e.call(this.#e.binding(index), withGroupsRead(f, given), record));
  }

  /** A row that the user function `bindings[index]` gets and that goes on behind it, with what that may have changed. */
  shared(index: number, row: RowRef): RowRef {
    if (row.kind !== "tuple" && row.kind !== "object") return row;
    const reads = readsOfParam(this.#bindings()[index] as Function, 0);
    return withTuplesBuilt(row, reads ?? [[]], (text) => this.#e.assign(text));
  }

  /** Goes on with the result. Objects are taken apart where that pays. */
  applied(index: number, args: readonly RowRef[], record: RowRef | undefined, next: EmitNext): void {
    const f = this.#bindings()[index];
    const gives = !this.#draft.keepsObjects.has(this.#owner) && [f, relayedBy(f)].some(givesObjects);
    const lines = gives ? this.#apart(index, args, record, next) : undefined;
    if (lines !== undefined) return this.#e.w.paste(lines);
    // What follows is written anew whenever something before it is: it would come to the same.
    if (gives) this.#draft.keepsObjects.add(this.#owner);
    next(this.apply(index, args, record));
  }

  /** The code with the objects of the result taken apart; undefined where nobody reads a property by itself, or somebody after the object may have been changed. */
  #apart(
    index: number,
    args: readonly RowRef[],
    record: RowRef | undefined,
    next: EmitNext,
  ): readonly string[] | undefined {
    return this.#draft.attempt(() =>
      keepingReads([...args, ...(record === undefined ? [] : [record])], () => {
        const made = this.#inPlace(index, args, record, true);
        if (made === undefined) return false;
        next(made);
        const uses = objectsIn(made).map(({ use }) => use);
        return uses.some(({ readsParts }) => readsParts) && !uses.some(({ readsLate }) => readsLate);
      }),
    );
  }

  /**
   * Goes on with each value that the user function `bindings[index]` yields for an argument, where it is a generator that can stand in place of the loop over it;
   * otherwise writes nothing and gives false.
   */
  yields(index: number, row: RowRef, record: RowRef, next: EmitNext): boolean {
    const f = this.#bindings()[index];
    const inline = inlineGenerator(f);
    if (inline === undefined || inline.params.length > 1 || !this.#draft.takesInline(inline.length)) return false;
    const [name, args] = [this.#e.binding(index), [row]];
    this.#e.w.line(this.#draft.site(this.#owner, record, { name, args }));
    const called = () => wholeText(narrowRow(f, row));
    emitYields(this.#draft, this.#e.w, name, inline, args, (call) => helperReads(f as Function, call), called, next);
    return true;
  }

  /**
   * What the user function `bindings[index]` makes of a text that is still bytes, where that can be done on these: `cuts` says whether the function is one
   * that gives many. Undefined where it has to be called, or its body run.
   */
  ofText(index: number, row: RowRef, cuts: boolean): RowRef | undefined {
    if (row.kind !== "text") return undefined;
    const f = this.#bindings()[index];
    const known = lineFunction(f) ?? relayedCut(f);
    if (known === undefined || (known.cut !== undefined) !== cuts) return undefined;
    if (!row.reads.take(known, this.#e.binding(index))) return undefined;
    const { value } = known;
    const literal = typeof value === "string" ? JSON.stringify(value) : String(value);
    return value === undefined ? row : tupleRef(row, valueRef(literal, typeof value as ValueType));
  }

  /** Expression: whether such a text is one that the user function `bindings[index]` lets pass, where that are all but the empty ones. */
  dropsEmpty(index: number, row: RowRef): string | undefined {
    if (row.kind !== "text") return undefined;
    const f = this.#bindings()[index];
    return f === Boolean || passesFilled(f) === true ? row.reads.isFilled : undefined;
  }

  /** The body of the user function `bindings[index]`, or of the one to which it hands its argument, in place of a call. */
  #inPlace(index: number, args: readonly RowRef[], record: RowRef | undefined, takesApart = false): RowRef | undefined {
    const f = this.#bindings()[index];
    const call = { name: this.#e.binding(index), args };
    return this.#ofRelayed(f, call, record, takesApart) ?? this.#bodyOf(f, call.name, call, record, takesApart);
  }

  /** The body of the function to which `f` hands its argument. */
  #ofRelayed(f: unknown, call: Call, record: RowRef | undefined, takesApart: boolean): RowRef | undefined {
    const [relayed, way] = [relayedBy(f), relayCall(f)];
    if (way === undefined || inlineFunction(relayed) === undefined) return undefined;
    const name = this.#draft.constant(`t.helper(${call.name}, ${JSON.stringify(way.helper)})`);
    return this.#bodyOf(relayed, name, call, record, takesApart);
  }

  /** The body of `f`, which has this name, in place of a call; undefined where it does not fit. */
  #bodyOf(f: unknown, name: string, call: Call, record: RowRef | undefined, takesApart: boolean): RowRef | undefined {
    const [line] = call.args;
    const split = line?.kind === "text" || line?.kind === "line" ? lineSplit(f) : undefined;
    if (line?.kind === "text" && split !== undefined) line.reads.areCut = true;
    if (line?.kind === "line" && line.part === "line" && split !== undefined && line.reads.isCutBy(split.separator)) {
      const args = split.params.map((part) => ({ ...line, part }));
      return this.#inline(f as Function, name, split.inline, args, call, record, takesApart);
    }
    return this.#inline(f as Function, name, inlineFunction(f), call.args, call, record, takesApart);
  }

  #inline(
    f: Function,
    name: string,
    inline: InlineFunction | undefined,
    args: readonly RowRef[],
    call: Call,
    record: RowRef | undefined,
    takesApart = false,
  ): RowRef | undefined {
    if (inline === undefined || inline.params.length > args.length || !this.#draft.takesInline(inline.length))
      return undefined;
    this.#e.w.line(this.#draft.site(this.#owner, record, call));
    const given = withGroupsRead(f, args);
    return emitInline(this.#draft, this.#e.w, name, inline, given, (each) => helperReads(f, each), call, takesApart);
  }

  /**
   * What the user function `bindings[index]` reads of two rows of which it gives one (`pick-function.ts`); undefined where it may do anything else.
   */
  pickReads(index: number): Reads {
    const f = this.#bindings()[index];
    const pick = pickFunction(f);
    return pick === undefined ? undefined : readsOfUses(pick.uses, (call) => helperReads(f as Function, call));
  }

  /**
   * Expression: whether such a function takes the row, and not the one in the variable `first`, which has at least what is read of it.
   */
  picks(index: number, first: string, row: RowRef): string {
    const f = this.#bindings()[index] as Function;
    const call = { name: this.#e.binding(index), args: [valueRef(first), row] };
    const inlined = this.#inline(f, call.name, pickFunction(f)?.takesSecond, call.args, call, row);
    if (inlined !== undefined) return wholeText(inlined);
    const second = this.#e.assign(wholeText(standInRow(this.pickReads(index), row)));
    return `Object.is(${this.#e.call(this.#e.binding(index), [valueRef(first), second], row)}, ${wholeText(second)})`;
  }

  /**
   * The entry in the variable `entry` becomes what the user function `bindings[index]` makes of it and a value, and is put into `to`. `own` is an expression to
   * assign to: whether the entry is something that only this code holds. Where the function makes a new vector of such a one, element by element,
   * or new parts, it is changed instead.
   */
  fold(index: number, entry: string, value: RowRef, own: string, to: string): void {
    this.#fold(index, entry, value, own, to, placeOf(entry), "");
  }

  /** The form of the totals of the user function `bindings[index]`, where they may be numbers alone. */
  recordFold(index: number): RecordFold | undefined {
    return recordFold(this.#bindings()[index]);
  }

  /** A total for `add`. */
  total(index: number): RunningTotal {
    return new RunningTotal(this.#draft, this.#bindings()[index]);
  }

  /** The total becomes what the user function `bindings[index]` makes of it and a value. */
  add(index: number, total: RunningTotal, value: RowRef): void {
    const given = this.foldsInPlace(index) ? this.toFold(index, value) : value;
    this.#fold(index, total.text, given, total.own, total.text, total, total.takeApart);
  }

  /** `place`: where the old value lies once it is owned. `after`: what follows a call of the function that makes it so. */
  #fold(index: number, old: string, value: RowRef, own: string, to: string, place: TotalPlace, after: string): void {
    const f = this.#bindings()[index];
    const [merge, parts] = [elementwiseFold(f), partsFold(f)];
    // `(sum, p) => sum.map((v, i) => v + p.x[i])`: only its body reads fields where they lie.
    const readsFields = merge?.needs === undefined && value.kind === "columns" && vectorFold(f) !== undefined;
    if (parts === undefined && (merge === undefined || readsFields))
      return this.#foldByBody(index, old, value, own, to);
    const name = this.#e.binding(index);
    this.#e.w.branch(
      own,
      () => {
        this.#e.w.line(this.#draft.site(this.#owner, value, { name, args: [place.ref, value] }));
        if (parts !== undefined) return emitPartsFold(this.#draft, this.#e.w, parts, name, place, value);
        if (merge !== undefined)
          emitElementwise(this.#draft, this.#e.w, merge, old, lentText(value, name, merge.needs));
      },
      () => {
        this.#e.mark(value);
        const keys = parts === undefined ? "" : `, ${JSON.stringify(parts.vectors.map(({ key }) => key))}`;
        this.#e.w.line(`${own} = t.mapsAfresh(${old}${keys}); ${to} = ${name}(${old}, ${keptText(value)});`);
        if (after !== "") this.#e.w.line(`if (${own}) { ${after} }`);
      },
    );
  }

  #foldByBody(index: number, old: string, value: RowRef, own: string, to: string): void {
    const [f, { w }] = [this.#bindings()[index] as Function, this.#e];
    const [merge, name, args] = [vectorFold(f), this.#e.binding(index), [valueRef(old), value]];
    if (merge === undefined || !this.#draft.takesInline(merge.inline.length))
      return w.line(`${to} = ${wholeText(this.apply(index, args, value))};`);
    const inlined = () => {
      w.line(this.#draft.site(this.#owner, value, { name, args }));
      return emitInline(this.#draft, w, name, merge.inline, args, (call) => helperReads(f, call), { name, args }, true);
    };
    emitVectorFold(this.#draft, w, merge, { fn: name, old, own, to }, inlined, () => {
      this.#e.mark(value);
      w.line(`${to} = ${name}(${old}, ${keptText(value)});`);
    });
  }

  /** A value for `fold`, with what the user function `bindings[index]` only reads as vectors: no column of arrays is made of them. */
  toFold(index: number, value: RowRef): RowRef {
    const f = this.#bindings()[index];
    const [merge, parts] = [elementwiseFold(f), partsFold(f)?.byFields ?? partsFold(f)];
    if (parts !== undefined) return withVectors(value, parts.other, (name) => parts.reads.has(name));
    const inline = vectorFold(f)?.inline ?? inlineFunction(f);
    if (inline === undefined || (merge !== undefined && merge.needs === undefined)) return value;
    const { params, vectors } = opened(inline, [valueRef("undefined"), value], (call) =>
      helperReads(f as Function, call),
    );
    return withVectors(value, params[1], (name) => vectors.has(name));
  }

  /** Whether `fold` may change what only this code holds. */
  foldsInPlace(index: number): boolean {
    const f = this.#bindings()[index];
    return (elementwiseFold(f) ?? partsFold(f) ?? vectorFold(f)) !== undefined;
  }

  #bindings(): readonly unknown[] {
    const owner = this.#owner;
    this.#values ??=
      "inputs" in owner
        ? (operatorOf(owner as RddNode).bindings?.(owner.params) ?? [])
        : (owner.operator.bindings?.(owner.params) ?? []);
    return this.#values;
  }

  #values: readonly unknown[] | undefined;
}

/** `(line) => words(line)`: what `words` does to a line. Whether its `Boolean` is everybody's could only be asked of itself. */
function relayedCut(f: unknown): LineFunction | undefined {
  const known = lineFunction(relayedBy(f));
  return known?.cut?.callsBoolean === true ? undefined : known;
}

function givesObjects(f: unknown): boolean {
  const inline = inlineFunction(f);
  return inline !== undefined && givesObject(inline.result);
}

function givesObject(result: Result): boolean {
  return result.kind === "object" || (result.kind === "tuple" && result.items.some(givesObject));
}

/** Runs `write`; where that comes to nothing, what it has read of the rows' columns is forgotten. */
function keepingReads(rows: readonly RowRef[], write: () => boolean): boolean {
  const [first, ...others] = rows;
  if (first === undefined) return write();
  if (first.kind === "tuple" || first.kind === "object") return keepingReads([...first.items, ...others], write);
  if (first.kind === "columns") return first.reads.attempt(() => keepingReads(others, write));
  return keepingReads(others, write);
}
