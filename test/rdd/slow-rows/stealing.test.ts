/** Idle slots of real executors share the rows of one gzip file, which is one partition. */

import { EventEmitter } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type RDD, TaskContext, VolleyContext } from "volley";
import { Graph } from "volley/graph";
import { kMeans } from "volley/ml";
import { rand, SqlSession, udf } from "volley/sql";
import { warningsOf } from "../../kit/warnings.ts";
import { block, callLog, newDirectory, upTo } from "./call-log.ts";

const IDS = upTo(150);
const SUM = IDS.reduce((a, b) => a + b);
type Slow = (id: number) => number;

describe.each(["local[3]", "local-cluster[1,3,2048]"])("%s", (master) => {
  let vc: VolleyContext;
  beforeAll(async () => {
    // A function with state must also stay serial for a user who has lowered its error.
    const warnings = { CAPTURE_MODIFIED: "ignore" } as const;
    vc = await VolleyContext.create({ master, logLevel: "silent", maxTaskAttempts: 2, warnings });
  });
  afterAll(() => vc.stop());

  function ids(): RDD<number> {
    const path = join(newDirectory(), "ids.gz");
    writeFileSync(path, gzipSync(IDS.join("\n")));
    return vc.textFile(path).map(Number);
  }

  async function saved(rows: RDD<number>): Promise<number[]> {
    const path = join(newDirectory(), "out");
    await rows.map((id) => ({ id })).saveAsCsvFile(path);
    const [name = ""] = readdirSync(path).filter((file) => file.startsWith("part-"));
    return readFileSync(join(path, name), "utf8").trim().split("\n").slice(1).map(Number);
  }

  async function query(slow: Slow): Promise<unknown[]> {
    const session = await SqlSession.create(vc);
    session.udf.register(
      "slow",
      udf((id) => slow(id), { args: ["integer"], returns: "integer" }),
    );
    const rows = await session.sql("SELECT slow(range::INTEGER) AS id FROM range(150)").collect();
    return rows.map((row) => row["id"]);
  }

  it.each<[string, (slow: Slow) => Promise<unknown>, unknown]>([
    ["collect", (slow) => ids().map(slow).collect(), IDS],
    [
      "a count",
      (slow) =>
        ids()
          .filter((id) => slow(id) % 2 === 0)
          .count(),
      75,
    ],
    [
      "a reduction",
      (slow) =>
        ids()
          .flatMap((id) => [slow(id), id])
          .reduce((a, b) => a + b),
      2 * SUM,
    ],
    ["foreach", (slow) => ids().foreach((id) => void slow(id)), undefined],
    ["a cache", (slow) => ids().map(slow).cache().collect(), IDS],
    [
      "a shuffle",
      (slow) =>
        ids()
          .keyBy(() => 0)
          .mapValues(slow)
          .groupByKey()
          .collect(),
      [[0, IDS]],
    ],
    ["a save", (slow) => saved(ids().map(slow)), IDS],
    [
      "a save after a shuffle",
      (slow) =>
        saved(
          ids()
            .sortBy((id) => id)
            .map(slow),
        ),
      IDS,
    ],
    ["an extra job", async (slow) => (await ids().map(slow).histogram(2))[1], [75, 75]],
    [
      "a busy mapAsync",
      (slow) =>
        ids()
          .mapAsync(async (id) => slow(id))
          .collect(),
      IDS,
    ],
    [
      "a DataFrame with a schema",
      async (slow) =>
        (await SqlSession.create(vc))
          .createDataFrame(
            ids().map((id) => ({ id: slow(id) })),
            { id: "integer" },
          )
          .count(),
      150,
    ],
    ["a function in SQL", query, IDS],
    [
      "the features of a model",
      async (slow) => (await kMeans({ k: 1 }).fit(ids().map((id) => ({ features: [slow(id)] })))).clusterCenters.length,
      1,
    ],
    [
      "the edges of a graph",
      (slow) =>
        Graph.fromEdges(
          ids().map((id) => ({ srcId: slow(id), dstId: 0, attr: 1 })),
          0,
        ).numEdges(),
      150,
    ],
    [
      "a function that creates a client on first use",
      (slow) => {
        let format: Intl.NumberFormat | undefined;
        return ids()
          .map((id) => {
            if (format === undefined) format = new Intl.NumberFormat("en");
            return Number(format.format(slow(id)));
          })
          .collect();
      },
      IDS,
    ],
    [
      "a function that fills a table in a package's object, if there are several partitions",
      (slow) => {
        const emitter = new EventEmitter();
        return ids()
          .union(vc.parallelize<number>([]))
          .map((id) => Number(emitter.on(String(id), String).eventNames().includes(String(id))) * slow(id))
          .collect();
      },
      IDS,
    ],
  ])("shares the rows of %s, and computes each once", async (_, run, expected) => {
    const log = callLog();
    expect(await run(log.shared)).toEqual(expected);
    expect(log.ids()).toEqual(IDS);
    expect(log.threads().length).toBeGreaterThan(1);
  });

  if (master !== "local[3]") return;

  it.each<[string, (slow: Slow) => Promise<unknown>]>([
    ["parallelize(rows, 1)", (slow) => vc.parallelize(IDS, 1).map(slow).count()],
    ["coalesce(1)", (slow) => vc.parallelize(IDS).map(slow).coalesce(1).count()],
    [
      "a save of rows that only their own method can print",
      (slow) =>
        ids()
          .map(slow)
          .map((id) => ({ toJSON: () => ({ id }) }))
          .saveAsTextFile(join(newDirectory(), "out")),
    ],
    ["take", (slow) => ids().map(slow).take(150)],
    [
      "a concurrency of 1",
      (slow) =>
        ids()
          .mapAsync(async (id) => slow(id), { concurrency: 1 })
          .count(),
    ],
    [
      "a function whose state changes late, and changes back",
      (slow) => {
        let isInside = false;
        return ids()
          .filter((id) => {
            if (slow(id) === 100 || id === 140) isInside = !isInside;
            return isInside;
          })
          .count();
      },
    ],
    [
      "an instance that keeps its first row",
      (slow) => {
        class Offsets {
          first: number | undefined;
          of(id: number): number {
            this.first ??= id;
            return id - this.first;
          }
        }
        const offsets = new Offsets();
        return ids()
          .map((id) => offsets.of(slow(id)))
          .collect();
      },
    ],
    [
      "an instance that keeps its first row in a private field",
      (slow) => {
        class Offsets {
          #first: number | undefined;
          of(id: number): number {
            this.#first ??= id;
            return id - this.#first;
          }
        }
        const offsets = new Offsets();
        return ids()
          .map((id) => offsets.of(slow(id)))
          .collect();
      },
    ],
    [
      "a function that skips its first row",
      (slow) => {
        let isSkipped = false;
        return ids()
          .flatMap((id) => {
            if (!isSkipped) {
              isSkipped = true;
              return [];
            }
            return [slow(id)];
          })
          .count();
      },
    ],
    [
      "a function that compiles a pattern from its first row",
      (slow) => {
        let pattern: RegExp | undefined;
        return ids()
          .filter((id) => {
            pattern ??= new RegExp(`${id}$`);
            return pattern.test(String(slow(id)));
          })
          .count();
      },
    ],
    [
      "a function that fills a table in a package's object",
      (slow) => {
        const emitter = new EventEmitter();
        return ids()
          .map((id) => emitter.on(`row ${slow(id)}`, String).eventNames().length)
          .collect();
      },
    ],
    [
      "a function with state",
      (slow) => {
        const seen: number[] = [];
        return ids()
          .map((id) => seen.push(slow(id)))
          .collect();
      },
    ],
  ])("keeps %s serial", async (_, run) => {
    const { slow, threads } = callLog();
    await run((id) => slow(id, 3));
    expect(threads()).toHaveLength(1);
  });

  it("leaves the positions of seeded draws with their task, beside a slow function", async () => {
    const session = await SqlSession.create(vc);
    const stall = udf(
      (id) => {
        if (id % 2_048 === 0) block(150);
        return id;
      },
      { args: ["bigint"], returns: "bigint" },
    );
    const rows = await session
      .range(30_000)
      .select((c) => ({ id: stall(c.id), draw: rand(1) }))
      .collect();
    expect(new Set(rows.map(({ draw }) => draw)).size).toBe(30_000);
  });

  it("counts accumulators once, in order, and shows the owner's TaskContext", async () => {
    const { shared } = callLog();
    const seen = vc.collectionAccumulator<number>();
    const contexts = ids().map((id) => {
      seen.add(shared(id));
      return `${TaskContext.get()?.stageId} ${TaskContext.get()?.partitionId}`;
    });
    expect(new Set(await contexts.collect()).size).toBe(1);
    expect(seen.value).toEqual(IDS);
  });

  it("warns if a late output cannot leave its slot", async () => {
    const warnings = warningsOf(vc);
    const { shared } = callLog();
    const rows = ids().map((id) => {
      if (shared(id) < 140) return id;
      block(100);
      return () => id;
    });
    const add = (sum: number, row: number | (() => number)) => sum + (typeof row === "number" ? row : row());
    expect(await rows.aggregate(0, add, add)).toBe(SUM);
    expect(warnings).toEqual([expect.stringContaining("called again for a few rows")]);
  });

  it("reports the first failing row", async () => {
    const { shared } = callLog();
    const rows = ids().map((id) => {
      if (shared(id) >= 140) throw new Error(`bad row ${id}`);
      return id;
    });
    await expect(rows.count()).rejects.toThrow(/bad row 140.*\n +at stealing\.test\.ts:\d+/s);
  });

  it("holds maxCalls for the task as a whole", async () => {
    const { shared, ids: called } = callLog();
    const rows = ids().mapAsync(async (id) => shared(id), { maxCalls: 120 });
    await expect(rows.count()).rejects.toMatchObject({ code: "CALL_BUDGET_EXCEEDED" });
    expect(called().length).toBeLessThanOrEqual(120);
  });

  it("retries without stealing when a slot with stolen rows has crashed", async () => {
    const { shared, isOwner } = callLog();
    const total = vc.longAccumulator();
    const rows = ids().map((id) => {
      total.add(shared(id));
      const attempt = TaskContext.get()?.attemptNumber;
      if (attempt === 0 && !isOwner()) process.exit(1);
      return [id, attempt];
    });
    expect(await rows.collect()).toEqual(IDS.map((id) => [id, 1]));
    expect(total.value).toBe(SUM);
  });

  it("frees every slot when the job is cancelled inside stolen rows", async () => {
    const { shared, threads } = callLog();
    const controller = new AbortController();
    const job = ids().foreach(
      (id) => {
        shared(id);
        if (threads().length > 1) block(600_000);
      },
      { signal: controller.signal },
    );
    await expect.poll(() => threads().length, { timeout: 20_000 }).toBeGreaterThan(1);
    controller.abort();
    await expect(job).rejects.toMatchObject({ code: "CANCELLED" });
    const after = callLog();
    await vc.range(0, 3, 1, 3).foreach((id) => {
      after.slow(id);
      while (after.threads().length < 3) block(10);
    });
  });

  it("computes only a bounded amount behind one very slow row", async () => {
    await using small = await VolleyContext.create({
      master: "local[2]",
      executorMemoryMiB: 512,
      maxTaskAttempts: 1,
      logLevel: "silent",
    });
    const path = join(newDirectory(), "ids.gz");
    writeFileSync(path, gzipSync(IDS.join("\n")));
    const { slow, ids: called } = callLog();
    const rows = small.textFile(path).map((line) => {
      // The row lasts until the other slot has worked, and has then made no call for half a second.
      if (slow(Number(line), 40) === 5) {
        for (let before = 0; before <= 6 || before !== called().length; block(500)) before = called().length;
        throw new Error(`${called().length} calls`);
      }
      return new Uint8Array(2 << 20);
    });
    await expect(rows.collect()).rejects.toThrow(/\b\d\d? calls/);
  });
});
