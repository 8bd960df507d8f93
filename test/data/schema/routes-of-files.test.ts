/** Small files of awkward values and headers have one meaning, whichever reader opens them. */

import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import type { BadRecord } from "volley";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { warningsOf, warningWith } from "../../kit/warnings.ts";
import { failureOf, startFixture } from "../formats/kit.ts";
import { type ColumnKind, startFileRoutes } from "./file-routes.ts";

const { vc, newPath, put } = await startFixture();
const session = await SqlSession.create(vc);
const distributed = await SqlSession.create(vc, { distribute: "always" });
const expectOneMeaning = await startFileRoutes(vc, newPath);

let numFiles = 0;
const fileOf = (extension: string, contents: string | Uint8Array) => put(`${numFiles++}.${extension}`, contents);
const linesOf = (rows: readonly unknown[]) => rows.map((row) => `${JSON.stringify(row)}\n`).join("");

/** The name of a column, its kind, its two fields, and their values unless the column is text. */
const TEXTS: readonly (readonly [string, ColumnKind, [string, string], unknown[]?])[] = [
  ["price", "number", ["12.50", "3"], [12.5, 3]],
  ["change", "number", ["+9.5", "-3.1"], [9.5, -3.1]],
  ["steps", "integer", ["+5", "-3"], [5, -3]],
  ["power", "number", ["1e3", ".5"], [1000, 0.5]],
  ["flag", "boolean", ["True", "FALSE"], [true, false]],
  ["day", "date", ["2026-01-05", "0001-12-31"], [new Date("2026-01-05"), new Date("0001-12-31")]],
  ["at", "timestamp", ["2026-01-05T10:30", "2026-01-06"], [new Date("2026-01-05T10:30Z"), new Date("2026-01-06")]],
  ["zip", "text", ["02134", "94103"]],
  ["phone", "text", ["+4915112345678", "4915112345679"]],
  ["dial", "text", ["+49", "+1"]],
  ["version", "text", ["1.1", "1.10"]],
  ["clock", "text", ["10:30", "11:45"]],
  ["words", "text", ["infinity", "epoch"]],
  ["answer", "text", ["yes", "no"]],
  ["letter", "text", ["T", "F"]],
  ["hex", "text", ["0x1F", "0x20"]],
  ["grouped", "text", ["1_000", "2_000"]],
  ["loose", "text", ["2026-1-5", "2026-01-06"]],
  ["leap", "text", ["2026-02-29", "2026-02-28"]],
  ["uuid", "text", ["A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a12"]],
];
const textRow = (at: number) =>
  Object.fromEntries(TEXTS.map(([name, , fields, values = fields]) => [name, values[at]]));

describe("text has one grammar", () => {
  it("in CSV", async () => {
    const warnings = warningsOf(vc);
    const lines = [TEXTS.map(([name]) => name), ...[0, 1].map((at) => TEXTS.map(([, , fields]) => fields[at]))];
    const columns = TEXTS.map(([name, kind]) => [name, kind] as const);
    await expectOneMeaning({
      format: "csv",
      path: fileOf("csv", lines.join("\n")),
      columns,
      rows: [0, 1].map(textRow),
    });
    const named = new Set(warnings.map((warning) => /column "(\w+)" as text/.exec(warning)?.[1]));
    expect([...named]).toEqual(["dial", "version"]);
  });

  it("but the numbers of CSV may be padded", async () => {
    const rows = [{ padded: 1 }, { padded: 2 }];
    await expectOneMeaning({
      format: "csv",
      path: fileOf("csv", "padded\n 1\n2 "),
      columns: [["padded", "integer"]],
      rows,
    });
  });

  it("in the names of directories", async () => {
    const paths = [0, 1].map((at) => {
      const directories = TEXTS.map(([name, , fields]) => `${name}=${encodeURIComponent(fields[at]!)}`);
      return put(join("directories", ...directories, "rows.csv"), `id\n${at}\n`);
    });
    const table = paths[0]!.replace(/(?<=directories).*/, "");
    const rows = await session.read.csv(table).orderBy("id").collect();
    expect(rows).toEqual([0, 1].map((id) => ({ id, ...textRow(id) })));
    const error = await failureOf(session.read.csv(table, { schema: { id: "int", price: "int" } }).collect());
    expect(error.message).toContain("price=12.50");
  });

  const DECLARED = [
    ["bigint", z.int(), ["7", "+7", "007", "7.0", "7e1", "7.5", "0x1F", "0b1", "1_000", " 7", "7 ", "true"]],
    ["double", z.number(), ["1.", "-.5", "+1E-2", "inf", "nan", "1_0.5", " 1.5", "1.5 ", "1e", "1.5f", "0x1p3"]],
    ["integer", z.int32(), ["1e2", "1.5E+1", "1e-1", "1e10", "1e999", "1e-999", "0.0", "7.00000000000000000001"]],
    ["bigint", z.int(), ["1e2", "7.0", "100e-2", "7.5", "1e19", "1e999"]],
    ["double", z.number(), ["1e308", "1e999", "-1E999", "1e-999", "9".repeat(400)]],
    ["float", z.float32(), ["1e2", "1e39"]],
    ["boolean", z.boolean(), ["TRUE", "False", "tRUE", "yes", "t", "1", " true"]],
    ["timestamptz", z.date(), ["2026-01-05 10:30Z", "2026-01-05T10:30+02", "2026-01-05T10:30:00-0130", "2026-1-5"]],
    [
      "timestamp",
      z.date(),
      ["2026-01-05T10:30Z", "2026/01/05", "infinity", "2026-01-05 9:30:00", "2026-01-05 10:30:00 UTC"],
    ],
  ] as const;

  it.each(DECLARED)("a declared %s accepts what zod accepts", async (type, zodType, texts) => {
    const path = fileOf("csv", `text,value\n${texts.map((text) => `${text},${text}\n`).join("")}`);
    const schema = z.object({ text: z.string(), value: zodType });
    const expected = await vc.csvFile(path, { schema, badRecords: "skip" }).collect();
    const named = { schema: { text: "varchar", value: type } };
    expect(await session.read.csv(path, { ...named, badRecords: "skip" }).collect()).toEqual(expected);
    expect((await failureOf(session.read.csv(path, named).collect())).code).toBe("FILE_DAMAGED");
  });
});

describe("JSON states its types", () => {
  // The second value of each type is the first that does not fit.
  it.each([
    ["integer", z.int32(), ["1", '"1"', "1e2", "1.5", "true"]],
    ["bigint", z.int64().transform(Number), ['"1"', '"1.5"', "1", "1e2"]],
    ["double", z.number(), ["1.5", '"\\u0031"', '"1"', "1e999"]],
    ["boolean", z.boolean(), ["true", '"true"', "1"]],
    ["struct(a double[])", z.object({ a: z.array(z.number()) }), ['{"a":[1],"b":"1"}', '{"a": [1, "2"]}']],
    ["map(varchar, int)", z.map(z.string(), z.int32()), ['{"1":1}', '{"1":"1"}']],
  ] as const)("so a declared %s accepts what zod accepts", async (type, zodType, values) => {
    const path = fileOf("json", values.map((value, id) => `{"id":"${id}","value":${value}}\n`).join(""));
    const schema = z.object({ id: z.string(), value: zodType });
    const expected = await vc.jsonFile(path, { schema, badRecords: "skip" }).collect();
    const named = { schema: { id: "varchar", value: type } };
    expect(await session.read.json(path, { ...named, badRecords: "skip" }).collect()).toEqual(expected);
    expect((await failureOf(session.read.json(path, named).collect())).message).toContain("line 2");
  });

  it("reads large doubles as numbers, and warns if no type holds the numbers", async () => {
    const rows = [{ x: 9.5 }, { x: 1e20 }, { x: -12345678901234568 }, { x: 1e-20 }];
    const warnings = warningsOf(vc);
    expect(await session.read.json(fileOf("json", linesOf(rows))).collect()).toEqual(rows);
    expect(await session.read.csv(fileOf("csv", `x\n${linesOf(rows.map(({ x }) => x))}`)).collect()).toEqual(rows);
    expect(warnings).toEqual([]);
    await session.read.json(fileOf("json", `{"x":1e-30}\n{"x":${"7".repeat(25)}}\n`)).collect();
    expect(warnings).toEqual([warningWith("SCHEMA_GUESSED", 'reads "x" as text')]);
  });

  it("saves fields that are always empty or null, and appends to them", async () => {
    const table = newPath();
    await session.read.json(fileOf("json", '{"meta":{},"note":null}\n')).write.parquet(table);
    await session.createDataFrame([{ note: "a" }]).write.parquet(table, { mode: "append" });
    const rows = await session.read.parquet(table).orderBy("note").collect();
    expect(rows).toEqual([
      { meta: "{}", note: null },
      { meta: null, note: "a" },
    ]);
  });

  it("skips a byte order mark", async () => {
    const path = fileOf("json", '\ufeff{"id":1}\n{"id":2}\n');
    for (const each of [session, distributed])
      expect(await each.read.json(path).collect()).toEqual(await vc.jsonFile(path).collect());
  });

  it("of scalars and objects, in the file's order", async () => {
    const rows = Array.from({ length: 40 }, (_, id) => ({
      zone: "2026-01-05",
      id: id - 20,
      clock: "10:30",
      word: "infinity",
      digits: "12",
      props: id < 2 ? { coupon: "SPRING", at: "2026-01-05T10:30:00Z" } : {},
    }));
    const columns = Object.keys(rows[0]!).map((name) => [name, { id: "integer", props: "nested" }[name] ?? "text"]);
    const path = fileOf("json", linesOf(rows));
    await expectOneMeaning({ format: "json", path, columns: columns as [string, ColumnKind][], rows });
    expect(await session.sql`select typeof(id) as type from ${session.read.json(path)}`.first()).toEqual({
      type: "BIGINT",
    });
    expect(await session.read.json(fileOf("json", '{"name":"a","2024":1,"2023":2}')).columns()).toEqual([
      "name",
      "2024",
      "2023",
    ]);
  });

  it("so a string stays a string beside lists and objects", async () => {
    const path = fileOf("json", linesOf([{ tag: "x" }, { tag: ["x", 1] }, { tag: { a: 1 } }]));
    expect(await session.read.json(path).collect()).toEqual([{ tag: "x" }, { tag: '["x",1]' }, { tag: '{"a":1}' }]);
  });

  it("of an object that is always empty", async () => {
    const rows = [{ id: 1, props: {}, list: [{}] }];
    const path = fileOf("json", linesOf(rows));
    for (const each of [session, distributed]) expect(await each.read.json(path).orderBy("id").collect()).toEqual(rows);
  });

  it("and shows the schema for an object whose keys are data", async () => {
    const rows = Array.from({ length: 3000 }, (_, id) => ({ id, votes: { [`user${id}`]: id } }));
    const path = fileOf("json", linesOf(rows));
    const { message } = await failureOf(session.read.json(path).count());
    const schema = JSON.parse(/schema (\{.*\})/.exec(message)![1]!) as { id: "bigint" };
    expect(await session.read.json(path, { schema }).first()).toEqual({ id: 0, votes: new Map([["user0", 0]]) });
  });

  it("so a string after the sample does not become a number", async () => {
    const frame = session.read.json(fileOf("json", `${'{"id":1,"zip":94103}\n'.repeat(30_000)}{"id":2,"zip":"12"}\n`));
    expect((await failureOf(frame.collect())).message).toContain('line 30001 has a string in the field "zip"');
    expect(await frame.select("id").distinct().count()).toBe(2);
  });
});

describe("a further decimal place after the sample of a CSV file", () => {
  const withLast = (first: string, last: string) => fileOf("csv", `version\n${`${first}\n`.repeat(21_000)}${last}\n`);

  it("is part of a number, unless a schema declares text", async () => {
    const path = withLast("1.1", "1.10");
    for (const each of [session, distributed]) {
      expect(await each.read.csv(path).distinct().collect()).toEqual([{ version: 1.1 }]);
    }
    expect(
      await session.read
        .csv(path, { schema: { version: "varchar" } })
        .distinct()
        .count(),
    ).toBe(2);
  });

  it.each([
    ["1.1", "1.25"],
    ["1.1", "2.00"],
    ["9.99", "12.50"],
  ])("is told from the number %s followed by %s", async (first, last) => {
    const found = await session.read.csv(withLast(first, last)).distinct().orderBy("version").collect();
    expect(found).toEqual([{ version: Number(first) }, { version: Number(last) }]);
  });
});

describe("a reading that can surprise has one warning", () => {
  const directoryOf = (files: Record<string, string>) => {
    const name = `directory-${numFiles++}`;
    const [path = ""] = Object.entries(files).map(([file, contents]) => put(join(name, file), contents));
    return path.slice(0, path.indexOf(name) + name.length);
  };
  const inNewYork = async (format: "csv" | "json", contents: string) => {
    const { read } = await SqlSession.create(vc, { timeZone: "America/New_York" });
    return read[format as "csv"](fileOf(format, contents), { schema: z.object({ at: z.date() }) }).count();
  };
  const csv = (contents: string, options = {}) => session.read.csv(fileOf("csv", contents), options).count();
  const optionalId = z.object({ id: z.int().optional() });

  it.each<[string, () => Promise<unknown>]>([
    ["empty in the first records", () => csv(`id,discount\n${"1,\n".repeat(21_000)}2,9\n`)],
    ['"NA" is neither a number', () => csv("size\n9\n10\nNA\n")],
    ["have the format of dates", () => csv("day\n20260105\n", { dateFormat: "%Y%m%d" })],
    ['a string such as "NaN"', () => session.read.json(fileOf("json", '{"x":9}\n{"x":"NaN"}\n')).count()],
    ["version=1.10 is read as", () => session.read.csv(directoryOf({ "version=1.10/a.csv": "id\n1\n" })).count()],
    ["such as _export.csv", () => vc.csvFile(directoryOf({ "_export.csv": "id\n1\n" })).count()],
    ["such as _b.csv", () => session.read.csv(directoryOf({ "a.csv": "id\n1\n", "_b.csv": "id\n2\n" })).count()],
    ['is named "ID"', () => vc.csvFile(directoryOf({ "ID=1/a.csv": "b\n2\n" }), { schema: optionalId }).count()],
  ])("%s", async (words, read) => {
    const warnings = warningsOf(vc);
    await read();
    expect(warnings).toEqual([expect.stringContaining(words)]);
  });

  it("and its harmless forms have none", async () => {
    const warnings = warningsOf(vc);
    await csv("id,discount,country\n1,,NA\n2,,DE\n", { dateFormat: "%Y%m%d" });
    await session.read.csv(directoryOf({ "rate=1.0/a.csv": "id\n1\n", "rate=1.0/_notes.txt": "" })).count();
    await inNewYork("csv", "at\n2026-01-05 01:00-05:00\n");
    await inNewYork("json", '{"at":"2026-01-05"}\n');
    expect(warnings).toEqual([]);
  });
});

describe("a header states the names", () => {
  it.each([
    ["id,,note,Note, ,note2", {}, ["id", "_c1", "note2_", "Note3", "_c4", "note2"]],
    ['\ufeff"a ""b""", c,"d,e"', {}, ['a "b"', "c", "d,e"]],
    ["\n\nfirst,second", {}, ["first", "second"]],
    ["", { header: false }, ["_c0", "_c1"]],
  ])("%j", async (header, options, names) => {
    const fields = names.map((_, at) => `v${at}`);
    const path = fileOf("csv", `${header === "" ? "" : `${header}\n`}${fields}\n`);
    const rows = [Object.fromEntries(names.map((name, at) => [name, fields[at]]))];
    await expectOneMeaning({ format: "csv", path, options, columns: names.map((name) => [name, "text"]), rows });
  });

  it("of every file, unless enforceSchema asks for positions", async () => {
    const warnings = warningsOf(vc);
    const directory = dirname(put("sales/1.csv", "id,price,tax\n1,100,19\n"));
    put("sales/2.csv", "id,discount,Price\n2,5,200\n");
    const prices = (schema: { id: "int"; price: "int"; tax?: "int" }, enforceSchema = false) =>
      session.read.csv(directory, { schema, enforceSchema }).orderBy("id").select("price").collect();
    expect(await prices({ id: "int", price: "int" })).toEqual([{ price: 100 }, { price: 200 }]);
    const all = { id: "int", price: "int", tax: "int" } as const;
    expect((await failureOf(prices(all))).message).toMatch(/2.csv has no column "tax".*enforceSchema: true/);
    expect(warnings).toEqual([]);
    expect(await prices(all, true)).toEqual([{ price: 100 }, { price: 5 }]);
    expect(warnings).toEqual([expect.stringContaining("enforceSchema reads its columns as")]);
  });

  it("also for the later parts of a file", async () => {
    const split = await SqlSession.create(vc, { distribute: "always", maxPartitionBytes: 1 << 20 });
    const path = fileOf("csv", `a,other,b\n${"1,some text,2\n".repeat(300_000)}`);
    const frame = split.read.csv(path, { schema: { b: "int", a: "int" } });
    expect(await frame.distinct().collect()).toEqual([{ a: 1, b: 2 }]);
  });
});

describe.each(["csv", "json", "parquet"] as const)("a directory stands for the like column of a %s file", (format) => {
  const schemaOf = (key: string) => z.object({ item: z.string(), [key]: z.int() });
  const readers: Record<string, (path: string, key: string) => { first(): Promise<unknown> }> = {
    rdd: (path) => vc[`${format as "csv"}File`](path),
    "rdd with zod": (path, key) => vc[`${format as "csv"}File`](path, { schema: schemaOf(key) }),
    inferred: (path) => session.read[format as "csv"](path),
    zod: (path, key) => session.read[format as "csv"](path, { schema: schemaOf(key) }),
  };
  if (format !== "parquet")
    readers["type names"] = (path, key) =>
      session.read[format as "csv"](path, { schema: { item: "varchar", [key]: "int" } });

  it.each(Object.entries(readers))("with one warning: %s", async (_, read) => {
    const key = `day${numFiles++}`;
    const table = newPath();
    mkdirSync(join(table, `${key}=2`), { recursive: true });
    for (const name of ["a", "b"])
      await session
        .createDataFrame([{ item: "tea", [key]: 2 }])
        .write[format](join(table, `${key}=2`, `${name}.${format}`), { singleFile: true });
    const warnings = warningsOf(vc);
    expect(Number(Object(await read(table, key).first())[key])).toBe(2);
    expect(warnings).toEqual([warningWith("COLUMN_NAME_REPEATED", `directories have a column "${key}"`)]);
  });
});

describe("reading nothing is not silent", () => {
  const orders = Array.from({ length: 5000 }, (_, id) => ({ id, total: 5, buyer: { name: "Ann" } }));
  const path = fileOf(
    "json",
    linesOf([...orders, { id: -1, rare: 1, buyer: { réduit: true } }]).replace("é", "\\u00e9"),
  );

  it("a field that no record has", async () => {
    const warnings = warningsOf(vc);
    const number = z.number().nullable();
    const buyer = z.object({ réduit: z.boolean().nullable(), nmae: z.string().nullable() });
    const schema = z.object({ totl: number, rare: number, unsure: number.optional(), buyer });
    await vc.jsonFile(path, { schema, minPartitions: 7 }).count();
    await vc.jsonFile(path, { schema: z.object({ rare: number, ttal: number }), minPartitions: 7 }).count();
    await session.read.json(path, { schema: { rare: "int", Total: "int", buyer: "struct(nam varchar)" } }).collect();
    const found = warnings.map((warning) => /field "(.*)"\. Did you mean "(.*)"/.exec(warning)?.slice(1).join());
    expect(found.sort()).toEqual(["Total,total", "buyer.nam,name", "buyer.nmae,name", "totl,total", "ttal,total"]);
  });

  it("a file whose records are all bad, but not a part of a file", async () => {
    const warnings = warningsOf(vc);
    const schema = z.object({ day: z.date() });
    const text = `day\n${"end of 2026\n".repeat(200)}`;
    const some = fileOf("csv", `${text}2026-01-31\n`);
    expect(await vc.csvFile(some, { schema, badRecords: "skip", minPartitions: 5 }).count()).toBe(1);
    expect(warnings).toEqual([]);
    const paths = [1, 2, 3].map(() => fileOf("csv", text));
    await vc.csvFile(paths[0]!, { schema, badRecords: "skip", minPartitions: 5 }).count();
    await session.read.csv(paths[1]!, { schema, badRecords: vc.collectionAccumulator<BadRecord>() }).count();
    await session.read.csv(paths[2]!, { schema: { day: "date" }, badRecords: "skip" }).count();
    const codes = ["FORMAT_MISMATCH", "ALL_RECORDS_SET_ASIDE", "FORMAT_MISMATCH"] as const;
    expect(warnings).toEqual(
      paths.map((each, at) => warningWith(codes[at]!, `Every record that was read from ${each} is bad`)),
    );
  });

  it.each([undefined, { id: "int", city: "varchar" }] as const)(
    "errors name the remedy, with the schema %j",
    async (schema) => {
      const read = (contents: string | Uint8Array) =>
        failureOf(session.read.csv(fileOf("csv", contents), { schema } as object).collect());
      expect((await read(Buffer.from("id,city\n1,Zürich\n", "latin1"))).message).toContain("option encoding");
      expect((await read("id,city\n1,Oslo\n2\n")).message).toContain("option badRecords");
    },
  );
});

describe.each(["auto", "always"] as const)("bad records are skipped without zod (%s)", (distribute) => {
  const CSV = '\ufeffid,city\r\n1,"Zü\r\nrich"\r\n2\r\n\r\n3,a,b\r\nx,Oslo\r\n"",Rome\r\n5,"Bern\r\n6,Riga';
  const JSON_LINES = '{"id":1,"city":"Zürich"}\n{"id":2,\n\n[3]\n{"id":"x","city":"Oslo"}\n{"city":"Rome"}\n';
  const schema = { id: "int", city: "varchar" } as const;

  it.each([
    ["csv", CSV, undefined, ["2", "3,a,b", '5,"Bern'], ["1", "x", "", "6"]],
    ["csv", CSV, schema, ["2", "3,a,b", "x,Oslo", '5,"Bern'], [1, null, 6]],
    ["json", JSON_LINES, undefined, ['{"id":2,', "[3]"], ["1", "x", null]],
    ["json", JSON_LINES, schema, ['{"id":2,', "[3]", '{"id":"x","city":"Oslo"}'], [1, null]],
  ] as const)("%s, case %#", async (format, text, given, badTexts, ids) => {
    const badRecords = vc.collectionAccumulator<BadRecord>();
    const reader = (distribute === "auto" ? session : distributed).read;
    const rows = await reader[format as "csv"](fileOf(format, text), { schema: given, badRecords } as object).collect();
    expect(rows.map((row) => row["id"])).toEqual(ids);
    expect(rows[0]?.["city"]).toBe(format === "csv" ? "Zü\r\nrich" : "Zürich");
    const offsetOf = (bad: string) => Buffer.from(text).indexOf(`\n${bad}`) + 1;
    expect(badRecords.value).toMatchObject(badTexts.map((bad) => ({ text: bad, offset: offsetOf(bad) })));
  });
});
