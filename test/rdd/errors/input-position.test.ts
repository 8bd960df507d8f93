/** Readers leave out the columns that no function reads, so an error must say where its record is. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type RDD, VolleyContext, type VolleyError } from "volley";
import { z } from "zod";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const Order = z.object({ name: z.string(), price: z.number() });
type Order = z.infer<typeof Order>;
const options = { schema: Order, minPartitions: 3 };
const BAD = 4_321;

let vc: VolleyContext;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[2]" });
});
afterAll(() => vc.stop());

const orders = (count: number) => vc.range(0, count, 1, 1).map((price) => ({ name: `order é${price}`, price }));
const detailsOf = (job: Promise<unknown>) =>
  job.then(
    () => ({}) as never,
    (error: VolleyError) => error.details,
  );

function check({ price }: Order): number {
  if (price === BAD) throw new Error("bad price");
  return price;
}

/** Returns the text at a position such as `line 12`. */
function lineAt({ inputFile = "", inputPosition = "" }: VolleyError["details"]): string | undefined {
  const [, number] = /^line (\d+)$/.exec(inputPosition) ?? [];
  return number && readFileSync(inputFile, "utf8").split("\n")[Number(number) - 1];
}

it.each([options, {}])("names the line of a record of CSV or JSON", async (given) => {
  const [csv, json] = [join(temporaryDirectory(), "csv"), join(temporaryDirectory(), "json")];
  await Promise.all([orders(5_000).saveAsCsvFile(csv), orders(5_000).saveAsJsonFile(json)]);
  const failIn = (rows: RDD<unknown>) =>
    detailsOf((rows as RDD<Order>).map((row) => check({ name: "", price: Number(row.price) })).sum());
  expect(lineAt(await failIn(vc.csvFile(csv, given)))).toBe(`order é${BAD},${BAD}`);
  expect(lineAt(await failIn(vc.jsonFile(json, given)))).toBe(`{"name":"order é${BAD}","price":${BAD}}`);
});

it.each([
  ["saveAsParquetFile", "parquetFile"],
  ["saveAsArrowFile", "arrowFile"],
] as const)("names the index of a row that %s has written", async (save, read) => {
  const path = join(temporaryDirectory(), "orders");
  await orders(5_000)[save](path);
  const file = readdirSync(path).find((name) => name.startsWith("part-"))!;
  expect(await detailsOf(vc[read](path, options).map(check).sum())).toMatchObject({
    inputFile: join(path, file),
    inputPosition: `row ${BAD}`,
  });
});

it("names the position of a slow row that was offered to other slots, after the reader has gone on", async () => {
  const path = join(temporaryDirectory(), "orders");
  await orders(200).saveAsCsvFile(path);
  const slow = vc.csvFile(path, { schema: Order, minPartitions: 1 }).map(({ price }) => {
    for (const end = performance.now() + 10; performance.now() < end;);
    if (price === 150) throw new Error("bad price");
    return price;
  });
  expect(lineAt(await detailsOf(slow.sum()))).toBe("order é150,150");
});

it("names no position for a function that runs after the reader has gone on", async () => {
  const path = join(temporaryDirectory(), "orders");
  await orders(5_000).saveAsCsvFile(path);
  const buffered = vc.csvFile(path, options).mapPartitions((rows) => [...rows]);
  const { record, inputPosition } = await detailsOf(buffered.map(check).sum());
  expect([record, inputPosition]).toEqual([`{ name: "order é${BAD}", price: ${BAD} }`, undefined]);
});
