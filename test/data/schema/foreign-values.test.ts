/** Values that other programs write, and schemas with less common parts, give the right rows or an error. */

import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { expectError, expectRefusal } from "../../kit/warnings.ts";
import { startFixture } from "../formats/kit.ts";
import type { Format } from "./route-columns.ts";
import { startRoutes } from "./routes.ts";

const { vc, newPath, put } = await startFixture();
const { session, readRdd, saveRdd } = await startRoutes(vc);
/** write.py in that directory makes these files with pyarrow. */
const pyarrowFile = (name: string) => fileURLToPath(new URL(`pyarrow/${name}.parquet`, import.meta.url));

it.each([
  ["", ["10.00::decimal(9, 2)", "9.50::decimal(9, 2)", "1::bigint", "9007199254740993", "0.12345678901234567891"]],
  ["shredded ", ["10.00::decimal(9, 2)", "9.50::decimal(9, 2)"]],
])("the numbers of a %sVARIANT are numbers wherever that is exact", async (_, values) => {
  const expected = [10, 9.5, 1, 9007199254740993n, "0.12345678901234567891"].slice(0, values.length);
  const rows = values.map((value, id) => `select ${id} as id, {n: ${value}, list: [7::bigint]}::variant as v`);
  const path = newPath();
  await session.sql(rows.join(" union all ")).orderBy("id").write.parquet(path, { singleFile: true });
  for (const read of [vc.parquetFile(path), session.read.parquet(path)])
    expect(await read.collect()).toEqual(expected.map((n, id) => ({ id, v: { n, list: [7] } })));
});

it("a DataFrame refuses a decimal of over 38 digits, unless it is declared or not read", async () => {
  const path = pyarrowFile("wide-decimals");
  await expectError("FILE_DAMAGED", session.read.parquet(path).collect(), '"token"', "z.string()");
  expect(await session.read.parquet(path).select("id").collect()).toEqual([{ id: 1 }, { id: 2 }]);
  const tokens = session.read.parquet(path, { schema: z.object({ token: z.string() }) });
  expect(await tokens.collect()).toEqual([{ token: "100000000000000000001" }, { token: "100000000000000000002" }]);
});

it("durations are compared between later files, if the first has none", async () => {
  const first = newPath();
  await vc.parallelize([{ id: 0n }]).saveAsParquetFile(first, { singleFile: true });
  const paths = [first, pyarrowFile("durations-us"), pyarrowFile("durations-ns")];
  const schema = z.object({ took: z.bigint().optional() });
  await expectError("INVALID_DATA", vc.parquetFile(paths, { schema }).collect(), '"took" counts time in');
  await expectError(
    "FILE_DAMAGED",
    session.read.parquet(paths, { mergeSchema: true }).collect(),
    '"took" counts time in',
  );
  expect(await vc.parquetFile(paths.slice(0, 2), { schema }).count()).toBe(2);
});

it("durations of different units are refused, unless they are not read", async () => {
  const paths = [pyarrowFile("durations-us"), pyarrowFile("durations-ns")];
  await expectError("INVALID_DATA", vc.parquetFile(paths).collect(), '"took" counts time in');
  for (const mergeSchema of [false, true])
    await expectError("FILE_DAMAGED", session.read.parquet(paths, { mergeSchema }).collect(), '"took" counts time in');
  expect(await vc.parquetFile(paths, { columns: ["id"] }).count()).toBe(2);
  expect(await session.read.parquet(paths).select("id").collect()).toHaveLength(2);
});

it("a schema that is shorter than a file without a header is named as the cause", async () => {
  const rows = vc.csvFile(put("short.csv", "1,2,Ada\n"), {
    header: false,
    schema: z.object({ a: z.int(), b: z.int() }),
  });
  await expectError("INVALID_DATA", rows.collect(), "The schema has 2 columns, but the first line has 3 fields");
});

it("a transform of an integer does not run twice", async () => {
  const schema = z.object({ price: z.int().transform((cents) => cents / 100) });
  const prices = vc.csvFile(put("prices.csv", "price\n1200\n"), { schema });
  await expectRefusal("TRANSFORM_REPEATED", prices.saveAsParquetFile(newPath(), { schema }), '"price"');
});

it.each([
  ["windows-949", "8c63", "똠"],
  ["big5", "8840", "㇀"],
])("%s has the characters of the Encoding Standard", async (encoding, hex, text) => {
  expect(await vc.textFile(put("text.txt", Buffer.from(hex, "hex")), { encoding }).collect()).toEqual([text]);
});

it("pipe refuses output that is not UTF-8", async () => {
  const latin1 = [process.execPath, "-e", "process.stdout.write(Buffer.from('Müller', 'latin1'))"];
  await expectError("INVALID_DATA", vc.parallelize([""], 1).pipe(latin1).collect(), "not valid UTF-8", "iconv");
});

describe.each([
  ["z.exactOptional", z.exactOptional(z.string()), [{ id: 1, value: "a" }, { id: 2 }]],
  [
    "z.stringbool",
    z.stringbool(),
    [
      { id: 1, value: true },
      { id: 2, value: false },
    ],
  ],
  ["z.uint64", z.uint64(), [{ id: 1, value: 2n ** 64n - 1n }]],
])("%s", (name, value, rows: object[]) => {
  const schema = z.object({ id: z.int32(), value });
  // Delta Lake has no unsigned integers.
  const formats: Format[] = ["csv", "json", "parquet", "arrow", ...(name === "z.uint64" ? [] : ["delta" as const])];

  it.each(formats)("saves and reads its rows in %s", async (format) => {
    const path = newPath();
    await saveRdd(vc.parallelize(rows, 1), format, path, { schema });
    expect(await readRdd(format, path, { schema }).collect()).toStrictEqual(rows);
  });

  it("passes through a DataFrame", async () => {
    expect(await session.createDataFrame(rows as never[], schema).collect()).toStrictEqual(rows);
  });
});
