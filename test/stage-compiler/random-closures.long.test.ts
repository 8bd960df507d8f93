/**
 * Runs random functions through chains of operators and compares them with arrays. Whether a function is inlined must
 * affect neither its results nor the row that an error reports.
 */

import fc from "fast-check";
import { expect, it } from "vitest";
import { HashPartitioner, VolleyError } from "volley";
import { onEveryMaster } from "../kit/masters.ts";
import { type ClosureSource, closureSource } from "./closure-grammar.ts";

interface Row {
  readonly id: number;
  readonly price: number;
  readonly name: string;
  readonly tags: readonly number[];
  readonly pair: readonly [number, readonly [number, string]];
  readonly at: { readonly x: number; readonly word: string; readonly list: readonly number[] };
}

type Anything = (row: Row) => unknown;

const NAMES = ["", "a", "bee", "seven letters"] as const;
const ROWS: readonly Row[] = Array.from({ length: 30 }, (_, id) => ({
  id,
  price: id % 7 === 0 ? -0 : id / 4,
  name: NAMES[id % 4] as string,
  tags: Array.from({ length: id % 4 }, (_, at) => at * id - 5),
  pair: [id % 3, [id * 2, NAMES[(id + 1) % 4] as string]],
  at: { x: id % 5, word: NAMES[(id + 2) % 4] as string, list: [id, 2] },
}));

/** Compiles the function again for each run, so that it has its own captured values. */
function compile({ text }: ClosureSource): Anything {
  const outside = new Function("k", "words", "limits", `"use strict"; return (${text});`);
  return outside(3, ["a", "bee"], { low: -2, high: 9 }) as Anything;
}

const outcome = (f: Anything, row: Row) => {
  try {
    return { value: f(row) };
  } catch (error) {
    return { error: error as Error };
  }
};

/** Returns the rows for which none of the functions throws. */
function nonThrowingRows(...functions: Anything[]): Row[] {
  return ROWS.filter((row) => functions.every((f) => !("error" in outcome(f, row))));
}

const sorted = (values: readonly unknown[]) =>
  [...values].sort((a, b) => ((JSON.stringify(a) ?? "") < (JSON.stringify(b) ?? "") ? -1 : 1));

const RUNS = { seed: 20, numRuns: 25 };

onEveryMaster(
  "random functions",
  (context) => {
    it("return the same results as over arrays: plain, cached and shuffled rows", { timeout: 240_000 }, async () => {
      await fc.assert(
        fc.asyncProperty(closureSource, closureSource, async (keepText, mapText) => {
          const [keep, f] = [compile(keepText), compile(mapText)];
          const rows = nonThrowingRows(keep, f);
          const expected = rows.filter((row) => keep(row)).map(f);
          const plain = context().parallelize(rows, 2);
          expect(await plain.filter(keep).map(f).collect()).toEqual(expected);
          const cached = plain.map((row) => ({ ...row })).cache();
          expect(await cached.filter(keep).map(f).collect()).toEqual(expected);
          const pairs = cached.map((row): [number, Row] => [row.id, row]).partitionBy(new HashPartitioner(3));
          const values = rows.map((row): [number, unknown] => [row.id, f(row)]);
          expect(sorted(await pairs.mapValues(f).collect())).toEqual(sorted(values));
          const kept = pairs.cache().filter(([, row]) => Boolean(keep(row)));
          const keptValues = rows.filter((row) => Boolean(keep(row))).map((row): [number, unknown] => [row.id, f(row)]);
          expect(sorted(await kept.mapValues(f).collect())).toEqual(sorted(keptValues));
          await pairs.unpersist();
          const joined = pairs.join(cached.map((row): [number, number] => [row.id, row.price]));
          const picked = joined
            .filter(([, [row]]) => Boolean(keep(row)))
            .map(([id, [row, price]]) => [price, id, f(row)]);
          expect(sorted(await picked.collect())).toEqual(
            sorted(rows.filter((row) => keep(row)).map((row) => [row.price, row.id, f(row)])),
          );
          await cached.unpersist();
        }),
        RUNS,
      );
    });

    it("report the row that they throw for, with their error message", { timeout: 240_000 }, async () => {
      await fc.assert(
        fc.asyncProperty(closureSource, async (text) => {
          const f = compile(text);
          const failing = ROWS.find((row) => "error" in outcome(f, row));
          if (failing === undefined) return;
          const { error: thrown } = outcome(f, failing) as { error: Error };
          const cached = context()
            .parallelize(ROWS, 1)
            .map((row) => ({ ...row }))
            .cache();
          for (const rdd of [context().parallelize(ROWS, 1), cached]) {
            const error: unknown = await rdd
              .map(f)
              .count()
              .catch((reason: unknown) => reason);
            if (!VolleyError.is(error)) throw new Error("it did not fail");
            expect(error.code).toBe("USER_FUNCTION_FAILED");
            expect(error.message).toContain(thrown.message);
            expect(error.details["record"]).toContain(`id: ${failing.id},`);
          }
          await cached.unpersist();
        }),
        { seed: 21, numRuns: 60 },
      );
    });
  },
  ["local[2]"],
);
