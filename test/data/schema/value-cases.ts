/** The values that every writer must accept, and those that every writer must reject. */

import { z } from "zod";

export interface ValueCase {
  readonly value: unknown;
  readonly schema: z.ZodType;
  /** What a reader returns with the schema, if that is not `value`. Writers with the schema are given this. */
  readonly typed?: unknown;
  /** What a typed column returns without a schema, if that is not `typed`. */
  readonly plain?: unknown;
  /** The PostgreSQL type. CSV holds the values whose type is neither an array nor JSON. */
  readonly column: string;
}

class Point {
  x = 1;
}

const bytes = { schema: z.instanceof(Uint8Array), typed: Uint8Array.of(0, 255), column: "bytea" };
const pair = z.tuple([z.string(), z.number()]);
const day = new Date("1969-12-31T23:59:59.999Z");

export const VALUES: Readonly<Record<string, ValueCase>> = {
  text: { value: '\ufeff東京😀 "a",\n\\', schema: z.string(), column: "text" },
  emptyText: { value: "", schema: z.string().nullable(), column: "text" },
  digits: { value: "007", schema: z.string(), column: "text" },
  fraction: { value: 0.1 + 0.2, schema: z.number(), column: "float8" },
  int32: { value: -(2 ** 31), schema: z.int32(), column: "int4" },
  safeInteger: { value: 2 ** 53 - 1, schema: z.int(), column: "int8" },
  bigint: { value: 2n ** 63n - 1n, schema: z.bigint(), column: "int8" },
  decimal: {
    value: "-12.5",
    schema: z.string().meta({ decimal: { precision: 20, scale: 2 } }),
    typed: "-12.50",
    plain: "-12.5",
    column: "numeric",
  },
  boolean: { value: false, schema: z.boolean(), column: "boolean" },
  date: { value: day, schema: z.date(), column: "timestamptz" },
  bytes: { ...bytes, value: Uint8Array.of(0, 255) },
  buffer: { ...bytes, value: Buffer.from([0, 255]) },
  arrayBuffer: { ...bytes, value: Uint8Array.of(0, 255).buffer },
  null: { value: null, schema: z.number().nullable(), column: "float8" },
  undefined: { value: undefined, schema: z.string().nullable(), typed: null, column: "text" },
  list: { value: [1.5, null], schema: z.array(z.number().nullable()), column: "float8[]" },
  emptyList: { value: [], schema: z.array(z.string()), column: "text[]" },
  set: { value: new Set([1n, 2n]), schema: z.set(z.bigint()), plain: [1n, 2n], column: "int8[]" },
  listOfSets: { value: [new Set(["a"])], schema: z.array(z.set(z.string())), plain: [["a"]], column: "text[][]" },
  typedArray: { value: Float32Array.of(0.5), schema: z.array(z.number()), typed: [0.5], column: "float8[]" },
  point: { value: [1, 2], schema: z.tuple([z.number(), z.number()]), column: "float8[]" },
  pair: { value: ["a", 1], schema: pair, plain: { 0: "a", 1: 1 }, column: "jsonb" },
  pairs: { value: [["a", 1]], schema: z.array(pair), plain: [{ 0: "a", 1: 1 }], column: "jsonb" },
  datedPair: { value: [day, 1n], schema: z.tuple([z.date(), z.bigint()]), plain: { 0: day, 1: 1n }, column: "jsonb" },
  object: {
    value: { at: day, id: 5n, raw: bytes.typed },
    schema: z.object({ at: z.date(), id: z.bigint(), raw: bytes.schema }),
    column: "jsonb",
  },
  instance: { value: new Point(), schema: z.object({ x: z.number() }), typed: { x: 1 }, column: "jsonb" },
  nestedText: {
    value: { names: new Map([["\ufeffk", ["\ufeffv"]]]) },
    schema: z.object({ names: z.map(z.string(), z.array(z.string())) }),
    column: "jsonb",
  },
  map: { value: new Map([[1, day]]), schema: z.map(z.number(), z.date()), column: "jsonb" },
  record: { value: { k: 2n }, schema: z.record(z.string(), z.bigint()), column: "jsonb" },
};

/** Values that no writer may change to make them fit. They are created in a task, because rows cannot hold them all. */
export const REJECTED_VALUES: Readonly<Record<string, () => unknown>> = {
  "an invalid Date": () => new Date(Number.NaN),
  "a RegExp": () => /x/,
  "a lone surrogate": () => "😀".slice(0, 1),
};
