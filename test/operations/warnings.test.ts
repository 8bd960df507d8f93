/** A warning that is an error fails its action each time, and leaves no output. */

import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDefaultError } from "@volley/engine/lib/warning-codes.js";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { type RDD, VolleyContext, type WarningCode } from "volley";
import { warnOnce } from "volley/internal";
import { SqlSession } from "volley/sql";
import { fileSource, readStream } from "volley/streaming";
import { sharedContext } from "volley/testing";
import { z } from "zod";
import { temporaryDirectory } from "../kit/marker-files.ts";
import { MASTERS } from "../kit/masters.ts";

vi.setConfig({ testTimeout: 120_000 });
const newPath = () => join(temporaryDirectory(), "output");

async function failsEachTime(warning: WarningCode, action: () => Promise<unknown>): Promise<void> {
  const code = isDefaultError(warning) ? warning : "WARNING_AS_ERROR";
  for (let round = 0; round < 3; round++)
    await expect(action().then(() => round)).rejects.toMatchObject({ code, details: { warning } });
}

/** Only the last partition causes a warning. */
function letters(vc: VolleyContext): RDD<string> {
  return vc.parallelize(["a", "bc"], 2).flatMap((text): Iterable<string> => (text.length > 1 ? text : [text]));
}

describe.each(MASTERS)("the strict context of volley/testing on %s", (master) => {
  const shared = sharedContext({ beforeAll, afterAll }, { master, logLevel: "silent" });

  it("does not reuse the cache or the shuffle of a failed action", async () => {
    const partlyCached = letters(shared.vc).cache();
    expect(await partlyCached.first()).toBe("a");
    for (const rows of [
      letters(shared.vc).cache(),
      letters(shared.vc).distinct(),
      letters(shared.vc).sortBy((text) => text),
      partlyCached,
    ])
      await failsEachTime("STRING_FLATTENED", () => rows.collect());
  });

  it("does not read a cache whose removal waits behind the kills of the failed action", async () => {
    const strings = ["a", "bc", ..."defghijklmnopqrstuvwxyz"];
    for (let round = 0; round < 5; round++) {
      const rows = shared.vc
        .parallelize(strings, strings.length)
        .flatMap((text): Iterable<string> => (text.length > 1 ? text : [text]))
        .cache();
      await rows.first();
      await failsEachTime("STRING_FLATTENED", () => rows.collect());
    }
  });

  it("keeps a cache that an earlier action has filled", async () => {
    const calls = shared.vc.longAccumulator();
    const rows = shared.vc
      .range(0, 2)
      .map(() => {
        calls.add(1);
        return "ab";
      })
      .cache();
    await rows.count();
    await failsEachTime("STRING_FLATTENED", () => rows.flatMap((text): Iterable<string> => text.trim()).count());
    expect([await rows.count(), Number(calls.value)]).toEqual([2, 2]);
  });

  it("finds the same change to shared data again", async () => {
    const table = shared.vc.broadcast({ isSeen: false });
    await failsEachTime("SHARED_DATA_MODIFIED", () =>
      shared.vc.range(0, 2).foreach(() => {
        table.value.isSeen = true;
      }),
    );
  });

  it("fails for a warning of the capture, and for one after many others", async () => {
    const options = { master, logLevel: "silent", warnings: { SHARED_MEMORY_COPIED: "error" } } as const;
    await using raised = await VolleyContext.create(options);
    const counts = new Int32Array(new SharedArrayBuffer(4));
    await failsEachTime("SHARED_MEMORY_COPIED", () =>
      raised
        .range(0, 1)
        .map(() => counts[0])
        .collect(),
    );
    await failsEachTime("LIBRARY_RESULT", () =>
      shared.vc
        .range(0, 40, 1, 1)
        .foreach((id) => warnOnce(id < 39 ? "LIBRARY_ADVICE" : "LIBRARY_RESULT", `row ${id}`)),
    );
  });

  it("keeps no rows of a job whose warning is known only at its end", async () => {
    const joined = shared.vc
      .parallelize<[unknown, number]>([[1, 1]])
      .join(shared.vc.parallelize<[unknown, number]>([["1", 1]]))
      .cache();
    await failsEachTime("TYPES_DIFFER", () => joined.count());
    const input = newPath();
    const path = newPath();
    writeFileSync(input, '{"name":"a"}\n');
    const rows = shared.vc.jsonFile(input, { schema: z.object({ Name: z.string().nullable() }) });
    await failsEachTime("FIELD_NOT_READ", () => rows.durable(path));
  });

  it("commits no save of an RDD or a DataFrame", async () => {
    const rows = letters(shared.vc).map((letter) => ({ letter }));
    const schema = z.object({ letter: z.string() });
    const frame = (await SqlSession.create(shared.vc)).createDataFrame(rows, schema);
    const path = newPath();
    for (const save of [
      () => rows.saveAsJsonFile(path),
      () => rows.saveAsDeltaTable(path, { schema }),
      () => frame.write.parquet(path),
      () => frame.write.delta(path),
    ]) {
      await failsEachTime("STRING_FLATTENED", save);
      expect(existsSync(path) ? readdirSync(path) : []).toEqual([]);
    }
  });

  it("fails each query of a file whose header has another order than its schema", async () => {
    const path = newPath();
    writeFileSync(path, "a,b\n1,2\n");
    const { read } = await SqlSession.create(shared.vc);
    const frame = read.csv(path, { schema: { b: "int", a: "int" }, enforceSchema: true });
    await failsEachTime("FORMAT_MISMATCH", () => frame.collect());
  });

  it.each([
    ["saveAsParquetFile", "parquetFile"],
    ["saveAsDeltaTable", "deltaTable"],
  ] as const)("replaces no partition in %s if it would keep another", async (save, read) => {
    const path = newPath();
    const schema = z.object({ day: z.string(), total: z.number() });
    const rows = () => shared.vc[read](path).map((row) => schema.parse(row));
    await shared.vc
      .parallelize(["a", "b"])
      .map((day) => ({ day, total: 1 }))
      [save](path, { partitionBy: ["day"] });
    const changed = rows().flatMap(({ day }) => (day === "a" ? [{ day, total: 5 }] : []));
    await failsEachTime("PARTITIONS_KEPT", () =>
      changed[save](path, { partitionBy: ["day"], mode: "overwritePartitions" }),
    );
    expect(
      await rows()
        .map(({ total }) => total)
        .collect(),
    ).toEqual([1, 1]);
  });

  it.each(["STRING_FLATTENED", "EVENT_TIME_IMPLAUSIBLE"] as const)("gives a sink no batch with %s", async (code) => {
    const input = temporaryDirectory();
    writeFileSync(join(input, "a.txt"), "ab\n");
    const lines = readStream(shared.vc, fileSource(input));
    const stream =
      code === "STRING_FLATTENED"
        ? lines.flatMap((text): Iterable<string> => text.trim())
        : lines.withWatermark(() => 8e15, 0);
    const addBatch = vi.fn(async () => {});
    const checkpointLocation = newPath();
    await failsEachTime(code, async () => {
      await using query = await stream.writeStream({ sink: { addBatch }, checkpointLocation });
      await query.processAllAvailable();
    });
    expect(addBatch).not.toHaveBeenCalled();
  });
});

it("ignores, prints or throws a warning by its code", async () => {
  await using vc = await VolleyContext.create({
    master: "local[1]",
    logLevel: "warn",
    warnings: { LIBRARY_RESULT: "ignore", CALLS_FAILED: "error", STRING_FLATTENED: "warn" },
  });
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await letters(vc).foreach(() => warnOnce("LIBRARY_RESULT", "ignored"));
  await letters(vc).count();
  await failsEachTime("CALLS_FAILED", () =>
    vc
      .range(0, 1)
      .mapAsync(() => Promise.reject(new Error("down")), { onError: () => 0 })
      .count(),
  );
  expect(write.mock.calls.map(([text]) => text)).toEqual([
    expect.stringMatching(/^volley: warn: .* \[STRING_FLATTENED\]\n$/),
  ]);
});

it("rejects an unknown code", async () => {
  // @ts-expect-error The code is misspelled.
  const creating = VolleyContext.create({ warnings: { STRING_FLATENED: "error" } });
  await expect(creating).rejects.toMatchObject({ code: "INVALID_OPTION" });
});
