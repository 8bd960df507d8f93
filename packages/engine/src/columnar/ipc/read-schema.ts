/** Decodes a block's schema message into column types. Throws BLOCK_CORRUPT for an invalid or non-Volley schema. */

import { TIME_CLASSES } from "../../lib/values/time-classes.js";
import type { BytesForm, ColumnType, NullKind, StructField, StructType, VectorElement } from "../column-type.js";
import { MESSAGE_SCHEMA } from "./arrow-message.js";
import { ARROW, type BlockSchema, ELEMENTS, FIELD, KEY_VALUE, SCHEMA } from "./arrow-schema.js";
import { corruptBlock, FlatbufferReader } from "./flatbuffer-reader.js";

/** Far above any schema that Volley writes. Keeps a corrupt schema from allocating millions of fields. */
const FIELDS_MAX = 200_000;
const DEPTH_MAX = 64;

/** Decodes a schema message's metadata, without its frame. Throws BLOCK_CORRUPT. */
export function decodeSchema(metadata: Uint8Array): BlockSchema {
  return new SchemaParser(metadata).parse();
}

class SchemaParser {
  readonly #reader: FlatbufferReader;
  #fields = 0;
  readonly #indexBytes: number[] = [];

  constructor(metadata: Uint8Array) {
    this.#reader = new FlatbufferReader(metadata);
  }

  parse(): BlockSchema {
    return { ...this.#rows(), indexBytes: this.#indexBytes };
  }

  #rows(): BlockSchema {
    const reader = this.#reader;
    const message = reader.root();
    if (reader.uint8(message, 1, 0) !== MESSAGE_SCHEMA) throw corruptBlock("it does not begin with a schema");
    const schema = reader.reference(message, 2);
    const fields = this.#elements(reader.reference(schema, SCHEMA.fields));
    const form = this.#metadata(reader.reference(schema, SCHEMA.metadata)).get("volley");
    switch (form) {
      case "object":
      case "tuple":
        return {
          isFlat: true,
          variants: [
            { kind: "struct", form, classId: 0, nulls: "none", fields: fields.map((field) => this.#field(field, 0)) },
          ],
        };
      case "value":
        return { isFlat: false, variants: fields.slice(0, 1).map((field) => this.#field(field, 0).type) };
      case "variants":
        return { isFlat: false, variants: this.#variants(fields) };
      default:
        throw corruptBlock("the schema does not specify the row shape");
    }
  }

  #elements(vector: number): number[] {
    if (vector === 0) return [];
    const length = this.#reader.vectorLength(vector, 4);
    this.#fields += length;
    if (this.#fields > FIELDS_MAX) throw corruptBlock("too many fields");
    return Array.from({ length }, (_, index) => this.#reader.element(vector, index));
  }

  #metadata(vector: number): Map<string, string> {
    const reader = this.#reader;
    const pairs = new Map<string, string>();
    for (const pair of this.#elements(vector))
      pairs.set(
        this.#string(reader.reference(pair, KEY_VALUE.key)),
        this.#string(reader.reference(pair, KEY_VALUE.value)),
      );
    return pairs;
  }

  #string(at: number): string {
    return at === 0 ? "" : this.#reader.string(at);
  }

  #variants(fields: readonly number[]): ColumnType[] {
    const [union] = fields;
    if (union === undefined || this.#reader.uint8(union, FIELD.typeKind, 0) !== ARROW.Union)
      throw corruptBlock("variants without a union");
    return this.#children(union).map((child) => this.#field(child, 0).type);
  }

  #children(field: number): number[] {
    return this.#elements(this.#reader.reference(field, FIELD.children));
  }

  #field(field: number, depth: number): StructField {
    if (depth > DEPTH_MAX) throw corruptBlock("types are nested too deeply");
    const metadata = this.#metadata(this.#reader.reference(field, FIELD.metadata));
    const nulls = nullKind(metadata.get("nulls"));
    return {
      name: this.#string(this.#reader.reference(field, FIELD.name)),
      type: this.#type(field, metadata.get("js"), nulls, depth),
    };
  }

  #type(field: number, js: string | undefined, nulls: NullKind, depth: number): ColumnType {
    const reader = this.#reader;
    const parameters = reader.reference(field, FIELD.type);
    switch (reader.uint8(field, FIELD.typeKind, 0)) {
      case ARROW.Null:
        return { kind: "null", nulls };
      case ARROW.Bool:
        return { kind: "bool", nulls };
      case ARROW.Int:
        return { kind: reader.int32(parameters, 0, 0) === 32 ? "int32" : "bigint", nulls };
      case ARROW.FloatingPoint:
        return { kind: "float64", nulls };
      case ARROW.Date:
      case ARROW.Timestamp: {
        const form = TIME_CLASSES.find((name) => name === js);
        return form === undefined ? { kind: "date", nulls } : { kind: "time", form, nulls };
      }
      case ARROW.Utf8:
        this.#indexBytes.push(this.#dictionary(reader.reference(field, FIELD.dictionary)));
        return { kind: "utf8", nulls };
      case ARROW.Binary:
        return js === "any" ? { kind: "any", nulls } : { kind: "bytes", form: bytesForm(js), nulls };
      case ARROW.List:
        if (js !== undefined) return { kind: "vector", element: vectorElement(js), width: undefined, nulls };
        return { kind: "list", item: this.#field(this.#child(field), depth + 1).type, nulls };
      case ARROW.FixedSizeList:
        return { kind: "vector", element: vectorElement(js), width: reader.int32(parameters, 0, 0), nulls };
      case ARROW.Struct:
        return this.#struct(field, js, nulls, depth);
      default:
        throw corruptBlock("a column type is unknown");
    }
  }

  /** Returns the index width in bytes, or 0 if there is no dictionary. */
  #dictionary(encoding: number): number {
    if (encoding === 0) return 0;
    const bits = this.#reader.int32(this.#reader.reference(encoding, 1), 0, 0);
    if (this.#reader.long(encoding, 0) !== this.#indexBytes.length || ![8, 16, 32].includes(bits))
      throw corruptBlock("a dictionary encoding is not supported");
    return bits / 8;
  }

  #child(field: number): number {
    const [child] = this.#children(field);
    if (child === undefined) throw corruptBlock("a list has no item type");
    return child;
  }

  #struct(field: number, js: string | undefined, nulls: NullKind, depth: number): StructType {
    const fields = this.#children(field).map((child) => this.#field(child, depth + 1));
    if (js === undefined || js === "tuple") return { kind: "struct", form: js ?? "object", classId: 0, fields, nulls };
    const classId = /^class:(\d{1,15})$/.exec(js)?.[1];
    if (classId === undefined) throw corruptBlock("a struct of unknown form");
    return { kind: "struct", form: "instance", classId: Number(classId), fields, nulls };
  }
}

function nullKind(text: string | undefined): NullKind {
  if (text === undefined) return "null";
  if (text === "undefined" || text === "missing") return text;
  throw corruptBlock("nulls of unknown kind");
}

function bytesForm(js: string | undefined): BytesForm {
  if (js === undefined) return "Uint8Array";
  if (js === "Buffer" || js === "ArrayBuffer") return js;
  throw corruptBlock("bytes of unknown form");
}

function vectorElement(js: string | undefined): VectorElement {
  const element = js?.replace(/Array$/, "");
  if (element === undefined || !Object.hasOwn(ELEMENTS, element)) throw corruptBlock("a typed array of unknown class");
  return element as VectorElement;
}
