import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { type DataFrame, expr, SqlSession } from "volley/sql";
import { distribute, errorOf, startFixture } from "./fixture.ts";

const { vc, duckDb, directory } = await startFixture();
const session = await SqlSession.create(vc, { distribute });
const splitting = (maxPartitionBytes: number) => SqlSession.create(vc, { distribute: "always", maxPartitionBytes });
const partitionsOf = async (frame: DataFrame) => (await frame.rdd()).getNumPartitions();

function file(name: string, contents: string | Uint8Array): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, contents);
  return path;
}

/** These tests are distributed whatever `distribute` is, so they run once. */
const inSplits = it.skipIf(distribute === "auto");

describe("CSV", () => {
  it("rejects a malformed header, after which DuckDB would return no rows", async () => {
    const read = (name: string, text: string) =>
      session.read
        .csv(file(name, text), { schema: { name: "varchar", delay: "double" }, enforceSchema: true })
        .collect();
    for (const [index, header] of ['"name";"delay"', 'name,"delay"x', 'name,"delay'].entries())
      expect((await errorOf(read(`header${index}.csv`, `${header}\na,1\n`))).code).toBe("FILE_DAMAGED");
    expect(await read("quoted-header.csv", '"name","de""\nlay"\r\na,1\r\n')).toEqual([{ name: "a", delay: 1 }]);
    expect(await read("marked-header.csv", '\uFEFF"name","delay"\na,1')).toEqual([{ name: "a", delay: 1 }]);
  });

  inSplits("is split exactly, even inside quoted line breaks", async () => {
    const rows = Array.from({ length: 40 }, (_, id) => ({
      id,
      text: ['5" disk', `a\n${id},"b"\n`, "x,y"][id % 3]!,
    }));
    const field = (text: string) => (/[\n,]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);
    const path = file(
      "quoted [1].csv",
      `id,text\r\n${rows.map(({ id, text }) => `${id},${field(text)}\r\n`).join("")}`,
    );
    const frame = (await splitting(97)).read.csv(path.replace("[", "[[]"));
    expect(await partitionsOf(frame)).toBeGreaterThan(3);
    expect(await frame.collect()).toEqual(rows);
  });

  inSplits.each([1, 7, 1000])("treats spaces next to quotes as DuckDB does, in splits of %i bytes", async (bytes) => {
    const path = file("spaces.csv", ' "a\r\n1,b",c\n2, "d\n3,e"\n4,  "f\n5,"g"  "h\n6,i" \n7,j "k\n8, "l\n9,m"\n');
    const frame = (await splitting(bytes)).read.csv(path, { header: false, schema: { x: "varchar", y: "varchar" } });
    expect((await frame.collect()).map(({ x, y }) => [x, y])).toEqual([
      ["a\r\n1,b", "c"],
      ["2", "d\n3,e"],
      ["4", '  "f'],
      ["5", "g  h\n6,i"],
      ["7", 'j "k'],
      ["8", "l\n9,m"],
    ]);
  });

  it("takes a schema by position, a dialect and compressed files", async () => {
    const path = file("dialect.csv.gz", gzipSync("1;'a;\\'b'\n2;NA\n"));
    const options = { header: false, sep: ";", quote: "'", escape: "\\", nullValue: "NA" };
    const schema = { n: "integer not null", s: "varchar" } as const;
    expect(await session.read.csv(path, { ...options, schema }).collect()).toEqual([
      { n: 1, s: "a;'b" },
      { n: 2, s: null },
    ]);
    expect(await session.read.csv(path, options).first()).toEqual({ _c0: 1, _c1: "a;'b" });
  });

  it("infers types from several files, and matches their columns by name", async () => {
    file("mixed/0.csv", "n,day\n");
    file("mixed/1.csv", "n,day\n1,2020-01-31\n");
    file("mixed/deep/2.csv", "n,day\n2.5,2020-02-01\n");
    file("mixed/empty.csv", "");
    file("mixed/_ignored", "?");
    expect(await session.read.csv(join(directory, "mixed")).collect()).toEqual([
      { n: 1, day: new Date("2020-01-31") },
      { n: 2.5, day: new Date("2020-02-01") },
    ]);
    const reordered = session.read.csv([file("ab.csv", "a,b\n1,2\n"), file("ba.csv", "b,a\n3,4\n")]);
    expect(await reordered.select("a").collect()).toEqual([{ a: 1 }, { a: 4 }]);
    expect(await session.read.csv(file("dates.csv", "day\n31/01/2020\n"), { dateFormat: "%d/%m/%Y" }).first()).toEqual({
      day: new Date("2020-01-31"),
    });
  });
});

describe("JSON Lines", () => {
  inSplits.each([41, 42, 300])("returns every line once with splits of %i bytes", async (bytes) => {
    const rows = Array.from({ length: 8 }, (_, id) => ({
      id,
      tags: ["é".repeat(id === 3 ? 60 : 0)],
      at: new Date(id * 1000).toISOString(),
    }));
    const path = file(`lines-${bytes}.json`, rows.map((row) => JSON.stringify(row)).join("\n"));
    const frame = (await splitting(bytes)).read.json(path);
    expect(await partitionsOf(frame)).toBeGreaterThan(1);
    expect(await frame.collect()).toEqual(rows);
  });

  it("selects the fields of a schema by name", async () => {
    const path = file("fields.json", '{"a": 1, "b": {"x": 2}, "c": 0}\n{"b": null}\n');
    const frame = session.read.json(path, { schema: { b: "json", a: "tinyint" } });
    expect(await frame.collect()).toEqual([
      { b: '{"x":2}', a: 1 },
      { b: null, a: null },
    ]);
    expect((await frame.schema())[0]).toEqual({ name: "b", type: "JSON" });
  });
});

describe("Parquet", () => {
  inSplits("reads some columns of runs of row groups, with bloom filters", async () => {
    const path = join(directory, "groups.parquet");
    const columns = "i AS id, md5(i::VARCHAR) AS hash, 'k' || i % 50 AS key, {a: i, b: [hash(i)::DOUBLE]} AS nested";
    await duckDb.run(`COPY (SELECT ${columns} FROM range(40000) t(i)) TO '${path}' (ROW_GROUP_SIZE 4096)`);
    const small = await splitting(600_000);
    const frame = small.read.parquet(path);
    expect(await partitionsOf(frame)).toBeGreaterThan(2);
    const query = "select count(*)::integer n, sum(nested.a)::double total, max(hash) h from t where key = 'k7'";
    frame.createOrReplaceTempView("t");
    const expected = (await duckDb.runAndReadAll(`with t as (from '${path}') ${query}`)).getRowObjects();
    expect(await small.sql(query).collect()).toEqual(expected);
    expect(await frame.count()).toBe(40000);
  });
});

describe("writing", () => {
  const rows = [
    { id: 1, day: new Date("2020-01-01"), route: "JFK/LAX", text: 'a,"b"\nc' },
    { id: 2, day: new Date("2020-01-02"), route: null, text: "é" },
    { id: 3, day: new Date("2020-01-02"), route: "NULL", text: null },
  ];
  const frame = session.createDataFrame(vc.parallelize(rows, 4), {
    id: "integer",
    day: "date",
    route: "varchar",
    text: "varchar",
  });

  it.each(["parquet", "csv", "json"] as const)(
    "saves %s that reads back, with and without key=value directories",
    async (format) => {
      const [plain, partitioned] = [join(directory, `plain-${format}`), join(directory, `partitioned-${format}`)];
      const read: (path: string) => DataFrame = session.read[format].bind(session.read);
      await frame.write[format](plain);
      expect(readdirSync(plain).filter((name) => !name.startsWith("part-"))).toEqual(["_SUCCESS"]);
      // JSON has no dates, so it states that they are strings.
      const asStated = rows.map((row) => ({
        ...row,
        day: format === "json" ? row.day.toISOString().slice(0, 10) : row.day,
      }));
      expect(await read(plain).collect()).toEqual(asStated);
      await frame.write[format](partitioned, { partitionBy: ["day", "route"] });
      expect(readdirSync(partitioned)).toEqual(["_SUCCESS", "day=2020-01-01", "day=2020-01-02"]);
      expect(await read(partitioned).orderBy("id").collect()).toEqual(rows);
      expect((await errorOf(frame.write[format](plain))).code).toBe("OUTPUT_EXISTS");
    },
  );

  it("gives a file that DuckDB has written in place the mode, the checksum and the count of an RDD's", async () => {
    const [own, other] = [join(directory, "in-place"), join(directory, "by-rdd")];
    const numbers = [7, -0, 0, 1.5, 2 ** 53 - 1, -(2 ** 31)].map((n) => ({ n, key: "a" }));
    const saved = await session.createDataFrame(numbers, "n double, key string").write.csv(own, { partitionBy: "key" });
    expect(saved).toEqual(await vc.parallelize(numbers, 1).saveAsCsvFile(other, { partitionBy: "key" }));
    const [part, otherPart] = [own, other].map((path) => join(path, "key=a/part-00000.csv"));
    expect(readFileSync(part, "utf8")).toBe("n\n7\n-0\n0\n1.5\n9007199254740991\n-2147483648\n");
    expect(statSync(part).mode).toBe(statSync(otherPart).mode);
    expect(readFileSync(join(own, "_SUCCESS"), "utf8")).toBe(readFileSync(join(other, "_SUCCESS"), "utf8"));
  });

  it("saves partitions below a directory whose name has a backslash", async () => {
    const saved = await frame.write.parquet(join(directory, "out\\sales"), { partitionBy: "day" });
    expect(saved.rows).toBe(3);
  });

  it("keeps the order, the digits of sums, and the columns of an empty result", async () => {
    const small = await SqlSession.create(vc, { distribute: "always", maxPartitionBytes: 1, shufflePartitions: 3 });
    const sorted = join(directory, "sorted");
    await small
      .range(0, 300)
      .repartition(2)
      .orderBy((c) => c.id.desc())
      .write.csv(sorted);
    const parts = readdirSync(sorted).filter((name) => name.startsWith("part-"));
    expect(parts).toHaveLength(3);
    const lines = parts.flatMap((name) => readFileSync(join(sorted, name), "utf8").trim().split("\n").slice(1));
    expect(lines).toEqual(Array.from({ length: 300 }, (_, index) => String(299 - index)));

    await session.sql("select sum(9007199254740993) total").write.parquet(join(directory, "sum"));
    expect(
      await session.sql`select total::varchar t from ${session.read.parquet(join(directory, "sum"))}`.first(),
    ).toEqual({ t: "9007199254740993" });
    await frame.limit(0).write.parquet(join(directory, "none"));
    expect(await session.read.parquet(join(directory, "none")).schema()).toEqual(await frame.schema());
  });

  it("leaves nothing if a task fails", async () => {
    const target = join(directory, "failed");
    const failing = frame.withColumn("x", (c) => expr`if(${c.id} = 3, error('no'), 1)`);
    expect((await errorOf(failing.write.parquet(target))).code).toBe("SQL_EXECUTION");
    expect(existsSync(target)).toBe(false);
  });

  // DuckDB's background writer deadlocks only in some of these queries, so the test repeats them.
  it("ends if a query fails after it has written rows", async () => {
    const failing = session.sql("select if(range = 20000, error('no'), range) as id from range(30000)");
    for (let round = 0; round < 40; round++)
      expect((await errorOf(failing.write.json(join(directory, "half-written")))).code).toBe("SQL_EXECUTION");
  });
});

it("skips the directories that a filter excludes, and sees new files", async () => {
  file("years/year=2025/data.csv", "1\n");
  file("years/year=2026/data.csv", "damaged\n");
  const frame = session.read.csv(join(directory, "years"), {
    header: false,
    schema: { n: "integer", year: "integer" },
  });
  const old = frame.where((c) => c.year.lt(2026));
  expect(await old.collect()).toEqual([{ n: 1, year: 2025 }]);
  expect(await old.explain()).toContain("files: 1 of 2");
  file("years/year=2024/data.csv", "2\n");
  expect(await old.count()).toBe(2);
  expect(await frame.where((c) => c.year.eq(0)).count()).toBe(0);
});

describe("bad files", () => {
  const schema = { a: "integer not null", b: "integer" } as const;

  it.each<[name: string, contents: string, read: (path: string) => DataFrame<object>]>([
    ["value.csv", "a,b\n1,2\n3,x\n", (path) => session.read.csv(path, { schema })],
    ["short.csv", "a,b\n1,2\n3\n", (path) => session.read.csv(path, { schema })],
    ["null.csv", "a,b\n,2\n", (path) => session.read.csv(path, { schema })],
    ["quote.csv", 'a,b\n1,"2\n', (path) => session.read.csv(path, { schema })],
    ["syntax.json", '{"a": 1}\n{"a": \n', (path) => session.read.json(path)],
    ["value.json", '{"a": "x"}\n', (path) => session.read.json(path, { schema })],
    ["text.parquet", "this is not a Parquet file", (path) => session.read.parquet(path)],
    ["footer.parquet", "PAR1\x7f\x7f\x7f\x7f\x04\0\0\0PAR1", (path) => session.read.parquet(path)],
  ])("%s is FILE_DAMAGED, with the user's path and line", async (name, contents, read) => {
    const path = file(`bad/${name}`, contents);
    const error = await errorOf(read(path).collect());
    expect(error).toMatchObject({ code: "FILE_DAMAGED", message: expect.stringContaining(path) });
    expect(error.message).toContain("files.test.ts:");
    expect(error.message.replaceAll(path, "")).not.toMatch(/\/\d+\.(csv|json|parquet|data)/);
  });

  it("reports damaged Parquet pages, and a file that lacks a column", async () => {
    const [first, second] = [file("pages/1.parquet", ""), file("pages/2.parquet", "")];
    await duckDb.run(
      `COPY (SELECT md5(range::VARCHAR) AS a FROM range(500)) TO '${first}'; COPY (SELECT 1 AS b) TO '${second}'`,
    );
    expect(await errorOf(session.read.parquet([first, second]).collect())).toMatchObject({
      code: "FILE_DAMAGED",
      message: expect.stringContaining(second),
    });
    writeFileSync(first, readFileSync(first).fill(0xff, 4, 200));
    expect(await errorOf(session.read.parquet(first).collect())).toMatchObject({
      code: "FILE_DAMAGED",
      message: expect.stringContaining(first),
    });
  });

  it("reports a missing file only when an action runs", async () => {
    const frame = session.read.parquet(join(directory, "missing"));
    expect((await errorOf(frame.count())).code).toBe("FILE_NOT_FOUND");
  });
});

it("writes the same partition directories as an RDD", async () => {
  const [fromSql, fromRdd] = [join(directory, "keys-of-sql"), join(directory, "keys-of-rdd")];
  const rows = [
    { id: 1, name: null },
    { id: 2, name: "Inc." },
  ];
  await session.createDataFrame(rows).write.parquet(fromSql, { partitionBy: ["name"] });
  await vc.parallelize(rows).saveAsParquetFile(fromRdd, { partitionBy: ["name"] });
  expect(readdirSync(fromSql).sort()).toEqual(readdirSync(fromRdd).sort());
  expect(readdirSync(fromSql)).toContain("name=__HIVE_DEFAULT_PARTITION__");
});

it("finds the partition values of files that have a column named file_index", async () => {
  const path = join(directory, "file-index");
  await duckDb.run(
    `COPY (SELECT 9 - i AS file_index, 'k' || i AS k FROM range(3) t(i)) TO '${path}' (FORMAT parquet, PARTITION_BY k)`,
  );
  expect(await session.read.parquet(path).orderBy("k").collect()).toEqual(
    [0, 1, 2].map((i) => ({ file_index: 9 - i, k: `k${i}` })),
  );
});
