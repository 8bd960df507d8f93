import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { startFixture } from "./fixture.ts";

const { vc, directory } = await startFixture();
const session = await SqlSession.create(vc);

it("keeps a quoted empty field as text only in a text column, with either reader", async () => {
  const path = join(directory, "quoted.csv");
  writeFileSync(path, 's,n\n"",1\n,2\nx,""\n');
  const expected = [
    { s: "", n: 1 },
    { s: null, n: 2 },
    { s: "x", n: null },
  ];
  const schema = z.object({ s: z.string().nullable(), n: z.int().nullable() });
  expect(await session.read.csv(path).collect()).toEqual(expected);
  expect(await session.read.csv(path, { schema }).collect()).toEqual(expected);
});

it("infers only ISO dates, unless it is given a format", async () => {
  const path = join(directory, "dates.csv");
  writeFileSync(path, "us,iso,at\n02/01/2026,2026-02-01,02/01/2026 10:00:00\n");
  const day = new Date("2026-02-01");
  expect(await session.read.csv(path).first()).toEqual({ us: "02/01/2026", iso: day, at: "02/01/2026 10:00:00" });
  expect((await session.read.csv(path, { dateFormat: "%m/%d/%Y" }).first())["us"]).toEqual(day);
});

it("writes JSON that the same zod schema reads", async () => {
  const price = z.string().meta({ decimal: { precision: 10, scale: 2 } });
  const schema = z.object({
    items: z.array(z.object({ price })),
    bytes: z.instanceof(Uint8Array),
    at: z.date(),
    map: z.map(z.int(), price),
    record: z.record(z.string(), price),
  });
  const row = {
    items: [{ price: "1.50" }],
    bytes: new Uint8Array([0, 255]),
    at: new Date(1234),
    map: new Map([[1, "2.00"]]),
    record: { a: "0.10" },
  };
  await session.createDataFrame([row], schema).write.json(join(directory, "json"));
  expect(await vc.jsonFile(join(directory, "json"), { schema }).collect()).toEqual([row]);
});
