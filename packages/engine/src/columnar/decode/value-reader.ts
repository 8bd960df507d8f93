/**
 * Reads individual values of a column, so that after a filter the objects, Dates and strings of the other rows are
 * never materialized. Rows are assembled by functions generated once per shape, as in row-builder.ts.
 */

import type { StructType } from "../column-type.js";
import { stringReader } from "../strings/utf8-decode.js";
import { isSet, timeAt } from "./column-buffers.js";
import type { ColumnLocation } from "./column-location.js";
import { type ColumnDecoder, nullValue } from "./decode-column.js";

type ReadValue = (index: number) => unknown;
/** Numbers are read directly from their column. */
type Part = ArrayLike<unknown> | ReadValue;
type IsPresent = (index: number) => boolean;
type ReaderFactory = (parts: readonly Part[], present: readonly (IsPresent | undefined)[]) => ReadValue;

/** Size of the cache of generated functions. See GATHERS_MAX. */
const FACTORIES_MAX = 500;
const factories = new Map<string, ReaderFactory>();

export function valueReader(decoder: ColumnDecoder, location: ColumnLocation, count: number): ReadValue {
  return readerOf(partOf(decoder, location, count));
}

function partOf(decoder: ColumnDecoder, location: ColumnLocation, count: number): Part {
  const cached = decoder.decoded.get(location);
  if (cached !== undefined) return cached;
  decoder.parts.checkLength(location, count);
  const part = valuesOf(decoder, location, count);
  if (part === undefined) {
    let column: ArrayLike<unknown> | undefined;
    return (index) => {
      column ??= decoder.decode(location, count);
      return column[index];
    };
  }
  const bits = decoder.parts.validity(location, count);
  if (bits === undefined) return part;
  const [read, none] = [readerOf(part), nullValue(location.type.nulls)];
  return (index) => (isSet(bits, index) ? read(index) : none);
}

/** Returns a reader that ignores nulls, or undefined for kinds that are decoded in full on first access. */
function valuesOf(decoder: ColumnDecoder, location: ColumnLocation, count: number): Part | undefined {
  const { type, children } = location;
  const { parts } = decoder;
  switch (type.kind) {
    case "int32":
      return parts.array(Int32Array, location.buffer + 1, count);
    case "float64":
      return parts.array(Float64Array, location.buffer + 1, count);
    case "utf8": {
      const coded = parts.dictionaryColumnOf(location, count);
      if (coded !== undefined) return (index) => coded.strings.at(coded.codes, index);
      const { bytes, offsets } = parts.bytesOf(location, count);
      return stringReader(bytes, offsets, count);
    }
    case "date": {
      const words = parts.array(Int32Array, location.buffer + 1, count * 2);
      return (index) => new Date(timeAt(words, index));
    }
    case "list": {
      const [child] = children as [ColumnLocation];
      // Slicing numeric lists in bulk is just as fast, and holes are rare.
      if (child.type.kind === "int32" || child.type.kind === "float64" || child.type.nulls === "missing")
        return undefined;
      const { offsets, total } = parts.listOf(location, count);
      const read = readerOf(partOf(decoder, child, total));
      return (index) => {
        const list: unknown[] = [];
        for (let at = offsets[index]!; at < offsets[index + 1]!; at++) list.push(read(at));
        return list;
      };
    }
    case "struct": {
      const lacks = type.fields.some(({ type: { nulls } }) => nulls === "missing");
      const isPlain = type.form === "object" && !type.fields.some(({ name }) => name in Object.prototype);
      if (type.form === "instance" || (lacks && !isPlain)) return undefined;
      const present = children.map((child) => presenceOf(decoder, child, count));
      return structReader(
        type,
        children.map((child) => partOf(decoder, child, count)),
        present,
      );
    }
    default:
      return undefined;
  }
}

/** For an optional field, returns a function that tests whether a row has it. */
function presenceOf({ parts }: ColumnDecoder, location: ColumnLocation, count: number): IsPresent | undefined {
  const bits = location.type.nulls === "missing" ? parts.validity(location, count) : undefined;
  return bits === undefined ? undefined : (index) => isSet(bits, index);
}

function readerOf(part: Part): ReadValue {
  return typeof part === "function" ? part : (index) => part[index];
}

function structReader(
  { form, fields }: StructType,
  parts: readonly Part[],
  present: readonly (IsPresent | undefined)[],
): ReadValue {
  const kinds = parts.map((part) =>
    typeof part === "function" ? "f" : part instanceof Int32Array ? "i" : part instanceof Float64Array ? "d" : "a",
  );
  const names = form === "tuple" ? [] : fields.map(({ name }) => name);
  const mayLack = present.map((isPresent) => (isPresent === undefined ? "-" : "?")).join("");
  const key = `${form}${kinds.join("")}${mayLack}${JSON.stringify(names)}`;
  let factory = factories.get(key);
  if (factory === undefined) {
    const values = kinds.map((kind, at) => (kind === "f" ? `p${at}(i)` : `p${at}[i]`));
    const body =
      form === "tuple"
        ? `return [${values.join(", ")}];`
        : mayLack.includes("?")
          ? assignments(names, values, mayLack)
          : literal(names, values);
    const listOf = (prefix: string) => `[${values.map((_, at) => prefix + at).join(", ")}]`;
    const source = `return (parts, present) => { const ${listOf("p")} = parts, ${listOf("q")} = present; return (i) => { ${body} }; };`;
    factory = new Function(source)() as ReaderFactory;
    if (factories.size >= FACTORIES_MAX) factories.clear();
    factories.set(key, factory);
  }
  return factory(parts, present);
}

function literal(names: readonly string[], values: readonly string[]): string {
  const keys = names.map((name) => (name === "__proto__" ? '["__proto__"]' : JSON.stringify(name)));
  return `return { ${keys.map((key, at) => `${key}: ${values[at]}`).join(", ")} };`;
}

/** `mayLack` has a question mark for each field that some rows lack. */
function assignments(names: readonly string[], values: readonly string[], mayLack: string): string {
  const steps = names.map(
    (name, at) => `${mayLack[at] === "?" ? `if (q${at}(i)) ` : ""}row[${JSON.stringify(name)}] = ${values[at]};`,
  );
  return `const row = {}; ${steps.join(" ")} return row;`;
}
