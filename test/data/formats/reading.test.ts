import { appendFileSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { parse } from "csv-parse/sync";
import { describe, expect, expectTypeOf, it } from "vitest";
import type { BadRecord, RDD } from "volley";
import { z } from "zod";
import { failureOf, startFixture } from "./kit.ts";

const { vc, newPath, put } = await startFixture();
const Person = z.object({ name: z.string(), age: z.number() });

describe("csvFile", () => {
  it("returns the same rows as csv-parse with a split at every byte", async () => {
    const text = '\ufeff\n"a\r\nb",c\r\n"x\n1,2\n",5" disk\r\r\n"""\n",é\n"",","\n';
    const expected = parse(text, {
      ...{ bom: true, columns: true, relax_quotes: true, skip_empty_lines: true },
      record_delimiter: ["\r\n", "\n", "\r"],
    });
    const rdd = vc.csvFile(put("quotes.csv", text), { minPartitions: 100 });
    expect(await rdd.collect()).toEqual(expected);
    expect(await rdd.getNumPartitions()).toBeGreaterThan(3);
  });

  it("reads only an unquoted nullValue as null, and only if the schema allows null", async () => {
    const path = put("nulls.csv", 'a,b,c\nNA,NA,NA\n"NA",,1\n');
    expect(await vc.csvFile(path, { nullValue: "NA" }).collect()).toEqual([
      { a: null, b: null, c: null },
      { a: "NA", b: "", c: "1" },
    ]);
    const schema = z.object({ c: z.number().optional(), b: z.string(), absent: z.string().default("-") });
    const rdd = vc.csvFile(path, { schema, nullValue: "NA" });
    expectTypeOf(rdd).toEqualTypeOf<RDD<z.output<typeof schema>>>();
    expect(await rdd.collect()).toEqual([
      { c: undefined, b: "NA", absent: "-" },
      { c: 1, b: "", absent: "-" },
    ]);
  });

  it("takes the fields of a schema that a file without a header lacks from its directories", async () => {
    const table = dirname(dirname(put("no-header/age=7/part.csv", "Ada\n")));
    expect(await vc.csvFile(table, { header: false, schema: Person }).collect()).toEqual([{ name: "Ada", age: 7 }]);
  });

  it("keeps the other columns for a loose schema", async () => {
    const path = put("loose.csv", "city,age,name\nOslo,7,Ada\n");
    expect(await vc.csvFile(path, { schema: Person.loose() }).collect()).toEqual([
      { name: "Ada", age: 7, city: "Oslo" },
    ]);
  });

  it("names the columns of a file without a header", async () => {
    const path = put("plain.tsv.gz", gzipSync("'a\tb'\t1\n\nc\t2"));
    const options = { header: false, sep: "\t", quote: "'" };
    expect(await vc.csvFile(path, options).first()).toEqual({ _c0: "a\tb", _c1: "1" });
    const schema = Person.transform(({ name, age }) => `${name}:${age + 1}`);
    expect(await vc.csvFile(path, { ...options, schema }).collect()).toEqual(["a\tb:2", "c:3"]);
  });

  it("reads a blank line of a single column as null", async () => {
    const rows = await vc.csvFile(put("single.csv", "a\r\n1\r\n\r\n2\r\n"), { minPartitions: 20 }).collect();
    expect(rows).toEqual([{ a: "1" }, { a: null }, { a: "2" }]);
  });

  it("converts only text that is exactly a number, bigint, boolean or ISO date", async () => {
    const read = (type: z.ZodType, texts: string[]) =>
      vc
        .csvFile(put("values.csv", `v\n${texts.join("\n")}\n`), { schema: z.object({ v: type }), badRecords: "skip" })
        .map(({ v }) => v)
        .collect();
    expect(await read(z.number(), ["1e3", "-.5", "", " 1", "0x10", "NaN", "1.2.3", "-"])).toEqual([1000, -0.5, 1]);
    expect(await read(z.bigint(), ["-9007199254740993", "1.0", ""])).toEqual([-9007199254740993n]);
    expect(await read(z.boolean(), ["true", "false", "1", "yes"])).toEqual([true, false]);
    const dates = ["0050-03-01", "2024-02-29 10:00", "2024-01-01T00:00:00.1239+05:30", "2023-02-29", "1/2/2024", "5"];
    expect(await read(z.date(), dates)).toEqual(
      ["0050-03-01T00:00:00Z", "2024-02-29T10:00:00Z", "2023-12-31T18:30:00.123Z"].map((text) => new Date(text)),
    );
  });

  it("lets small files share a task, and matches their columns by name", async () => {
    const names = Array.from({ length: 40 }, (_, i) => String(i).padStart(2, "0"));
    const paths = names.map((n, i) => put(`many/${n}.csv`, i % 2 === 0 ? `a,b\n${n},x\n` : `b,a\nx,${n}\n`));
    put("many/00-empty.csv", "");
    const rdd = vc.csvFile(dirname(paths[0]!));
    expect(await rdd.getNumPartitions()).toBeLessThan(5);
    expect(JSON.stringify(await rdd.collect())).toBe(JSON.stringify(names.map((a) => ({ a, b: "x" }))));
  });
});

describe("jsonFile", () => {
  it("reads any value per line, with a split at every byte", async () => {
    const path = put("values.json", '\ufeff{"a":"é"}\r\n\n [1]\rnull\n  \n"x"');
    expect(await vc.jsonFile(path, { minPartitions: 100 }).collect()).toEqual([{ a: "é" }, [1], null, "x"]);
  });

  it("converts bigints exactly and dates, but not numbers in strings", async () => {
    const lines = [
      '{"id":12345678901234567890,"n":1e20,"at":"2026-01-01","x":1}',
      '{"id":"7","n":2}',
      '{"id":1,"n":"2"}',
    ];
    const schema = z.object({ id: z.bigint(), n: z.number(), at: z.date().nullable() });
    expect(await vc.jsonFile(put("ids.json", lines.join("\n")), { schema, badRecords: "skip" }).collect()).toEqual([
      { id: 12345678901234567890n, n: 1e20, at: new Date("2026-01-01") },
      { id: 7n, n: 2, at: null },
    ]);
  });
});

describe("input that could be misread", () => {
  it("keeps every digit of a JSON integer, unless a number holds it", async () => {
    const path = put("long.json", '{"id":1500000000000000121,"in":[ -9007199254740993],"n":123450000000000000000}');
    const exact = { id: 1500000000000000121n, in: [-9007199254740993n] };
    expect(await vc.jsonFile(path).first()).toEqual({ ...exact, n: 123450000000000000000n });
    expect(await vc.jsonFile(path, { schema: z.looseObject({ n: z.number() }) }).first()).toEqual({
      ...exact,
      n: 1.2345e20,
    });
    await expect(vc.jsonFile(path, { schema: z.object({ id: z.number() }) }).first()).rejects.toThrow('field "id"');
    const csv = put("long.csv", "n\n123450000000000000000\n9007199254740992\n9007199254740993\n");
    const numbers = vc.csvFile(csv, { schema: z.object({ n: z.number() }), badRecords: "skip" });
    expect(await numbers.collect()).toEqual([{ n: 1.2345e20 }, { n: 2 ** 53 }]);
  });

  it.each([
    ["csvFile", "größe\nMöller \x80\n"],
    ["jsonFile", '{"größe":"Möller \x80"}'],
  ] as const)("%s rejects invalid UTF-8, and reads it with an encoding", async (method, text) => {
    const path = put(`windows-${method}`, Buffer.from(text, "latin1"));
    await expect(vc[method](path, { badRecords: "skip" }).collect()).rejects.toThrow("not valid UTF-8");
    expect(await vc[method](path, { encoding: "windows-1252" }).collect()).toEqual([{ größe: "Möller €" }]);
    expect(await vc[method](put(`valid-${method}`, text.replace("\x80", "\ufffd"))).count()).toBe(1);
    // The second byte of this character is a backslash in ASCII.
    const japanese = put(
      `japanese-${method}`,
      Buffer.from(text.replace("größe", "k").replace("Möller \x80", "\x83\x5c"), "latin1"),
    );
    expect(await vc[method](japanese, { encoding: "shift_jis" }).collect()).toEqual([{ k: "ソ" }]);
    expect(() => vc[method](path, { encoding: "utf-9" })).toThrow("the name of an encoding");
  });

  it.each([JSON.stringify([{ name: "a", age: 1 }]), JSON.stringify({ name: "a", age: 1 }, null, 2)])(
    "does not skip a whole file that is one JSON value (%#)",
    async (text) => {
      const rows = vc.jsonFile(put(`whole-${text.length}.json`, text), { schema: Person, badRecords: "skip" });
      expect(await rows.collect()).toEqual([{ name: "a", age: 1 }]);
      const lines = vc.jsonFile(put(`whole-${text.length}.jsonl`, text), { schema: Person, badRecords: "skip" });
      await expect(lines.count()).rejects.toThrow("is one JSON array or object");
    },
  );

  it.each([
    ["_delta_log/0.json", "Delta Lake"],
    [".hoodie/hoodie.properties", "Hudi"],
    ["_spark_metadata/0", "Spark"],
    ["metadata/v1.metadata.json", "Iceberg"],
  ])("neither reads nor changes a directory with the log %s", async (log, format) => {
    const [table, rows] = [newPath(""), vc.parallelize([{ id: 1 }], 1)];
    await rows.saveAsParquetFile(table);
    mkdirSync(dirname(join(table, log)));
    appendFileSync(join(table, log), "{}");
    await expect(vc.parquetFile(table).count()).rejects.toThrow(format === "Iceberg" ? "vc.icebergTable" : format);
    for (const mode of ["append", "overwrite"] as const)
      await expect(rows.saveAsParquetFile(table, { mode })).rejects.toThrow(format);
    expect(readFileSync(join(table, log), "utf8")).toBe("{}");
  });
});

describe("bad records", () => {
  const csv = 'name,age\né,1\nBob,old\nshort\n"Eve"x,3\nZoe,4\n';

  it("fail the job once, with the file, the line, the field and the value", async () => {
    const path = put("people.csv", csv);
    const error = await failureOf(vc.csvFile(path, { schema: Person, minPartitions: 1 }).count());
    expect(error.code).toBe("INVALID_DATA");
    expect(error.message).toContain(`${path}, line 3: field "age" has the value "old": expected a number`);
    expect(error.details).toMatchObject({ path, attempt: 0 });
  });

  it.each([Person, Person.refine(() => true)])("can be collected", async (schema) => {
    const path = put("people.csv", csv);
    const bad = vc.collectionAccumulator<BadRecord>();
    const names = vc.csvFile(path, { schema, badRecords: bad, minPartitions: 3 }).map(({ name }) => name);
    expect(await names.collect()).toEqual(["é", "Zoe"]);
    expect(bad.value.toSorted((a, b) => a.offset - b.offset)).toEqual([
      { path, offset: 14, text: "Bob,old", reason: expect.stringMatching(/"age".*"old".*expected.*number/) },
      { path, offset: 22, text: "short", reason: expect.stringContaining("expected 2 fields, but found 1") },
      { path, offset: 28, text: '"Eve"x,3', reason: expect.stringContaining("after its closing quote") },
    ]);
  });

  it("are collected up to 1,000 per partition", async () => {
    const bad = vc.collectionAccumulator<BadRecord>();
    const path = put("broken.json", `${"{\n".repeat(1500)}1`);
    expect(await vc.jsonFile(path, { badRecords: bad, minPartitions: 1 }).collect()).toEqual([1]);
    expect(bad.value).toHaveLength(1000);
    expect(bad.value[1]).toEqual({ path, offset: 2, text: "{", reason: expect.stringContaining("not valid JSON") });
  });

  it("of Parquet have a row index", async () => {
    const out = newPath();
    await vc.parallelize([{ n: 1n }, { n: 2n ** 53n + 1n }], 1).saveAsParquetFile(out);
    const error = await failureOf(vc.parquetFile(out, { schema: z.object({ n: z.number() }) }).count());
    expect(error.message).toContain('part-00000.parquet, row 1: field "n" has the value 9007199254740993n');
  });
});

describe("faults that are never skipped", () => {
  const skip = { badRecords: "skip" } as const;

  it("an unclosed quote", async () => {
    const path = put("unclosed.csv", `a,b\n1,2\n3,"x\n${"5,6\n".repeat(20)}`);
    for (const options of [{ minPartitions: 5 }, { multiLine: false }]) {
      const error = await failureOf(vc.csvFile(path, { ...skip, ...options }).count());
      expect([error.code, error.message]).toEqual(["INVALID_DATA", expect.stringMatching(/line 3: .*unclosed quote/)]);
    }
  });

  it("a missing column", async () => {
    const path = put("missing.csv", "name,x\nAnn,1\n");
    await expect(vc.csvFile(path, { ...skip, schema: Person }).count()).rejects.toThrow(`${path} has no column "age"`);
  });

  it.each(["Csv", "Parquet", "Arrow"] as const)("%s files whose schemas differ", async (name) => {
    const read = (paths: string[]): RDD<unknown> =>
      vc[`${name.toLowerCase() as Lowercase<typeof name>}File`](paths, skip);
    const [first, second, third] = [newPath(), newPath(), newPath()];
    await vc.parallelize([{ a: 1 }], 1)[`saveAs${name}File`](first);
    await vc.parallelize([{ a: 1, b: 2 }], 1)[`saveAs${name}File`](second);
    const error = await failureOf(read([first, second]).count());
    expect(error.code).toBe("INVALID_DATA");
    expect(error.message).toMatch(new RegExp(`${second}.* different schema than ${first}.*additional column "b"`));
    if (name === "Csv") return;
    await vc.parallelize([{ a: "x" }], 1)[`saveAs${name}File`](third);
    await expect(read([first, third]).count()).rejects.toThrow('column "a" has the type string, not number');

    const schema = z.object({ a: z.number() });
    const typed = (paths: string[]) => vc[name === "Arrow" ? "arrowFile" : "parquetFile"](paths, { ...skip, schema });
    await expect(typed([first, third]).count()).rejects.toThrow('column "a" has the type string, not number');
    await vc.parallelize([{ a: 2n }], 1)[`saveAs${name}File`](third, { mode: "overwrite" });
    expect(await typed([first, second, third]).collect()).toEqual([{ a: 1 }, { a: 1 }, { a: 2 }]);
  });

  it.each(["Parquet", "Arrow"] as const)("a truncated %s file", async (name) => {
    const format = name.toLowerCase() as Lowercase<typeof name>;
    const out = newPath();
    await vc.parallelize([{ a: 1 }], 1)[`saveAs${name}File`](out);
    const bytes = readFileSync(join(out, `part-00000.${format}`));
    const withoutStart = Buffer.concat([bytes.subarray(0, 8), bytes.subarray(-40)]);
    for (const contents of [
      bytes.subarray(0, 0),
      bytes.subarray(0, 40),
      bytes.subarray(0, -1),
      withoutStart,
      "a,b\n1,2\n3,4\n",
    ]) {
      const path = put(`cut.${format}`, contents);
      const error = await failureOf(vc[`${format}File`](path, skip).count());
      expect([error.code, error.message]).toEqual(["FILE_DAMAGED", expect.stringContaining(path)]);
    }
    expect((await failureOf(vc.csvFile(put("binary.csv", bytes), skip).count())).code).toBe("FILE_UNSUPPORTED");
  });

  it("a truncated gzip file", async () => {
    const path = put("cut.json.gz", gzipSync("1\n".repeat(100)).subarray(0, -6));
    expect((await failureOf(vc.jsonFile(path, skip).count())).code).toBe("FILE_DAMAGED");
  });

  it("a file that has changed since it was listed", async () => {
    const path = put("growing.csv", "a\n1\n");
    const rdd = vc.csvFile(path, skip);
    expect(await rdd.count()).toBe(1);
    appendFileSync(path, "2\n");
    expect((await failureOf(rdd.count())).code).toBe("FILE_UNREADABLE");
  });
});

it.each(["textFile", "wholeTextFiles", "csvFile", "jsonFile"] as const)(
  "the error of a user function on a row of %s names the input file",
  async (method) => {
    const paths = ["1", "2", "13", "4", "5", "6"].map((value, i) => put(`inputs/${i}.txt`, `0\n${value}\n`));
    const rows: RDD<unknown> = vc[method](paths);
    const checked = rows.map((row) => {
      if (/(^|"|\\n)13($|"|\\n)/.test(JSON.stringify(row))) throw new Error("unlucky");
      return row;
    });
    const error = await failureOf(checked.count());
    expect(error.code).toBe("USER_FUNCTION_FAILED");
    expect(error.stack).toContain(`input file: ${paths[2]}`);
  },
);

it.each([
  [{ delimiter: ";" }, "has no option"],
  [{ sep: "::" }, "sep must be one ASCII character"],
  [{ schema: { a: "string" } }, "schema must be a schema of zod 4"],
  [{ schema: z.string() }, "schema must describe an object"],
  [{ badRecords: vc.longAccumulator() }, "badRecords must be"],
  [{ header: "true" }, "header must be true or false"],
])("rejects an invalid option %#", (options, message) => {
  expect(() => vc.csvFile("any.csv", options as object)).toThrow(message);
});

it("converts the fields of unions, intersections and sets", async () => {
  const schema = z
    .discriminatedUnion("kind", [
      z.object({ kind: z.literal("a"), at: z.date(), mixed: z.string() }),
      z.object({ kind: z.literal("b"), ids: z.set(z.bigint()), mixed: z.coerce.bigint() }),
    ])
    .and(z.object({ total: z.bigint() }));
  const rows = [
    { kind: "a", at: new Date(0), mixed: "1", total: 2n },
    { kind: "b", ids: new Set([3n]), mixed: 4n, total: 5n },
  ];
  const out = newPath();
  await vc.parallelize(rows, 1).saveAsJsonFile(out);
  expect(await vc.jsonFile(out, { schema }).collect()).toEqual(rows);
});

it.each(['[\n{"a":1},\n{"a":2}\n]', '\ufeff[{"a":1},\n{"a":2}\n]'])(
  "never skips the lines of the array %j",
  async (text) => {
    const path = put("array.json", text);
    expect(await vc.jsonFile(path, { badRecords: "skip" }).collect()).toEqual([{ a: 1 }, { a: 2 }]);
    await expect(vc.jsonFile(path, { badRecords: "skip", multiLine: false }).count()).rejects.toThrow(
      "is one JSON array",
    );
  },
);

it("counts the rows of a file in the metric rowsRead", async () => {
  const before = vc.summary().rowsRead;
  await vc.jsonFile(put("counted.json", "1\n2\n3\n4\n5\n"), { minPartitions: 2 }).count();
  expect(vc.summary().rowsRead - before).toBe(5);
});
