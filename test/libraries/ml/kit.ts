import { readFileSync } from "node:fs";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { type RDD, VolleyContext } from "volley";
import * as ml from "volley/ml";
import type { Case } from "./cases.ts";

export type Row = Record<string, unknown>;

/** Returns the context of a test file. After each test, it checks that nothing is left persisted. */
export function useContext(master = "local[2]"): () => VolleyContext {
  let vc: VolleyContext;
  beforeAll(async () => {
    vc = await VolleyContext.create({ master, progress: false });
  });
  afterEach(() => expect(vc.getPersistentRDDs().size).toBe(0));
  afterAll(() => vc.stop());
  return () => vc;
}

const NOT_FINITE = new Map<unknown, number>([
  ["nan", Number.NaN],
  ["inf", Infinity],
  ["-inf", -Infinity],
]);

/** Returns a recorded answer. */
export function answer<T = unknown>(name: string): T {
  const text = readFileSync(new URL("oracle/answers.json", import.meta.url), "utf8");
  const answers = JSON.parse(text, (_, value) => NOT_FINITE.get(value) ?? value);
  if (!(name in answers)) throw new Error(`no answer is recorded for ${name}; run npm run record ml`);
  return answers[name];
}

interface Created {
  fit(rows: RDD<object>, options?: ml.FitOptions): Promise<ml.LoadedModel>;
  evaluate(rows: RDD<object>): Promise<number>;
  readonly isLargerBetter: boolean;
}

/** Creates a stage or an evaluator by name, without checks of column types. */
export function create({ stage, params }: Pick<Case, "stage" | "params">): Created {
  return (ml as unknown as Record<string, (params: object) => Created>)[stage]!(params);
}

export function toSparse(vector: readonly number[]): ml.SparseVector {
  const indices = Int32Array.from(vector.keys()).filter((index) => vector[index] !== 0);
  return { size: vector.length, indices, values: Float64Array.from(indices, (index) => vector[index]!) };
}

/**
 * Lists where `actual` differs from `expected`. Numbers may differ by the tolerance, relative to the larger of the value
 * and 1. Vectors are compared as dense arrays, and objects only in the expected properties.
 */
export function differences(actual: unknown, expected: unknown, tolerance: number, path = ""): string[] {
  const [a, b] = [actual, expected].map((value) =>
    "indices" in Object(value) ? ml.toArray(value as ml.Vector) : value,
  );
  const mismatch = () => [`${path}: ${a} instead of ${b}`.slice(0, 200)];
  if (Object.is(a, b)) return [];
  if (typeof a === "number" && typeof b === "number")
    return Math.abs(a - b) <= tolerance * Math.max(Math.abs(b), 1) ? [] : mismatch();
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return mismatch();
  if (Array.isArray(b)) {
    if ((a as unknown[]).length !== b.length) return mismatch();
    const unequal = [...b.keys()].filter((index) => (a as unknown[])[index] !== b[index]);
    return unequal.flatMap((index) => differences((a as unknown[])[index], b[index], tolerance, `${path}[${index}]`));
  }
  return Object.entries(b).flatMap(([key, value]) => differences((a as Row)[key], value, tolerance, `${path}.${key}`));
}

/** Matches a VolleyError with the code, whose message contains all of the parts. */
export function errorWith(code: string, ...parts: string[]): object {
  const pattern = parts.map((part) => `(?=.*${part.replace(/[^\w\s]/g, "\\$&")})`).join("");
  return expect.objectContaining({ code, message: expect.stringMatching(new RegExp(pattern, "s")) });
}
