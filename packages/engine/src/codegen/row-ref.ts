/**
 * A row as the generated code knows it. An operator that needs one element reads it; only one that needs the whole builds it.
 *
 * - value:   in a variable
 * - tuple:   its elements lie in variables of their own; it was never built as an array
 * - object:  the same of an object's properties; it is built when somebody first asks for it as a value
 * - vector:  in a variable too; unless somebody asks for it as a value, one array serves all rows
 * - holder:  an object in a variable that holds such vectors
 * - group:   an array of rows, in a variable; the rows have no more than the fields that somebody reads of them
 * - columns: row `index` of a batch, or what lies in it at `path`; what is asked for is read from its column, what is not is never decoded
 * - text:    a line of a text file, or a word of one, that is still bytes
 * - line:    the same of a line that `split` cuts: the line, all fields of it, one of them, or a function that makes all of them numbers
 */

import type { ColumnReads, ElementKey, Path } from "./column-reads.js";
import type { GroupReads } from "./group-reads.js";
import type { LineReads } from "./line-reads.js";
import { letWait, type Scratch } from "./scratch.js";
import type { TextReads } from "./text-reads.js";
import type { ValueType } from "./value-type.js";
import type { Need } from "./vector-needs.js";

/** A row, or an element of one, in an operator's code. `e.whole(row)` puts it into a variable: its `text` is a name or literal, to be repeated without cost. */
export type RowRef =
  | ValueRef
  | { readonly kind: "tuple"; readonly items: readonly RowRef[] }
  | ObjectRef
  | VectorRef
  | { readonly kind: "holder"; readonly text: string; readonly scratches: readonly Scratch[] }
  | GroupRef
  | { readonly kind: "columns"; readonly reads: ColumnReads; readonly path: Path }
  | TextRef
  | LineRef;

export interface ValueRef {
  readonly kind: "value";
  readonly text: string;
  readonly type?: ValueType | undefined;
  /** The variable with the KeyColumn that it is read from, and that of the row. */
  readonly from?: { readonly keys: string; readonly index: string } | undefined;
}

export interface TextRef {
  readonly kind: "text";
  readonly reads: TextReads;
}

export interface LineRef {
  readonly kind: "line";
  readonly reads: LineReads;
  readonly part: "line" | "fields" | "numbers" | number;
  /** Of a field that several may ask for: the variable that its string is put into when the first one does. */
  readonly text?: string | undefined;
}

export interface ObjectRef {
  readonly kind: "object";
  readonly names: readonly string[];
  readonly items: readonly RowRef[];
  /** The variable that the object is put into when it is built: all who ask for it get the same one. */
  readonly text: string;
  readonly use: ObjectUse;
  /** For the error handler: an expression that makes it anew, without its properties. */
  readonly again?: string | undefined;
}

/** What the code so far does with an object that need not be built. */
export interface ObjectUse {
  /** It reads a property where that lies. */
  readsParts: boolean;
  /** It gives the object to somebody who may change it. */
  gives: boolean;
  /** It reads a property where that lies, though the object may have another one by then. */
  readsLate: boolean;
}

export interface GroupRef {
  readonly kind: "group";
  readonly text: string;
  readonly reads: GroupReads;
}

export interface VectorRef {
  readonly kind: "vector";
  /** The variable. Who reads it has proved that it only reads. */
  readonly text: string;
  readonly scratch: Scratch;
}

/** `type`: what is known of the value. */
export function valueRef(text: string, type?: ValueType): RowRef {
  return { kind: "value", text, type };
}

export function tupleRef(...items: RowRef[]): RowRef {
  return { kind: "tuple", items };
}

/** The objects in a row that need not be built. */
export function objectsIn(row: RowRef): readonly ObjectRef[] {
  if (row.kind !== "tuple" && row.kind !== "object") return [];
  const inner = row.items.flatMap(objectsIn);
  return row.kind === "object" ? [row, ...inner] : inner;
}

/** An element of the row where it lies by itself, in a variable or a column; undefined where the row must be had as a value first. */
export function partOf(row: RowRef | undefined, key: ElementKey): RowRef | undefined {
  if (row?.kind === "tuple") return typeof key === "number" ? row.items[key] : undefined;
  if (row?.kind === "object") return propertyOf(row, key);
  if (row?.kind === "text") return key === "length" ? valueRef(row.reads.length, "number") : undefined;
  if (row?.kind === "line") return fieldOf(row, key);
  if (row?.kind !== "columns" || !row.reads.opens(row.path, key)) return undefined;
  return { ...row, path: [...row.path, key] };
}

function fieldOf(row: LineRef, key: ElementKey): RowRef | undefined {
  if (row.part !== "fields") return undefined;
  if (key === "length") return valueRef(row.reads.length, "number");
  return typeof key === "number" ? { ...row, part: key } : undefined;
}

function propertyOf({ names, items, use }: ObjectRef, key: ElementKey): RowRef | undefined {
  const item = items[names.indexOf(String(key))];
  if (item === undefined) return undefined;
  use.readsParts = true;
  use.readsLate ||= use.gives;
  return item;
}

/** The object, built if it is not there yet; `itemText` gives its properties. */
function objectText(row: ObjectRef, itemText: (item: RowRef) => string): string {
  return `(${row.text} ??= ${literalText(row, itemText)})`;
}

function hasVectors(row: RowRef): boolean {
  return row.kind === "vector" || ((row.kind === "tuple" || row.kind === "object") && row.items.some(hasVectors));
}

function literalText({ names, items }: ObjectRef, itemText: (item: RowRef) => string): string {
  return `{ ${names.map((name, index) => `${name}: ${itemText(items[index] as RowRef)}`).join(", ")} }`;
}

/** The same further inside. */
export function partAt(row: RowRef, path: Path): RowRef | undefined {
  return path.reduce<RowRef | undefined>(partOf, row);
}

/** An expression that has the row as a JavaScript value. Evaluating it twice makes two arrays: put it in a variable first. */
export function wholeText(row: RowRef): string {
  switch (row.kind) {
    case "value":
      return row.text;
    case "tuple":
      return `[${row.items.map(wholeText).join(", ")}]`;
    case "object":
      row.use.gives = true;
      return objectText(row, wholeText);
    case "vector":
      row.scratch.escapes = true;
      return row.text;
    case "holder":
      for (const scratch of row.scratches) scratch.escapes = true;
      return row.text;
    case "group":
      row.reads.takeRows();
      return row.text;
    case "columns":
      return row.reads.value(row.path);
    case "text":
      return row.reads.string;
    case "line":
      return row.text === undefined ? row.reads.value(row.part) : `(${row.text} ??= ${row.reads.value(row.part)})`;
  }
}

/** Whether a KeyIndex takes the row without its being made. */
export function isKeyOfItems(key: RowRef): key is RowRef & { readonly kind: "tuple" } {
  return key.kind === "tuple" && (key.items.length === 2 || key.items.length === 3);
}

/** An expression for the slot of a key in the KeyIndex in the variable `keys`. */
export function slotText(keys: string, key: RowRef): string {
  if (isKeyOfItems(key)) return `${keys}.slotOfItems(${key.items.map(wholeText).join(", ")})`;
  if (key.kind === "value" && key.type === "record") return `${keys}.slotOfRecord(${key.text})`;
  if (key.kind === "text") return key.reads.slotIn(keys);
  if (key.kind !== "value" || key.from === undefined) return `${keys}.slotOf(${wholeText(key)})`;
  const { keys: column, index } = key.from;
  return `${column}.values === undefined ? ${column}.slotIn(${keys}, ${index}) : ${keys}.slotOf(${column}.values[${index}])`;
}

/** An expression for the `hashKey` of a key whose parts are held in variables; `whole`: the key as one value. */
export function hashText(key: RowRef, whole: string): string {
  if (key.kind === "tuple" && key.items.length === 2) return `t.hashPair(${key.items.map(wholeText).join(", ")})`;
  return key.kind === "value" && key.type === "record" ? `t.hashRecord(${whole})` : `t.hash(${whole})`;
}

/** The row as `wholeText` for the error handler, where cost does not matter and nothing may be asked of the loop. */
export function recordText(row: RowRef): string {
  switch (row.kind) {
    case "value":
    case "vector":
    case "holder":
    case "group":
      return row.text;
    case "tuple":
      return `[${row.items.map(recordText).join(", ")}]`;
    case "object":
      return objectText(row, recordText);
    case "columns":
      return row.reads.record(row.path);
    case "text":
      return row.reads.oneString;
    case "line":
      return row.reads.record(row.part);
  }
}

/** The row as a value that `writer` holds until its batch is full, and then writes down. */
export function waitingText(row: RowRef, writer: string): string {
  switch (row.kind) {
    case "tuple":
      return `[${row.items.map((item) => waitingText(item, writer)).join(", ")}]`;
    case "object":
      return objectText(row, (item) => waitingText(item, writer));
    case "vector":
      letWait(row.scratch, writer);
      return row.text;
    case "holder":
      for (const scratch of row.scratches) letWait(scratch, writer);
      return row.text;
    default:
      return wholeText(row);
  }
}

/** An expression that puts the bytes of a text, or of a line's field, into the `GrowingTexts` of this name. */
export function copyText(row: TextRef | LineRef, into: string): string {
  return row.kind === "text" ? row.reads.copy(into) : row.reads.copy(row.part as number, into);
}

/** The row as a value to keep; a vector that the next row takes is copied. For places that few rows reach. */
export function keptText(row: RowRef): string {
  if (row.kind === "vector") return `${row.scratch.name}.own(${row.text})`;
  // One that was built for a function that only reads it has the vectors that the next row takes.
  if (row.kind === "object") return (hasVectors(row) && !row.use.gives ? literalText : objectText)(row, keptText);
  if (row.kind === "columns" && row.path.length === 0) return row.reads.row();
  return row.kind === "tuple" ? `[${row.items.map(keptText).join(", ")}]` : wholeText(row);
}

/** The row as an argument of the user function `fn`; a vector may be the next row's when the function only reads it (`needs`: what must hold for that). */
export function lentText(row: RowRef, fn: string, needs: readonly Need[] | undefined): string {
  if (row.kind !== "vector" || needs === undefined) return wholeText(row);
  if (needs.length > 0) row.scratch.needs.push({ fn, needs });
  return row.text;
}
