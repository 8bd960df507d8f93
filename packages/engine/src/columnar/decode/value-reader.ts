/**
 * Reads individual values of a column, with one generated function for each layout. After a filter, the objects, Dates
 * and strings of the other rows are then never materialized, and a job that reads parts of nested values gets only those.
 */

import { BoundedMap } from "../../lib/bounded-map.js";
import type { StructType } from "../column-type.js";
import { stringReader } from "../strings/utf8-decode.js";
import { readTime } from "../time-words.js";
import { partsOfChildren, type UsedParts } from "../used-parts.js";
import { isSet, timeAt } from "./column-buffers.js";
import type { ColumnLocation } from "./column-location.js";
import { type ColumnDecoder, nullValue } from "./decode-column.js";

type ReadValue = (index: number) => unknown;
type ReaderFactory = (inputs: readonly unknown[], ...helpers: unknown[]) => ReadValue;

/** Size of the cache of generated functions. See GATHERS_MAX. */
const FACTORIES_MAX = 500;
const factories = new BoundedMap<string, ReaderFactory>(FACTORIES_MAX);

/** Returns a reader of complete values, for a caller that needs only some of them. */
export function valueReader(decoder: ColumnDecoder, location: ColumnLocation, count: number): ReadValue {
  const writer = new ReaderWriter(decoder);
  return writer.compile(writer.whole(location, count));
}

/** Returns a reader of values that have only the used parts, for a caller that reads every value. */
export function partsReader(
  decoder: ColumnDecoder,
  location: ColumnLocation,
  count: number,
  parts: UsedParts,
): ReadValue {
  const writer = new ReaderWriter(decoder);
  return writer.compile(writer.pruned(location, count, parts));
}

/** Its methods return the code of an expression for the value at the index `i`. */
class ReaderWriter {
  readonly #decoder: ColumnDecoder;
  readonly #inputs: unknown[] = [];
  readonly #names: string[] = [];
  readonly #functions: string[] = [];

  constructor(decoder: ColumnDecoder) {
    this.#decoder = decoder;
  }

  compile(value: string): ReadValue {
    const source = `const [${this.#names}] = inputs; ${this.#functions.join(" ")} return (i) => (${value});`;
    const factory = factories.getOrCreate(
      source,
      () => new Function("inputs", "isSet", "timeAt", source) as ReaderFactory,
    );
    return factory(this.#inputs, isSet, timeAt);
  }

  pruned(location: ColumnLocation, count: number, parts: UsedParts): string {
    if (parts === "unused") return "undefined";
    const { decoded } = this.#decoder;
    const { type, children } = location;
    const used = decoded.has(location) ? undefined : partsOfChildren(type, parts);
    if (used === undefined) {
      // Decoding in bulk is faster, and complete rows that are built later must have the same objects.
      const column = this.#decoder.decode(location, count);
      decoded.set(location, column);
      return `${this.#input(column)}[i]`;
    }
    this.#decoder.parts.checkLength(location, count);
    const partsAt = (at: number) => used[at] ?? "all";
    if (type.kind !== "struct") {
      const list = this.#list(location, count, (child, total) => this.pruned(child, total, partsAt(0)));
      return this.#orNull(location, count, list);
    }
    const values = children.map((child, at) => this.pruned(child, count, partsAt(at)));
    const properties = type.fields.flatMap(({ name }, at) =>
      partsAt(at) === "unused" ? [] : `${keyCode(name)}: ${values[at]}`,
    );
    return this.#orNull(location, count, type.form === "tuple" ? `[${values}]` : `{ ${properties} }`);
  }

  whole(location: ColumnLocation, count: number): string {
    const decoder = this.#decoder;
    const cached = decoder.decoded.get(location);
    if (cached !== undefined) return `${this.#input(cached)}[i]`;
    decoder.parts.checkLength(location, count);
    const value = this.#nonNull(location, count);
    if (value !== undefined) return this.#orNull(location, count, value);
    let column: ArrayLike<unknown> | undefined;
    const read: ReadValue = (index) => {
      column ??= decoder.decode(location, count);
      return column[index];
    };
    return `${this.#input(read)}(i)`;
  }

  /** Returns undefined for kinds that are decoded in full on first access. */
  #nonNull(location: ColumnLocation, count: number): string | undefined {
    const { type } = location;
    const { parts } = this.#decoder;
    switch (type.kind) {
      case "int32":
        return `${this.#input(parts.array(Int32Array, location.buffer + 1, count))}[i]`;
      case "float64":
        return `${this.#input(parts.array(Float64Array, location.buffer + 1, count))}[i]`;
      case "utf8": {
        const coded = parts.dictionaryColumnOf(location, count);
        if (coded !== undefined) return `${this.#input(coded.strings)}.at(${this.#input(coded.codes)}, i)`;
        const { bytes, offsets } = parts.bytesOf(location, count);
        return `${this.#input(stringReader(bytes, offsets, count))}(i)`;
      }
      case "date":
        return `new Date(timeAt(${this.#input(parts.array(Int32Array, location.buffer + 1, count * 2))}, i))`;
      case "time": {
        const words = parts.array(Int32Array, location.buffer + 1, count * 2);
        return `${this.#input((index: number) => readTime(words, index, type.form))}(i)`;
      }
      case "list":
        // Slicing numeric lists in bulk is just as fast, and holes are rare.
        if (type.item.kind === "int32" || type.item.kind === "float64" || type.item.nulls === "missing")
          return undefined;
        return this.#list(location, count, (child, total) => this.whole(child, total));
      case "struct":
        return this.#struct(location, type, count);
      default:
        return undefined;
    }
  }

  #list(location: ColumnLocation, count: number, itemOf: (child: ColumnLocation, total: number) => string): string {
    const { offsets, total } = this.#decoder.parts.listOf(location, count);
    const item = itemOf(location.children[0]!, total);
    const starts = this.#input(offsets);
    return this.#call(`const start = ${starts}[i], end = ${starts}[i + 1], list = new Array(end - start);
      for (i = start; i < end; i++) list[i - start] = ${item};
      return list;`);
  }

  #struct({ children }: ColumnLocation, { form, fields }: StructType, count: number): string | undefined {
    const lacks = fields.some(({ type }) => type.nulls === "missing");
    const isPlain = form === "object" && !fields.some(({ name }) => name in Object.prototype);
    if (form === "instance" || (lacks && !isPlain)) return undefined;
    const values = children.map((child) => this.whole(child, count));
    if (form === "tuple") return `[${values}]`;
    if (!lacks) return `{ ${fields.map(({ name }, at) => `${keyCode(name)}: ${values[at]}`)} }`;
    const assignments = children.map((child, at) => {
      const bits = child.type.nulls === "missing" ? this.#decoder.parts.validity(child, count) : undefined;
      const assignment = `row[${JSON.stringify(fields[at]?.name)}] = ${values[at]};`;
      return bits === undefined ? assignment : `if (isSet(${this.#input(bits)}, i)) ${assignment}`;
    });
    return this.#call(`const row = {}; ${assignments.join(" ")} return row;`);
  }

  #orNull(location: ColumnLocation, count: number, value: string): string {
    const bits = this.#decoder.parts.validity(location, count);
    if (bits === undefined) return value;
    return `(isSet(${this.#input(bits)}, i) ? ${value} : ${nullValue(location.type.nulls)})`;
  }

  /** The name tells the class of the input, so that each generated access sees only one. */
  #input(value: object): string {
    const name = `$${value.constructor.name.replace(/\W/g, "")}${this.#inputs.push(value)}`;
    this.#names.push(name);
    return name;
  }

  #call(body: string): string {
    const name = `read${this.#functions.length}`;
    this.#functions.push(`function ${name}(i) { ${body} }`);
    return `${name}(i)`;
  }
}

function keyCode(name: string): string {
  return name === "__proto__" ? '["__proto__"]' : JSON.stringify(name);
}
