/** The values that a script hands over and gets back: broadcasts, hidden files, and the built-ins of the newest Node. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { expect, it } from "vitest";
import { stringIndexer } from "volley/ml";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { MASTERS, onEveryMaster } from "../../kit/masters.ts";

const from = (type: string, text: string) => Temporal[type].from(text);

/** In ascending order, which is not that of their text. */
const ASCENDING = {
  Instant: ["2026-01-01T00:00:00Z", "2026-01-01T00:00:00.000000001Z"],
  ZonedDateTime: ["2026-01-01T08:00:00+09:00[Asia/Tokyo]", "2026-01-01T00:00:00+00:00[UTC]"],
  PlainDate: ["2026-01-31", "+012026-01-01"],
  PlainDateTime: ["2026-01-31T10:00:00", "+012026-01-01T00:00:00"],
  PlainTime: ["09:00:00", "09:00:00.5"],
  PlainYearMonth: ["2026-01", "+012026-01"],
  PlainMonthDay: ["02-29", "12-01"],
  Duration: ["PT90M", "PT2H", "P1M"],
};

onEveryMaster(
  "a script's values",
  (context) => {
    it("a broadcast's value on the driver is a copy, with the driver's classes", () => {
      class Point {
        at = [1];
      }
      class Counter {
        #count = 0;
        next() {
          return ++this.#count;
        }
      }
      const given = {
        point: new Point(),
        counter: new Counter(),
        weights: Float64Array.of(1),
        double: (x: number) => 2 * x,
      };
      const shared = context().broadcast(given);
      given.point.at[0] = 2;
      given.weights[0] = 2;
      given.counter.next();
      const { point, counter, weights, double } = shared.value;
      expect([point.at, counter.next(), weights[0], double(2)]).toEqual([[1], 1, 1, 4]);
      expect(point).toBeInstanceOf(Point);
      expect(shared.value).toBe(shared.value);
    });

    it("a broadcast's instances with private fields belong to the driver's classes, and can be sent again", async () => {
      class Money {
        #cents: number;
        constructor(cents: number) {
          this.#cents = cents;
        }
        plus(other: unknown) {
          return new Money(this.#cents + (other instanceof Money ? other.#cents : 0));
        }
        text() {
          return String(this.#cents);
        }
      }
      class Price extends Money {
        #currency = "EUR";
        override text() {
          return `${super.text()} ${this.#currency}`;
        }
      }
      const { money, price } = context().broadcast({ money: new Money(1), price: new Price(2) }).value;
      const sum = money.plus(price);
      expect([money, price, sum].map((one) => [one instanceof Money, one instanceof Price])).toEqual([
        [true, false],
        [true, true],
        [true, false],
      ]);
      const strings = () => [price.text(), money.plus(price).text()];
      expect(strings()).toEqual(["2 EUR", "3"]);
      expect(await context().range(0, 1).map(strings).first()).toEqual(["2 EUR", "3"]);
    });

    it("changing a model's labels does not change the model", async () => {
      const rows = context().parallelize([{ name: "b" }, { name: "b" }, { name: "a" }]);
      const model = await stringIndexer({ inputCol: "name", outputCol: "index" }).fit(rows);
      model.labels.sort();
      expect((await model.transform(rows).collect()).map(({ index }) => index)).toEqual([0, 0, 1]);
    });

    it("every reader takes includeHidden, which still skips metadata", async () => {
      const root = join(temporaryDirectory(), "hidden");
      const hidden = [".c.json", "_b.json", "_lib/d.json"];
      for (const name of [...hidden, "a.json", "_temporary/0/e.json", "_change_data/f.json"]) {
        mkdirSync(dirname(join(root, "in", name)), { recursive: true });
        writeFileSync(join(root, "in", name), '{"n":1}\n');
      }
      const vc = context();
      const { read } = await SqlSession.create(vc);
      const names = async (pattern: string, includeHidden = false) =>
        (await vc.wholeTextFiles(`${root}/${pattern}`, { includeHidden }).keys().collect()).map((path) =>
          relative(`${root}/in`, path),
        );
      expect(await names("**/*.json", true)).toEqual([...hidden, "a.json"]);
      expect(await names("**/*.json")).toEqual(["a.json"]);
      expect(await names("**/_*.json")).toEqual(["_b.json"]);
      expect(await names("**/_lib/*")).toEqual(["_lib/d.json"]);
      const all = `${root}/**/*.json`;
      const options = { includeHidden: true };
      const readers = [
        vc.textFile(all, options),
        vc.binaryFiles(all, options),
        vc.binaryRecords(all, 8, options),
        vc.jsonFile(all, options),
        read.json(all, options),
        read.json(all, { ...options, schema: z.object({ n: z.number() }) }),
        read.text(all, options),
      ];
      for (const reader of readers) expect(await reader.count()).toBe(4);
    });

    it("Temporal values are rows and keys, and sort by their own compare", async () => {
      for (const [type, strings] of Object.entries(ASCENDING)) {
        const pairs = [...strings, ...strings].reverse().map((text): [object, number] => [from(type, text), 1]);
        const counts = context()
          .parallelize(pairs, 3)
          .cache()
          .reduceByKey((a, b) => a + b);
        const sorted = await counts.sortByKey().collect();
        expect(sorted.map(([key, count]) => [String(key), count])).toEqual(strings.map((text) => [text, 2]));
        expect(
          await counts
            .map(([key]) => [{ key }, 1])
            .distinct()
            .count(),
        ).toBe(strings.length);
      }
    });

    it("an Instant is a timestamp and a PlainDate is a date", async () => {
      const vc = context();
      const at = "2026-01-31T10:00:00.123Z";
      const rows = [{ day: from("PlainDate", "2026-01-31"), at: from("Instant", at) }];
      const dates = [{ day: new Date("2026-01-31"), at: new Date(at) }];
      const directory = temporaryDirectory();
      const path = (name: string) => join(directory, name);
      await vc.parallelize(rows, 1).saveAsParquetFile(path("parquet"));
      expect(await vc.parquetFile(path("parquet")).collect()).toEqual(dates);
      await vc.parallelize(rows, 1).saveAsDeltaTable(path("delta"), { partitionBy: "day" });
      expect(await vc.deltaTable(path("delta")).collect()).toEqual(dates);
      await vc.parallelize(rows, 1).saveAsCsvFile(path("one.csv"), { singleFile: true });
      expect(readFileSync(path("one.csv"), "utf8")).toContain(`2026-01-31,${at}`);
      const schema = z.object({ day: z.date(), at: z.date() });
      await vc.parallelize(rows, 1).saveAsJsonFile(path("json"), { schema });
      expect(await vc.jsonFile(path("json"), { schema }).collect()).toEqual(dates);
      const session = await SqlSession.create(vc);
      for (const frame of [session.createDataFrame(rows), session.read.parquet(path("parquet"))]) {
        expect(await frame.collect()).toEqual(dates);
        expect(await session.sql`SELECT typeof(day) AS type FROM ${frame}`.collect()).toEqual([{ type: "DATE" }]);
      }
      const durations = vc.parallelize([{ took: from("Duration", "PT1H") }]);
      await expect(durations.saveAsParquetFile(path("durations"))).rejects.toThrow("total(unit)");
    });

    it("the map of collectAsMap finds array keys in getOrInsert", async () => {
      const map = await context()
        .parallelize<[number[], string]>([[[1, 2], "old"]])
        .collectAsMap();
      const call = (name: string, ...args: unknown[]) => Reflect.get(map, name).call(map, ...args);
      expect(call("getOrInsert", [1, 2], "new")).toBe("old");
      expect(call("getOrInsertComputed", [3], () => "new")).toBe("new");
      expect([map.size, map.get([3])]).toEqual([2, "new"]);
    });
  },
  [MASTERS[0]],
);
