/** Reads one CSV or JSON file by every route, and each result again after it was saved as Parquet. */

import { rowsEqual } from "@volley/engine/lib/values/rows-equal.js";
import { temporalTypeOf } from "@volley/engine/lib/values/temporal.js";
import { expect } from "vitest";
import type { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { memorySink } from "volley/streaming";
import { z } from "zod";
import { startRoutes } from "./routes.ts";

export type ColumnKind = "integer" | "number" | "boolean" | "date" | "timestamp" | "text" | "nested";
type Row = Record<string, unknown>;

export interface ExpectedFile {
  readonly format: "csv" | "json";
  readonly path: string;
  readonly options?: object;
  /** The columns in the order of the file. */
  readonly columns: readonly (readonly [name: string, kind: ColumnKind])[];
  readonly rows: readonly Row[];
}

const SCHEMAS = {
  integer: ["bigint", z.int()],
  number: ["double", z.number()],
  boolean: ["boolean", z.boolean()],
  date: ["date", z.date()],
  timestamp: ["timestamp", z.date()],
  text: ["varchar", z.coerce.string()],
} as const;

/** SQL has a null where a record lacks a field, and Parquet's 64-bit integers are bigints in an RDD. */
function comparable(value: unknown): unknown {
  if (typeof value === "bigint") return Number(value);
  if (typeof value === "number") return value + 0;
  if (typeof value !== "object" || value === null || value instanceof Date) return value;
  if (temporalTypeOf(value) !== undefined) return value;
  if (Array.isArray(value)) return value.map(comparable);
  const entries = Object.entries(value).filter(([, field]) => field !== null && field !== undefined);
  return Object.fromEntries(entries.map(([name, field]) => [name, comparable(field)]));
}

export async function startFileRoutes(vc: VolleyContext, newPath: () => string) {
  const routes = await startRoutes(vc);
  const distributed = await SqlSession.create(vc, { distribute: "always" });

  async function readStream(format: "csv" | "json", path: string, options: object): Promise<unknown[]> {
    const sink = memorySink<unknown>();
    await routes.runStream(routes.sourceOf(format, path, options), sink);
    return sink.batches.flatMap(({ rows }) => rows);
  }

  return async function expectOneMeaning({ format, path, options = {}, columns, rows }: ExpectedFile): Promise<void> {
    const expectRows = (route: string, found: readonly unknown[], expected = rows) => {
      expect(found.length, route).toBe(expected.length);
      const differing = found.findIndex((row, at) => !rowsEqual(comparable(row), comparable(expected[at])));
      expect(comparable(found[differing]), `${route}, row ${differing}`).toEqual(comparable(expected[differing]));
    };
    const inferred = routes.readFrame(format, path, options);
    expect(await inferred.columns()).toEqual(columns.map(([name]) => name));
    expectRows("inferred", await inferred.collect());
    expectRows("inferred and distributed", await distributed.read[format as "csv"](path, options).collect());
    const saved = newPath();
    await inferred.write.parquet(saved);
    expectRows("inferred and saved", await vc.parquetFile(saved).collect());

    // The reverse order shows that a schema goes by name.
    const scalars = columns.flatMap(([name, kind]) => (kind === "nested" ? [] : [[name, SCHEMAS[kind]] as const]));
    if (scalars.length === 0) return;
    if (!("header" in options)) scalars.reverse();
    const picked = rows.map((row) => Object.fromEntries(scalars.map(([name]) => [name, row[name]])));
    const named = { ...options, schema: Object.fromEntries(scalars.map(([name, [type]]) => [name, type])) };
    expectRows("type names", await routes.readFrame(format, path, named).collect(), picked);
    const schema = z.object(Object.fromEntries(scalars.map(([name, [, type]]) => [name, type.nullish()])));
    const checked = { ...options, schema };
    expectRows("zod in SQL", await routes.readFrame(format, path, checked).collect(), picked);
    expectRows("zod in a stream", await readStream(format, path, checked), picked);
    const savedRdd = newPath();
    await routes.readRdd(format, path, checked).saveAsParquetFile(savedRdd);
    expectRows("zod in an RDD, saved", await routes.session.read.parquet(savedRdd).collect(), picked);
    if (format === "json") return;
    const plain = await routes.readRdd(format, path, options).first();
    expect(Object.keys(plain).sort()).toEqual(columns.map(([name]) => name).sort());
  };
}
