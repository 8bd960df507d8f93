/** `toArrow` and `fromArrow`, checked against apache-arrow's own readers and builders. */

import { createRequire } from "node:module";
import * as arrow from "apache-arrow";
import { type DataType, Field, Schema, Table, tableFromIPC, tableToIPC } from "apache-arrow";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { onEveryMaster } from "../../kit/masters.ts";

const field = (name: string, type: DataType, nullable = true) => new Field(name, type, nullable);
const schemaOf = (type: DataType, nullable = true) => new Schema([field("x", type, nullable)]);
const typesOf = (table: Table) => table.schema.fields.map(({ name, type }) => `${name}: ${type}`);
/** The file format is the strictest: it needs one schema, and dictionaries that only grow. */
const throughFile = (table: Table) => tableFromIPC(tableToIPC(table, "file"));
const column = (table: Table, name: string) => [...(table.getChild(name) as arrow.Vector)];
const asJson = (value: unknown) => JSON.parse(JSON.stringify(value));

const listOf = (type: DataType) => new arrow.List(field("item", type));
const point = new arrow.Struct([field("a", new arrow.Int32(), false)]);
const entry = new arrow.Struct([field("key", new arrow.Utf8(), false), field("value", new arrow.Int32())]);

/** A type, values that it holds exactly, and values that it does not. */
const TYPES: [DataType, unknown[], unknown[]][] = [
  [new arrow.Null(), [], [0]],
  [new arrow.Bool(), [true, false], [1]],
  [new arrow.Int8(), [-128, 127], [128, 2.5, "1", Number.NaN]],
  [new arrow.Uint32(), [0, 2 ** 32 - 1], [-1, 2 ** 32, 2n ** 64n]],
  [new arrow.Int64(), [-(2n ** 63n), 2n ** 63n - 1n], [2n ** 63n, 0.5]],
  [new arrow.Uint64(), [2n ** 64n - 1n], [-1n]],
  [new arrow.Float16(), [0.5, -2048], [2049]],
  [new arrow.Float32(), [Math.fround(0.1), Number.NaN], [0.1, 1e300]],
  [new arrow.Float64(), [0.1, -0, Number.POSITIVE_INFINITY], [2n ** 53n + 1n, "1", true]],
  [new arrow.Decimal(2, 22), ["-0.05", "12345678901234567890.12"], ["0.001", 1e20, "", "."]],
  [new arrow.Utf8(), ["", "\ufeffa", "東京😀"], ["\ud800", 1]],
  [new arrow.LargeUtf8(), ["", "é"], [1]],
  [new arrow.Utf8View(), ["short", "more than twelve bytes"], [1]],
  [new arrow.Binary(), [new Uint8Array(0), Uint8Array.of(0, 255)], ["ab", [1]]],
  [new arrow.FixedSizeBinary(2), [Uint8Array.of(1, 2)], [Uint8Array.of(1)]],
  [new arrow.DateDay(), [new Date("1969-12-30")], [new Date(1), 0]],
  [new arrow.TimestampSecond(), [new Date(-1000)], [new Date(1500), new Date(Number.NaN)]],
  [new arrow.TimestampNanosecond(), [new Date("2026-03-04T05:06:07.891Z")], [new Date("2300-01-01")]],
  [new arrow.TimeMillisecond(), [86_399_999], [0.5]],
  [new arrow.DurationMicrosecond(), [-5n], [0.5]],
  [listOf(listOf(new arrow.Int32())), [[], [[1, null], null, []], [[2]]], ["ab", [[0.5]]]],
  [new arrow.LargeList(field("item", new arrow.Utf8())), [["a", "b"], []], [{}]],
  [new arrow.FixedSizeList(2, field("item", point, false)), [[{ a: 1 }, { a: 2 }]], [[{ a: 1 }], [{ a: 1 }, null]]],
  [point, [{ a: 1 }], [{}, { a: 1, b: 2 }, 1]],
  [new arrow.Map_(field("entries", entry, false) as never), [new Map(), new Map([["k", 1]])], [new Map([[1, 1]])]],
  [new arrow.Dictionary(new arrow.Utf8(), new arrow.Int8()), ["a", "b", "a", "c"], [1]],
];

onEveryMaster("Arrow tables", (context) => {
  it("have one Float64 column for numbers that are integers in only some partitions", async () => {
    const table = await context()
      .parallelize([1, 2, 2.5, 3], 2)
      .map((price) => ({ price }))
      .toArrow();
    expect(table).toBeInstanceOf(Table);
    expect(typesOf(table)).toEqual(["price: Float64"]);
    expect(column(throughFile(table), "price")).toEqual([1, 2, 2.5, 3]);
  });

  it("become plain rows, split by row count whatever the record batches", async () => {
    const rows = Array.from({ length: 40 }, (_, id) => ({ id, ok: id % 3 === 0, tags: [id, -id - 1], at: { id } }));
    const source = arrow.tableFromJSON(rows);
    const table = source.slice(3, 14).concat(source.slice(14, 35));
    expect(await context().fromArrow(table, 2).glom().collect()).toStrictEqual([rows.slice(3, 19), rows.slice(19, 35)]);
  });
});

onEveryMaster(
  "Arrow conversion",
  (context) => {
    const toArrow = (rows: unknown[], schema?: Schema, slices = 3) =>
      context()
        .parallelize(rows as {}[], slices)
        .toArrow({ schema });
    const fromArrow = (table: Table) => context().fromArrow(table, 2).collect();

    it("infers each type, and fills missing fields with null", async () => {
      const full = {
        ...{ id: 5n, name: "a", ok: true, at: new Date(7), raw: Uint8Array.of(1) },
        ...{ tags: ["x"], place: { lat: 1 }, counts: new Map([["k", 1]]), none: null },
      };
      const table = await toArrow([{ id: undefined }, {}, full], undefined, 5);
      expect(typesOf(table)).toEqual([
        ...["id: Int64", "name: Utf8", "ok: Bool", "at: Timestamp<MICROSECOND, UTC>", "raw: Binary"],
        ...["tags: List<Utf8>", "place: Struct<{lat:Float64}>", "counts: Map<{key:Utf8, value:Float64}>", "none: Null"],
      ]);
      const nulls = Object.fromEntries(Object.keys(full).map((name) => [name, null]));
      expect(await fromArrow(throughFile(table))).toStrictEqual([nulls, nulls, full]);
    });

    it.each<[unknown[], string[], unknown[]]>([
      [[1, null], ["value: Float64"], [{ value: 1 }, { value: null }]],
      [[["a", [1, "b"]]], ["0: Utf8", "1: Struct<{0:Float64, 1:Utf8}>"], [{ 0: "a", 1: { 0: 1, 1: "b" } }]],
      [[[1], [2, 3], []], ["value: List<Float64>"], [{ value: [1] }, { value: [2, 3] }, { value: [] }]],
      [[[[1, 2]]], ["0: List<Float64>"], [{ 0: [1, 2] }]],
      [[new Set([1]), Float32Array.of(0.5)], ["value: List<Float64>"], [{ value: [1] }, { value: [0.5] }]],
      [[{}, {}], [], [{}, {}]],
      [[{ constructor: 1 }, {}], ["constructor: Float64"], [{ constructor: 1 }, { constructor: null }]],
      [[JSON.parse('{"__proto__":1}')], ["__proto__: Float64"], [JSON.parse('{"__proto__":1}')]],
    ])("lays out the rows %j", async (rows, types, expected) => {
      const table = await toArrow(rows);
      expect(typesOf(table)).toEqual(types);
      expect(JSON.stringify(await fromArrow(table))).toBe(JSON.stringify(expected));
    });

    it("keeps random nested rows, whatever the partitioning", async () => {
      const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { freq: 3 });
      const item = fc.record({ n: maybe(fc.integer()), texts: maybe(fc.array(maybe(fc.string()), { maxLength: 2 })) });
      const row = fc.record({ ok: maybe(fc.boolean()), items: maybe(fc.array(maybe(item), { maxLength: 3 })) });
      const property = fc.property(fc.array(row, { minLength: 1 }), fc.nat(4), async (rows, slices) => {
        const table = throughFile(await toArrow(asJson(rows), undefined, slices + 1));
        expect(asJson(table.toArray())).toEqual(asJson(rows));
        expect(await fromArrow(table)).toEqual(asJson(rows));
      });
      await fc.assert(property, { seed: 2026, numRuns: 60 });
    });

    it("handles empty RDDs and partitions of several batches", async () => {
      const empty = await context().emptyRDD().toArrow();
      expect([empty.numRows, empty.numCols, await fromArrow(empty)]).toEqual([0, 0, []]);
      const schema = new Schema(
        TYPES.map(([type], i) => field(`c${i}`, type)),
        new Map([["source", "test"]]),
      );
      const typed = throughFile(await toArrow([], schema));
      expect([typed.numRows, typesOf(typed)]).toEqual([0, typesOf(new Table(schema))]);
      expect(typed.schema.metadata.get("source")).toBe("test");
      const large = await context().range(0, 70_000, 1, 1).toArrow();
      expect(column(large, "value")).toEqual(Array.from({ length: 70_000 }, (_, i) => i));
    });

    describe.each(TYPES.map(([type, ...values]) => [String(type), type, ...values] as const))(
      "%s",
      (_, type, fit, misfits) => {
        it("keeps values that fit", async () => {
          const rows = [null, ...fit, null, ...fit].map((x) => ({ x }));
          const table = throughFile(await toArrow(rows, schemaOf(type)));
          expect(typesOf(table)).toEqual([`x: ${type}`]);
          expect(await fromArrow(table)).toStrictEqual(rows);
          expect(await fromArrow(table.slice(1))).toStrictEqual(rows.slice(1));
        });

        it("rejects values that do not", async () => {
          for (const x of misfits) {
            await expect(toArrow([{ x }], schemaOf(type), 1)).rejects.toMatchObject({
              code: "INVALID_DATA",
              message: expect.stringContaining('field "x'),
            });
          }
        });
      },
    );

    it("stores decimals and timestamps as Arrow defines them", async () => {
      const decimals = await toArrow([-1.5, "2e1", 3n], schemaOf(new arrow.Decimal(2, 5)));
      expect(column(decimals, "x").map(String)).toEqual(["-150", "2000", "300"]);
      const type = new arrow.TimestampMicrosecond();
      expect((await toArrow([new Date(-3)], schemaOf(type))).getChild("x")?.data[0]?.values[0]).toBe(-3000n);
      const x = arrow.makeVector(arrow.makeData({ type, data: BigInt64Array.of(-1n, 1999n) }));
      expect(await fromArrow(new Table({ x }))).toEqual([{ x: new Date(-1) }, { x: new Date(1) }]);
    });

    it.each<[RegExp, unknown[], Schema?]>([
      [/field "a\[\]\.b" has the value "2", but also 1/, [{ a: [{ b: 1 }] }, { a: [{ b: "2" }] }]],
      [/field "a" .* no type for RegExp/, [{ a: /x/ }]],
      [/the row is null/, [{ a: 1, b: 2 }, null]],
      [/field "x" has the value 2.5, which does not fit Int32/, [2.5], schemaOf(new arrow.Int32())],
      [/field "x" has the value undefined, but is not nullable/, [{}], schemaOf(new arrow.Int32(), false)],
      [/field "y" has the value 2, but is not in the schema/, [{ x: 1, y: 2 }], schemaOf(new arrow.Int32())],
      [
        /at most 128 distinct values/,
        Array.from({ length: 129 }, (_, i) => `v${i}`),
        schemaOf(new arrow.Dictionary(new arrow.Utf8(), new arrow.Int8())),
      ],
    ])("reports %s at the line of the action", async (message, rows, schema) => {
      await expect(toArrow(rows, schema)).rejects.toMatchObject({
        code: "INVALID_DATA",
        message: expect.stringMatching(message),
        details: { place: { file: expect.stringContaining("arrow.test.ts") } },
      });
    });

    it("builds the table with the build of apache-arrow that the schema is from", async () => {
      const required = createRequire(import.meta.url)("apache-arrow") as typeof arrow;
      const table = await toArrow([1, 2], new required.Schema([new required.Field("x", new required.Int32())]));
      expect(column(tableFromIPC(required.tableToIPC(table)), "x")).toEqual([1, 2]);
      expect(await fromArrow(table)).toEqual([{ x: 1 }, { x: 2 }]);
    });

    it("reads captured variables when toArrow is called", async () => {
      let factor = 2;
      const table = context()
        .range(3)
        .map((n) => n * factor)
        .toArrow();
      factor = 10;
      expect(column(await table, "value")).toEqual([0, 2, 4]);
    });

    it("rejects invalid arguments, and can be cancelled", async () => {
      const invalid = { code: "INVALID_ARGUMENT" };
      const interval = schemaOf(new arrow.IntervalYearMonth());
      await expect(toArrow([1], { x: "int" } as never)).rejects.toMatchObject(invalid);
      await expect(toArrow([1], interval)).rejects.toMatchObject(invalid);
      for (const table of [[{ x: 1 }], undefined, new Table(interval, [new arrow.RecordBatch(interval, undefined)])])
        expect(() => context().fromArrow(table as Table)).toThrow(expect.objectContaining(invalid));
      const cancelled = context().range(9).toArrow({ signal: AbortSignal.abort() });
      await expect(cancelled).rejects.toMatchObject({ code: "CANCELLED" });
    });
  },
  ["local[2]"],
);
