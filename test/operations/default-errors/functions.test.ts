/** Users' functions whose answer would be wrong fail with default options, and the remedy in the message cures them. */

import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { StorageLevel } from "volley";
import { sharedContext } from "volley/testing";
import { CallCounter, temporaryDirectory } from "../../kit/marker-files.ts";
import { expectRefusal } from "../../kit/warnings.ts";

const shared = sharedContext({ beforeAll, afterAll }, { master: "local[2]", warnings: {}, logLevel: "silent" });

describe("flatMap", () => {
  it.each(["to be", "a", ""])("refuses the string %j", async (line) => {
    const lines = shared.vc.parallelize([line]);
    const flattened = lines.flatMap((text): Iterable<string> => text.trim());
    await expectRefusal("STRING_FLATTENED", flattened.collect(), "[text]", "[...text]");
    expect(await lines.flatMap((text) => [text]).collect()).toEqual([line]);
    expect(await lines.flatMap((text) => [...text]).collect()).toEqual([...line]);
  });
});

describe("captured state", () => {
  it("stops after two rows at a list that is filled", async () => {
    const calls = new CallCounter();
    const bad: number[] = [];
    const rows = shared.vc.range(0, 1000, 1, 1);
    const job = rows.foreach((id) => {
      calls.add();
      bad.push(id);
    });
    await expectRefusal("CAPTURE_MODIFIED", job, "`bad`", "functions.test.ts:", "return the value", "accumulator");
    expect(calls.value).toBe(2);
    expect(await rows.filter((id) => id < 2).collect()).toEqual([0, 1]);
  });

  it("sees a change that the last task makes to a large table, and gives the next action a fresh one", async () => {
    const accounts = new Map(Array.from({ length: 20_000 }, (_, id) => [id, { isFlagged: false }]));
    const payments = shared.vc.range(0, 80, 1, 16);
    const flagging = payments.foreach((id) => {
      if (id === 79) accounts.get(id)!.isFlagged = true;
    });
    await expectRefusal("CAPTURE_MODIFIED", flagging, "`accounts` at `.get(key).isFlagged`");
    expect(await payments.filter((id) => accounts.get(id)!.isFlagged).count()).toBe(0);
  });

  it("shows the path that has changed, and only the remedies for that kind of value", async () => {
    const { vc } = shared;
    const rows = vc.range(0, 4, 1, 2);
    const state = { known: new Map<number, number>(), list: [0], days: [{ close: 1, isAbove: true }] };
    const messageOf = (f: (n: number) => unknown) =>
      rows
        .map(f)
        .count()
        .then(String, ({ message }) => message);
    const ofMap = await messageOf((n) => state.known.set(n, n));
    expect(ofMap).toMatch(/`state` at `.known`.*vc.setup\(\(\) => new Map\(\)\)/s);
    expect(ofMap).not.toMatch(/scratch|mapPartitions/i);
    const ofList = await messageOf((n) => state.list.push(n));
    expect(ofList).toMatch(/`state` at `.list`.*toSorted\(\).*vc.resource\(\(\) => \[0, 1\]\), and memo.get\(\)/s);
    expect(ofList).not.toContain("new Map");

    const daysAbove = ({ days }: typeof state, level: number) => {
      for (const day of days) day.isAbove = day.close > level;
      return days.filter((day) => day.isAbove).length;
    };
    expect(await messageOf((n) => daysAbove(state, n))).toMatch(
      /`state` at `.days\[i\].isAbove`.*Scratch data.*vc.resource/s,
    );
    const scratch = vc.resource(() => structuredClone(state));
    expect(await rows.map((n) => daysAbove(scratch.get(), n)).collect()).toEqual([1, 0, 0, 0]);
  });

  it("runs the remedies for memos, lazy tables, scratch variables and counters of a partition", async () => {
    const { vc } = shared;
    const rows = vc.range(0, 4, 1, 2);
    let table: number[] | undefined;
    const squares = () => (table ??= [0, 1, 4, 9]);
    await expectRefusal(
      "CAPTURE_MODIFIED",
      rows.map((n) => squares()[n]).collect(),
      "call its function once",
      "mapPartitions",
    );
    squares();
    expect(await rows.map((n) => squares()[n]).collect()).toEqual([0, 1, 4, 9]);
    const map = await vc.setup(() => new Map<number, number>());
    expect(await rows.map((n) => map.set(n, n * n).get(n)).collect()).toEqual([0, 1, 4, 9]);
    const memo = vc.resource(() => [0, 1]);
    expect(await rows.map((n) => (memo.get()[n] ??= n * n)).collect()).toEqual([0, 1, 4, 9]);
    const order = [3, 1, 2, 0];
    expect(await rows.map((n) => order.toSorted()[n]).collect()).toEqual([0, 1, 2, 3]);
    expect(await rows.mapPartitions((part) => Array.from(part, (_, at) => at)).collect()).toEqual([0, 1, 0, 1]);
  });

  it("allows a buffer that is flushed, and a count of calls in flight", async () => {
    const rows = shared.vc.range(0, 100, 1, 2);
    const total = shared.vc.longAccumulator();
    const buffer: number[] = [];
    await rows.foreachPartition((part) => {
      for (const row of part) buffer.push(row);
      total.add(buffer.splice(0).length);
    });
    let inFlight = 0;
    await rows.foreachAsync(async () => {
      inFlight++;
      await new Promise(setImmediate);
      total.add(inFlight-- > 0 ? 1 : 0);
    });
    expect(total.value).toBe(200);
  });

  it("sees process.exitCode, a private static field, globalThis and shared memory", async () => {
    class Ids {
      static #last = 0;
      static next() {
        return ++this.#last;
      }
    }
    const cells = new Int32Array(new SharedArrayBuffer(4));
    const rows = shared.vc.range(0, 4, 1, 2);
    await expectRefusal(
      "CAPTURE_MODIFIED",
      rows.foreach(() => Object.assign(process, { exitCode: 1 })),
      "process.exitCode = 1",
    );
    await expectRefusal("CAPTURE_MODIFIED", rows.map(() => Ids.next()).collect(), "`Ids`");
    await expectRefusal(
      "CAPTURE_MODIFIED",
      rows.foreach(() => Atomics.add(cells, 0, 1)),
      "`cells`",
    );
    for (let action = 0; action < 3; action++) {
      // @ts-expect-error: the property is not declared
      const counting = rows.foreach(() => (globalThis.seenRows = (globalThis.seenRows ?? 0) + 1));
      await expectRefusal("CAPTURE_MODIFIED", counting, "`globalThis.seenRows`");
    }
    // @ts-expect-error: the property is not declared
    const formatted = rows.map((n): string => (globalThis.numberFormat ??= new Intl.NumberFormat("en")).format(n));
    expect(await formatted.collect()).toEqual(["0", "1", "2", "3"]);
  });

  it("refuses a change to a broadcast or to the data of vc.setup, each time", async () => {
    const rows = shared.vc.range(0, 1);
    const list = shared.vc.broadcast([2, 1]);
    const table = await shared.vc.setup(() => ({ list: [2, 1] }));
    for (let action = 0; action < 3; action++) {
      await expectRefusal("SHARED_DATA_MODIFIED", rows.map(() => list.value.sort()).collect(), "Copy the value");
      await expectRefusal("SHARED_DATA_MODIFIED", rows.map(() => table.list.sort()).collect(), "Copy the data");
    }
    expect(await rows.map(() => [[...list.value].sort(), table.list]).collect()).toEqual([
      [
        [1, 2],
        [2, 1],
      ],
    ]);
  });

  it("refuses to read an accumulator in a task, even if the function catches that", async () => {
    const next = shared.vc.longAccumulator();
    const rows = shared.vc.range(0, 3);
    await expectRefusal("ACCUMULATOR_READ", rows.map(() => next.value).collect(), "zipWithIndex()");
    await expectRefusal("ACCUMULATOR_READ", rows.mapAsync(async () => next.sum, { onError: () => 0 }).collect());
    expect(await rows.zipWithIndex().values().collect()).toEqual([0, 1, 2]);
  });

  it("refuses a built-in method that only the driver has changed", async () => {
    const { toFixed } = Number.prototype;
    onTestFinished(() => void Object.assign(Number.prototype, { toFixed }));
    const rows = shared.vc.range(0, 1);
    Object.assign(Number.prototype, { toFixed: () => "patched" });
    await expectRefusal("DRIVER_ONLY_CHANGE", rows.map((n) => n.toFixed(1)).collect(), "vc.setup");
  });
});

describe("a foreach that edits its rows", () => {
  const products = Array.from({ length: 3000 }, (_, id) => ({ id, tags: { price: id === 2500 ? null : 3 } }));
  const repair = (product: (typeof products)[number]) => void (product.tags.price ??= 0);
  const rows = () => shared.vc.parallelize(products, 2);
  const byId = () => rows().keyBy(({ id }) => id % 7);

  it.each([
    ["foreach", () => rows().foreach(repair)],
    ["foreachAsync", () => rows().foreachAsync(async (row) => repair(row), { onError: () => {} })],
    ["foreachPartition", () => rows().foreachPartition((part) => [...part].map(repair))],
    ["foreachPartitionAsync", () => rows().foreachPartitionAsync(async (part) => void [...part].map(repair))],
    [
      "sortBy",
      () =>
        rows()
          .sortBy(({ id }) => -id)
          .foreach(repair),
    ],
    [
      "zipWithIndex",
      () =>
        rows()
          .zipWithIndex()
          .foreach(([row]) => repair(row)),
    ],
    [
      "groupByKey",
      () =>
        byId()
          .groupByKey()
          .foreach(([, group]) => group.map(repair)),
    ],
    [
      "join",
      () =>
        byId()
          .join(shared.vc.range(0, 7).keyBy((n) => n))
          .foreach(([, [row]]) => repair(row)),
    ],
    [
      "glom",
      () =>
        rows()
          .glom()
          .foreach((part) => part.map(repair)),
    ],
  ])("fails with %s", async (_, action) => {
    await expectRefusal("CAPTURE_MODIFIED", action(), "a row of `parallelize`", "rdd.map((row) => ({ ...row");
  });

  it("fails for any rows if the edit is all that the function does", async () => {
    const made = () => rows().map((row) => structuredClone(row));
    const remedy = "const edited = rdd.map(";
    await expectRefusal("CAPTURE_MODIFIED", made().foreach(repair), remedy, "functions.test.ts:");
    await expectRefusal(
      "CAPTURE_MODIFIED",
      made()
        .cache()
        .foreach((row) => Object.assign(row, { id: 0 })),
      remedy,
    );
    await expectRefusal(
      "CAPTURE_MODIFIED",
      byId().foreach((pair) => pair.pop()),
      remedy,
    );
  });

  it("does not take a method of the row's own class for that of an array", async () => {
    const sent = shared.vc.longAccumulator();
    class Order {
      status = "new";
      push(): void {
        sent.add(1);
      }
    }
    const orders = shared.vc.range(0, 2).map(() => new Order());
    await orders.foreach((order) => {
      order.status = "sent";
      order.push();
    });
    expect(sent.value).toBe(2);
    const editing = orders.foreach((order) => {
      order.status = "sent";
    });
    await expectRefusal("CAPTURE_MODIFIED", editing, "the edit is lost");
  });

  it("may edit what Volley or a function has made, in order to use it", async () => {
    const used = shared.vc.longAccumulator();
    await byId()
      .groupByKey()
      .foreach(([, group]) => used.add(group.reverse().length));
    await byId().foreach((pair) => {
      if (pair.pop() === undefined) throw new Error("a pair has a value");
    });
    await rows()
      .union(rows().map((row) => structuredClone(row)))
      .filter(({ id }) => id < 0)
      .foreach(repair);
    await rows()
      .map((row) => ({ ...row }))
      .foreach((row) => {
        repair(row);
        used.add(1);
      });
    const repaired = await rows()
      .map((row) => ({ ...row, tags: { price: row.tags.price ?? 0 } }))
      .collect();
    expect(repaired[2500]).toEqual({ id: 2500, tags: { price: 0 } });
  });
});

describe("a foreachAsync that ends by storing a result in its row", () => {
  type Ticket = { id: number; label?: string };
  const tickets = () => shared.vc.range(0, 4, 1, 2).map((id): Ticket => ({ id }));
  const classify = async ({ id }: Ticket) => `L${id}`;
  const label = async (ticket: Ticket) => {
    ticket.label = await classify(ticket);
  };

  it("fails the later actions over those rows, except their count", async () => {
    const rows = tickets().cache();
    await rows.foreachAsync(label);
    expect(await rows.count()).toBe(4);
    await expectRefusal("CAPTURE_MODIFIED", rows.collect(), "mapAsync", "functions.test.ts:");
    await expectRefusal("CAPTURE_MODIFIED", rows.filter((row) => row.label !== undefined).count(), "mapAsync");
    await expectRefusal("CAPTURE_MODIFIED", rows.saveAsJsonFile(join(temporaryDirectory(), "out")), "mapAsync");
    const labeled = tickets().mapAsync(async (row) => ({ ...row, label: await classify(row) }));
    expect(await labeled.first()).toEqual({ id: 0, label: "L0" });
  });

  it("also fails those over the RDD that it has filtered, but not over the input of a map", async () => {
    const ids = shared.vc.range(0, 4, 1, 2);
    const rows = ids.map((id): Ticket => ({ id }));
    await rows.filter(({ id }) => id > 1).foreachAsync(label);
    await expectRefusal("CAPTURE_MODIFIED", rows.collect(), "mapAsync");
    expect(await ids.sum()).toBe(6);
  });
});

describe("merges", () => {
  const count = (n: number) => n + 1;
  const addSquare = (sum: number, x: number) => sum + x * x;

  it("refuses a function that cannot merge, but only if there is something to merge", async () => {
    const numbers = (partitions: number) => shared.vc.parallelize([1, 2, 3, 4], partitions);
    const pairs = (partitions: number) => numbers(partitions).keyBy(() => "all");
    await expectRefusal(
      "MERGE_DEPENDS_ON_PARTITIONS",
      numbers(2).fold(0, addSquare),
      "aggregate(zero, addRow, mergeResults)",
    );
    await expectRefusal(
      "MERGE_DEPENDS_ON_PARTITIONS",
      numbers(2).reduce(count),
      "aggregate(0, (n) => n + 1, (a, b) => a + b)",
    );
    await expectRefusal("MERGE_DEPENDS_ON_PARTITIONS", pairs(2).foldByKey(0, addSquare).collect(), "aggregateByKey");
    expect(await numbers(2).aggregate(0, addSquare, (a, b) => a + b)).toBe(30);
    expect(await numbers(1).fold(0, addSquare)).toBe(30);
    expect(await numbers(1).reduce(count)).toBe(4);
    expect(await pairs(1).foldByKey(0, addSquare).collect()).toEqual([["all", 30]]);
    expect(await pairs(1).reduceByKey(count).collect()).toEqual([["all", 4]]);
  });

  it("refuses a reducer that takes a partial result for one row", async () => {
    const ones = (partitions: number) => shared.vc.range(0, 24, 1, partitions).map(() => ({ n: 1, total: 5 }));
    type Total = { n: number; total: number };
    // The source does not show that this is a constant, so only a trial can tell.
    const addOne = (a: Total, b: Total) => ({ n: a.n + Math.sign(b.n), total: a.total + b.total });
    const pairs = ones(2).keyBy(() => "all");
    for (const action of [
      () => pairs.reduceByKey(addOne).collect(),
      () => pairs.reduceByKeyLocally(addOne),
      () => ones(2).reduce(addOne),
      () => ones(8).treeReduce(addOne),
    ])
      await expectRefusal("MERGE_DEPENDS_ON_PARTITIONS", action(), "f(a, f(b, c))", "summarizeByKey", "groupByKey");
    expect(await ones(1).reduce(addOne)).toEqual({ n: 24, total: 120 });
    // No key is in two partitions.
    const halves = shared.vc.range(0, 8, 1, 2).map((id): [number, Total] => [id >> 2, { n: 1, total: 5 }]);
    const totals = new Map([0, 1].map((key) => [key, { n: 4, total: 20 }]));
    expect(await halves.reduceByKey(addOne).collectAsMap()).toEqual(totals);
    expect(await halves.reduceByKeyLocally(addOne)).toEqual(totals);
  });

  it("gives the answer of a loop for a reducer that counts its calls in a field, or refuses to merge", async () => {
    type Total = { n: number; total: number; ids: string };
    const rows = Array.from({ length: 78 }, (_, id) => ({ n: 1, total: id / 7, ids: `${id}` }));
    const add = (a: Total, b: Total) => ({ n: a.n + 1, total: Math.round(a.total + b.total), ids: a.ids + b.ids });
    const addInPlace = (a: Total, b: Total) => {
      a.n++;
      a.ids += b.ids;
      return a;
    };
    const spread = (partitions: number) => shared.vc.parallelize(rows, partitions);
    const pairs = spread(4).keyBy(() => "all");
    for (const input of [pairs, pairs.partitionBy(4).cache()]) {
      for (const f of [addInPlace, addInPlace, add, (a: Total) => ({ ...a, n: a.n + 1 })])
        expect(await input.reduceByKey(f).collect()).toEqual([["all", structuredClone(rows).reduce(f)]]);
    }
    for (const action of [
      () => pairs.reduceByKeyLocally(add),
      () => spread(2).reduce(add),
      () => spread(16).treeReduce(add),
    ])
      await expectRefusal("MERGE_DEPENDS_ON_PARTITIONS", action(), "a.n + b.n", "summarizeByKey");
    expect(await spread(1).reduce(add)).toEqual(rows.reduce(add));
    const firstRows = spread(4).filter(({ total }) => total < 1);
    expect(await firstRows.reduce(add)).toMatchObject({ n: 7 });
  });

  it("refuses a zero that is small beside the total, or that a function turns into NaN", async () => {
    const large = shared.vc.parallelize([1e6, 2e6], 2);
    await expectRefusal(
      "MERGE_DEPENDS_ON_PARTITIONS",
      large.fold(1, (a, b) => a + b),
    );
    const addPrice = (sum: unknown, row: unknown) => (sum as number) + (row as { price: number }).price;
    await expectRefusal("MERGE_DEPENDS_ON_PARTITIONS", large.map((price): unknown => ({ price })).fold(0, addPrice));
  });

  it("allows a fold that rounds", async () => {
    type Mean = { mean: number; n: number };
    const merge = (a: Mean, b: Mean) => ({ mean: (a.mean * a.n + b.mean * b.n) / (a.n + b.n), n: a.n + b.n });
    const means = shared.vc.range(0, 999, 1, 8).map((x) => ({ mean: x / 7, n: 1 }));
    expect((await means.fold({ mean: 0, n: 0 }, merge)).mean).toBeCloseTo(499 / 7);
  });
});

describe("memoize", () => {
  it("refuses the results of another function before any call, and a revision adopts them or starts empty", async () => {
    const path = join(temporaryDirectory(), "memo");
    const calls = new CallCounter();
    const translate = (language: string, revision?: string) =>
      shared.vc
        .parallelize(["tea"])
        .mapAsync(async (text) => `${calls.add() ?? language}:${text}`, { memoize: { path, revision } })
        .collect();
    expect(await translate("de")).toEqual(["de:tea"]);
    const french = translate("fr");
    await expectRefusal("MEMO_OF_OTHER_FUNCTION", french, 'revision: "2"');
    const stored = /pass revision: "(\w+)"/.exec(String(await french.catch((error) => error.message)))?.[1];
    expect(await translate("fr", stored)).toEqual(["de:tea"]);
    expect(calls.value).toBe(1);
    expect(await translate("fr", "2")).toEqual(["fr:tea"]);
    expect(await translate("it", "2")).toEqual(["fr:tea"]);
    expect(await translate("de")).toEqual(["de:tea"]);
    expect(calls.value).toBe(2);
  });
});

describe("values that are used again", () => {
  it("a source may fill one object or one buffer again", async () => {
    function* source() {
      const row = { id: 0, bytes: Buffer.alloc(1) };
      for (row.id = 0; row.id < 3; row.id++)
        yield row.id === 1
          ? { id: 1, bytes: row.bytes.fill(1) }
          : Object.assign(row, { bytes: row.bytes.fill(row.id) });
    }
    const rows = shared.vc.fromAsyncIterable(source()).map(({ id, bytes }) => [id, bytes[0]]);
    expect(await rows.collect()).toEqual([
      [0, 0],
      [1, 1],
      [2, 2],
    ]);
  });

  it("each joined row has its own regular expression", async () => {
    const strings = shared.vc.parallelize(
      [
        [1, "x"],
        [1, "x"],
        [1, "x"],
      ] as [number, string][],
      1,
    );
    const bare = strings.join(shared.vc.parallelize([[1, /x/g]] as [number, RegExp][]));
    expect(await bare.filter(([, [text, pattern]]) => pattern.test(text)).count()).toBe(3);
    const rules = strings.join(shared.vc.parallelize([[1, { pattern: /x/g }]] as [number, { pattern: RegExp }][]));
    expect(await rules.filter(([, [text, rule]]) => rule.pattern.test(text)).count()).toBe(3);
  });

  it("a cached partition that is computed again has the environment of its first action", async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv("TEST_REGION", "north");
    const cached = shared.vc
      .range(0, 4, 1, 2)
      .map(() => process.env.TEST_REGION)
      .persist(StorageLevel.MEMORY_ONLY);
    expect(await cached.collectPartitions([0])).toEqual([["north", "north"]]);
    vi.stubEnv("TEST_REGION", "south");
    const both = cached.map((region) => `${region} ${process.env.TEST_REGION}`);
    expect(await both.collect()).toEqual(Array(4).fill("north south"));
  });

  it("refuses a checkpoint that has replaced the rows of a derived RDD", async () => {
    shared.vc.setCheckpointDir(temporaryDirectory());
    const settings = { factor: 1 };
    const build = () => shared.vc.range(0, 2).map((n) => n * settings.factor);
    const scaled = build();
    const derived = scaled
      .cache()
      .map((n) => n)
      .cache();
    await derived.collectPartitions([0]);
    await scaled.unpersist();
    settings.factor = 2;
    scaled.checkpoint();
    await scaled.count();
    await expectRefusal("STALE_VARIABLES", derived.collect(), "Checkpoint an RDD before its first action");
    const early = build();
    early.checkpoint();
    expect(await early.collect()).toEqual([0, 2]);
  });
});
