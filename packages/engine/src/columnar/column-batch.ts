/** A view of one record batch, independent of where its columns are stored. */
import { VolleyError } from "../lib/errors.js";
import type { ColumnType } from "./column-type.js";
import type { ColumnLocation } from "./decode/column-location.js";
import type { ColumnDecoder } from "./decode/decode-column.js";
import type { FlatVectors } from "./decode/flat-vectors.js";
import { asArray } from "./decode/split-lists.js";
import { partsReader, valueReader } from "./decode/value-reader.js";
import type { BatchView, DictionaryColumn, Element, StringColumn } from "./types.js";
import type { UsedParts } from "./used-parts.js";

export const VALUE_SHAPE: BatchView["shape"] = { kind: "value" };

export function shapeOf(type: ColumnType): BatchView["shape"] {
  if (type.kind !== "struct") return VALUE_SHAPE;
  if (type.form === "tuple") return { kind: "tuple", width: type.fields.length };
  const fields = type.fields.map((field) => field.name);
  if (type.form === "object") {
    const isPartial = type.fields.some((field) => field.type.nulls === "missing");
    return isPartial ? { kind: "object", fields, isPartial } : { kind: "object", fields };
  }
  return {
    kind: "object",
    fields,
    inherits: new Set(fields.filter((_, at) => type.fields[at]?.type.nulls === "missing")),
  };
}

/**
 * Whether `key` of the rows (or of nested values) can be read as a column. This includes a field that no row has,
 * unless it could be inherited. Class instances may inherit any field they lack.
 */
export function isFieldOf(shape: BatchView["shape"], key: number | string): boolean {
  if (shape.kind !== "object") return false;
  const { fields, inherits } = shape;
  if (inherits !== undefined) return fields.includes(String(key)) && !inherits.has(String(key));
  return fields.includes(String(key)) || !(key in Object.prototype);
}

export class ColumnBatch implements BatchView {
  readonly rowCount: number;
  readonly shape: BatchView["shape"];
  /** The location of the columns, for callers that copy them without decoding. */
  readonly location: ColumnLocation;
  readonly decoder: ColumnDecoder;
  #rows: readonly unknown[] | undefined;

  constructor(rowCount: number, shape: BatchView["shape"], location: ColumnLocation, decoder: ColumnDecoder) {
    this.rowCount = rowCount;
    this.shape = shape;
    this.location = location;
    this.decoder = decoder;
  }

  get byteLength(): number {
    return this.decoder.parts.source.bodyBytes;
  }

  rows(): readonly unknown[] {
    this.#rows ??= asArray(this.#decode(this.location));
    return this.#rows;
  }

  column(element?: Element): ArrayLike<unknown> {
    const location = this.#locationOf(element);
    if (location === undefined) return new Array<undefined>(this.rowCount).fill(undefined);
    const { decoded: cache } = this.decoder;
    const column = cache.get(location) ?? this.#decode(location);
    cache.set(location, column);
    return column;
  }

  rowReader(): (index: number) => unknown {
    const read = decoded(() => valueReader(this.decoder, this.location, this.rowCount));
    return (index) => decoded(() => read(index));
  }

  /** Returns a reader of an element's values that builds only their used parts. */
  partsReader(element: Element, parts: UsedParts): (index: number) => unknown {
    const location = this.#locationOf(element);
    if (location === undefined) return () => undefined;
    return decoded(() => partsReader(this.decoder, location, this.rowCount, parts));
  }

  shapeOf(path: readonly (number | string)[]): BatchView["shape"] {
    let { shape } = this;
    let location = this.location;
    for (const element of path) {
      const child = childOf(shape, location, element);
      if (child === undefined) return VALUE_SHAPE;
      location = child;
      shape = this.decoder.parts.hasNulls(location) ? VALUE_SHAPE : shapeOf(location.type);
    }
    return shape;
  }

  vectors(element?: Element): FlatVectors | undefined {
    const location = this.#locationOf(element);
    return location === undefined ? undefined : decoded(() => this.decoder.vectors(location, this.rowCount));
  }

  strings(element?: Element): StringColumn | undefined {
    const location = this.#locationOf(element);
    return location === undefined ? undefined : decoded(() => this.decoder.strings(location, this.rowCount));
  }

  dictionaryStrings(element?: Element, mayBeNull = false): DictionaryColumn | undefined {
    const location = this.#locationOf(element);
    return location === undefined
      ? undefined
      : decoded(() => this.decoder.dictionaryStrings(location, this.rowCount, mayBeNull));
  }

  /** Returns undefined for a field that no row has. */
  #locationOf(element: Element | undefined): ColumnLocation | undefined {
    if (element === undefined) return this.location;
    let { shape } = this;
    let location = this.location;
    for (const key of typeof element === "object" ? element : [element]) {
      const child = childOf(shape, location, key);
      if (child === undefined && isFieldOf(shape, key)) return undefined;
      if (child === undefined)
        throw new VolleyError("INTERNAL", `a batch of shape ${shape.kind} has no element ${key}`);
      location = child;
      shape = shapeOf(location.type);
    }
    return location;
  }

  #decode(location: ColumnLocation): ArrayLike<unknown> {
    return decoded(() => this.decoder.decode(location, this.rowCount));
  }
}

/** Returns the column that holds `element` for rows of this shape. */
export function childOf(
  shape: BatchView["shape"],
  { children }: ColumnLocation,
  element: number | string,
): ColumnLocation | undefined {
  if (shape.kind === "object") return children[shape.fields.indexOf(String(element))];
  return shape.kind === "tuple" && typeof element === "number" ? children[element] : undefined;
}

/** Reports any unexpected decoding error as BLOCK_CORRUPT. */
function decoded<T>(decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    if (VolleyError.is(error)) throw error;
    throw new VolleyError("BLOCK_CORRUPT", "a block cannot be decoded", { cause: error });
  }
}
