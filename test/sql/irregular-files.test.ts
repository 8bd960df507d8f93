import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { errorOf, startFixture } from "./fixture.ts";

const { vc, directory } = await startFixture();
const session = await F.SqlSession.create(vc);

function write(name: string, text: string): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

it.each([
  ["csv", "9", "120.5", "DOUBLE", 120.5],
  ["csv", "9", "10000000000000000001", "HUGEINT", 10000000000000000001n],
  ["csv", "-9007199254740993", "0.5", "DECIMAL(38,18)", 0.5],
  ["csv", "2024-01-01", "2024-01-01 10:00:00", "TIMESTAMP", new Date("2024-01-01T10:00Z")],
  ["csv", "9", "many", "VARCHAR", "many"],
  [
    "json",
    '{"v":{"a":1,"b":[9]}}',
    '{"v":{"a":1,"b":[120.5]}}',
    'STRUCT("a" BIGINT, "b" DOUBLE[])',
    { a: 1n, b: [120.5] },
  ],
] as const)("advises the type that fits %s with %s and a late %s", async (format, early, late, type, most) => {
  const path = write(`late.${format}`, `${format === "csv" ? "v\n" : ""}${`${early}\n`.repeat(21_000)}${late}\n`);
  const highest = (rows: F.DataFrame) => rows.agg(() => ({ most: F.max(F.col("v")) })).first({ bigints: true });
  const { message } = await errorOf(highest(format === "csv" ? session.read.csv(path) : session.read.json(path)));
  expect(message).toContain(`such as { "v": ${JSON.stringify(type)} }`);
  expect(message.includes("tryCast")).toBe(type === "VARCHAR");
  const schema: Record<string, string> = { v: type };
  const rows = format === "csv" ? session.read.csv(path, { schema }) : session.read.json(path, { schema });
  expect(await highest(rows as F.DataFrame)).toEqual({ most });
});

describe.each(["auto", "always"] as const)("mixed line ends with distribute: %s", async (distribute) => {
  const { read } = await F.SqlSession.create(vc, { distribute, maxPartitionBytes: 500_000 });
  const many = (end: string) => `${"x".repeat(600)},y${end}`.repeat(2000);

  it.each([
    ["LF and then CRLF", 'a,b\nx,"y\r\nz"\r\nu,v\r\n'],
    ["CRLF and then LF", "a,b\r\nx,y\nu,v"],
    ["a lone CR", "a,b\nx,y\ru,v\n"],
    ["a late CRLF", `a,b\n${many("\n")}u,v\r\nw,z\n`],
    ["a late LF", `a,b\r\n${many("\r\n")}u,v\nw,z\r\n`],
    ["a late CR", `a,b\n${many("\n")}u,v\rw,z\n`],
  ])("reads %s as csvFile does", async (_, text) => {
    const path = write("mixed.csv", text);
    const expected = await vc.csvFile(path).collect();
    expect(await read.csv(path).collect()).toEqual(expected);
    expect(await read.csv(path).take(2)).toEqual(expected.slice(0, 2));
    expect(await read.csv(path, { badRecords: "skip" }).collect()).toEqual(expected);
  });
});

it("has the columns of directories in the order of the path", async () => {
  write("dated/year=2024/month=3/day=1/part.csv", "v\n1\n");
  expect(await session.read.csv(join(directory, "dated")).columns()).toEqual(["v", "year", "month", "day"]);
});

it("overwrites a plain file only with singleFile, and keeps a .gitkeep", async () => {
  const file = write("export.csv", "old");
  const error = await errorOf(session.range(1).write.csv(file, { mode: "overwrite" }));
  expect(error).toMatchObject({ code: "OUTPUT_EXISTS", message: expect.stringContaining("singleFile") });
  expect(readFileSync(file, "utf8")).toBe("old");
  await session.range(1).write.csv(file, { mode: "overwrite", singleFile: true });
  expect(readFileSync(file, "utf8")).toBe("id\n0\n");

  const output = dirname(write("output/.gitkeep", ""));
  await session.range(1).write.csv(output, { mode: "overwrite" });
  expect(readdirSync(output)).toContain(".gitkeep");
  expect(await session.read.csv(output).collect()).toEqual([{ id: 0 }]);
});

it("names each function in errors as it is exported", () => {
  expect(Object.entries(F).filter(([name, value]) => typeof value === "function" && value.name !== name)).toEqual([]);
  expect(() => Reflect.apply(F.split, undefined, [F.col("a"), ",", 1, 2])).toThrow(/^split takes at most 3/);
});

it("reads a wide struct, and refuses it if one late field does not fit", async () => {
  const record = (late: number) => {
    const fields = Array.from({ length: 40 }, (_, at) => [`k${at}`, at === 37 ? late : at]);
    return `${JSON.stringify({ v: Object.fromEntries(fields) })}\n`;
  };
  const largest = (late: number) =>
    session.read
      .json(write(`wide-${late}.json`, record(1).repeat(21_000) + record(late)))
      .agg({ most: F.max("v.k37") })
      .first();
  expect(await largest(2)).toEqual({ most: 2 });
  expect((await errorOf(largest(1.5))).message).toMatch(/line \d+.*: column "v" has the value/);
});
