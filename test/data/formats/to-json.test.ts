/** Every writer stores an instance that has `toJSON` as its result, as the values of database clients need. */

import { expect, it } from "vitest";
import { DeltaTable, SqlSession } from "volley/sql";
import { z } from "zod";
import { failureOf, startFixture } from "./kit.ts";

const { vc, newPath } = await startFixture({ master: "local[1]" });

class Money {
  readonly cents: number;

  constructor(cents: number) {
    this.cents = cents;
  }

  toJSON(): string {
    return (this.cents / 100).toFixed(2);
  }
}

const AT = new Date("2026-01-02T03:04:05Z");
const given = [{ id: 1, at: AT, total: new Money(1999), lines: [{ price: new Money(5) }] }];
const stored = [{ id: 1, at: AT, total: "19.99", lines: [{ price: "0.05" }] }];

it.each(["Parquet", "Arrow"] as const)("saves %s", async (format) => {
  const path = newPath();
  await vc.parallelize(given)[`saveAs${format}File`](path);
  expect(await vc[format === "Parquet" ? "parquetFile" : "arrowFile"](path).collect()).toEqual(stored);
});

it("saves and upserts a Delta table, and creates a DataFrame and an Arrow table", async () => {
  const path = newPath();
  await vc.parallelize(given).saveAsDeltaTable(path);
  expect(await vc.deltaTable(path).collect()).toEqual(stored);
  const session = await SqlSession.create(vc);
  await DeltaTable.forPath(session, path).upsert(vc.parallelize([{ id: 1, total: new Money(1) }]), { key: "id" });
  expect(await vc.deltaTable(path).collect()).toEqual([{ ...stored[0], total: "0.01" }]);
  expect(await session.createDataFrame(given).collect()).toEqual(stored);
  expect(await session.createDataFrame(vc.parallelize(given)).collect()).toEqual(stored);
  expect((await vc.parallelize(given).toArrow()).getChild("total")?.get(0)).toBe("19.99");
});

it.each([
  ["its result", z.string(), "19.99"],
  [
    "the instance",
    z
      .instanceof(Money)
      .transform(({ cents }) => `${cents} cents`)
      .pipe(z.string()),
    "1999 cents",
  ],
])("passes a schema that asks for %s", async (_, total, expected) => {
  const path = newPath();
  await vc.parallelize(given).saveAsCsvFile(path, { schema: z.object({ total }) as never, header: true });
  expect(await vc.csvFile(path, { header: true }).collect()).toEqual([{ total: expected }]);
});

it("suggests text for a key that groups, and a number for one that sorts", async () => {
  const { message } = await failureOf(
    vc
      .parallelize(given)
      .groupBy((row) => row.total)
      .count(),
  );
  expect(message).toContain("JSON.stringify(value) to group or join, and Number(value) to sort");
});
