/** A plan says whose rows idle slots can take, and what the user can do about the others. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { declareFacts, mapBatches } from "volley/extend";
import { block, newDirectory } from "./call-log.ts";

let vc: VolleyContext;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[2]" });
});
afterAll(() => vc.stop());

const slow = (row: unknown) => {
  block(1);
  return String(row);
};
const sizes = (rows: RDD<unknown>) => mapBatches(rows, (batches) => Array.from(batches, ({ rowCount }) => rowCount));

it.each<[string, (rows: RDD<number>) => RDD<unknown>, RegExp]>([
  ["a slow map", (rows) => rows.map(slow), /^The rows of map at \S+ can be shared/],
  ["arithmetic", (rows) => rows.map((n) => n + 1), /no function that can be slow/],
  ["a chosen count", (rows) => rows.repartition(1).map(slow), /not shared.* repartition at \S+ has chosen the number/],
  ["coalesce", (rows) => rows.map(slow).coalesce(1), /not shared.* coalesce at \S+ limits/],
  ["a later sample", (rows) => rows.map(slow).sample(false, 0.5), /not shared.* sample at \S+ follows it/],
  [
    "a later iterator",
    (rows) => rows.map(slow).mapPartitions((all) => all),
    /of map at .* mapPartitions at \S+ may stop/,
  ],
  ["an earlier iterator", (rows) => rows.mapPartitions((all) => all).map(slow), /of map at .* may hold a resource/],
  ["a library's step without facts", (rows) => sizes(rows.map(slow)), /of map at .* mapBatches at \S+ may stop/],
  [
    "a library's step with facts",
    (rows) => declareFacts(sizes(rows.map(slow)), { reads: "observes" }),
    /^The rows of map at \S+ can be shared/,
  ],
])("explains %s", async (_, build, expected) => {
  const lines = (await build(vc.range(0, 10)).explain()).split("\n");
  expect(lines).toContainEqual(expect.stringMatching(expected));
});

it("refuses an unknown fact", () => {
  expect(() => declareFacts(vc.range(0, 1), { reads: "all" as never })).toThrow(/reads must be one of "serializes"/);
});

it("fuses the functions with a sort's shuffle once their rows have proved cheap", async () => {
  const path = join(newDirectory(), "rows.txt");
  writeFileSync(path, "1\n".repeat(400_000));
  const plan = await vc
    .textFile(path, 2)
    .map((line) => JSON.parse(line) as number)
    .sortBy((n) => n)
    .explain();
  expect(plan).toMatch(/^pipeline 0 .*\n(?: .*\n|\(.*\n)*? .*segmentWriter.*\n(?: .*\n)*? .*t\.files\.lines/m);
});
