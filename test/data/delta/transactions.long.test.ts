/** Races with deltalake, killed writers, and a random sequence of operations. No row may be lost or repeated. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { VolleyContext, VolleyError } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSink, fileSource, readStream } from "volley/streaming";
import { z } from "zod";
import { CLOUD_SERVERS } from "../../kit/cloud-servers.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { ScriptProcess } from "../../kit/script-process.ts";
import { startFixture } from "../formats/kit.ts";
import { plainRows } from "./kit.ts";
import { askOracle, installDeltalake } from "./oracles.ts";

const LONG = { timeout: INSTALL_TIMEOUT_MS };
const KILLS = 3;

const [s3, gcs, azure] = [await CLOUD_SERVERS.s3(), await CLOUD_SERVERS.gcs(), await CLOUD_SERVERS.azure()];
afterAll(() => Promise.all([s3, gcs, azure].map((server) => server.stop())));
const { vc, newPath } = await startFixture({
  master: "local[2]",
  ...s3.options(),
  ...gcs.options(),
  ...azure.options(),
});
const session = await SqlSession.create(vc);
const read = async (table: string, version?: number) => plainRows(await vc.deltaTable(table, { version }).collect());
const range = (length: number) => Array.from({ length }, (_, index) => index);

function seeded(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
}

async function untilCommitted(change: () => Promise<unknown>): Promise<unknown> {
  return change().catch((error) =>
    VolleyError.is(error, "TABLE_CONFLICT") ? untilCommitted(change) : Promise.reject(error),
  );
}

const { account, accountKey } = azure.options().azure!;
/** The variables with which deltalake reaches each place. */
const PLACES = [
  ["on disk", undefined, {}],
  ["in S3", "s3://test/race", { ...s3.env, AWS_ALLOW_HTTP: "true" }],
  [
    "in Azure",
    "az://test/race",
    {
      AZURE_STORAGE_ACCOUNT_NAME: account,
      AZURE_STORAGE_ACCOUNT_KEY: accountKey,
      // Only with this setting does deltalake work around a parameter of listings that Azurite ignores.
      AZURE_STORAGE_USE_EMULATOR: "true",
      AZURITE_BLOB_STORAGE_URL: new URL(azure.endpoint).origin,
      AZURE_ALLOW_HTTP: "true",
    },
  ],
] as const;

// deltalake writes through the XML API of Google Cloud Storage, which fake-gcs-server lacks, so Volley races with itself.
it("two applications and a stream race on one table in Google Cloud Storage", LONG, async () => {
  const table = "gs://test/race";
  await using other = await VolleyContext.create({ master: "local[1]", ...gcs.options() });
  const append = (context: VolleyContext, id: number) =>
    context.parallelize([{ id }], 1).saveAsDeltaTable(table, { mode: "append" });
  const appends = [vc, other, vc, other].map(async (context, writer) => {
    for (const step of range(4)) await append(context, 4 * writer + step);
  });
  await gcs.put("input/a.txt", "16\n17\n");
  const query = await readStream(other, fileSource("gs://test/input"))
    .map((line) => ({ id: Number(line) }))
    .writeStream({ sink: deltaSink(table), checkpointLocation: "gs://test/state", trigger: { availableNow: true } });
  await Promise.all([...appends, query.awaitTermination()]);
  const delta = DeltaTable.forPath(session, table);
  await Promise.all([untilCommitted(() => delta.delete("id = 2")), untilCommitted(() => delta.optimize())]);
  await session.sql("select 18::double as id").write.delta(table, { mode: "append" });
  expect((await delta.vacuum({ retainHours: 0, force: true })).length).toBeGreaterThan(0);

  expect(await read(table)).toEqual(
    plainRows(
      range(19)
        .filter((id) => id !== 2)
        .map((id) => ({ id })),
    ),
  );
  expect(await gcs.keys("race/_temporary")).toEqual([]);
});

it.each(PLACES)("Volley and deltalake race on one table %s", LONG, async (_, url, env) => {
  const table = url ?? newPath();
  const schema = z.object({ id: z.int32(), n: z.number() });
  const append = (id: number) => vc.parallelize([{ id, n: 0 }], 1).saveAsDeltaTable(table, { mode: "append", schema });
  await append(0);
  const script = join(import.meta.dirname, "race-with-deltalake.py");
  const other = spawn(installDeltalake(), ["-B", script, table], {
    env: { ...process.env, ...env },
    stdio: ["pipe", "pipe", "inherit"],
  });
  onTestFinished(() => void other.kill());
  const closed = once(other, "close");
  const theirs: number[] = [];
  await once(
    createInterface({ input: other.stdout }).on("line", (line) => theirs.push(Number(line))),
    "line",
  );

  await Promise.all(
    [1, 7].map(async (start) => {
      for (const step of range(6)) await append(start + step);
    }),
  );
  const delta = DeltaTable.forPath(session, table);
  // These conflict with the other's compactions, so it is stopped while they repeat.
  const changes = Promise.all([
    untilCommitted(() => delta.upsert(vc.parallelize([{ id: 1, n: 1 }], 1), { key: "id" })),
    untilCommitted(() => delta.delete("id = 2")),
    untilCommitted(() => delta.optimize()),
  ]);
  for (const id of [13, 14, 15]) await append(id);
  other.stdin.end();
  await changes;
  expect(await closed).toEqual([0, null]);
  expect((await delta.vacuum({ retainHours: 0, force: true })).length).toBeGreaterThan(0);

  const ids = [...range(16).filter((id) => id !== 2), ...theirs];
  const expected = plainRows(ids.map((id) => ({ id, n: id === 1 ? 1 : 0 })));
  expect([await read(table), ...(await askOracle("deltalake", [{ table }], newPath(), env))]).toEqual([
    expected,
    expected,
  ]);
  const writers = (await delta.history()).map(({ engineInfo }) => engineInfo === "Volley");
  expect(writers.filter((isVolley, index) => isVolley !== writers[index + 1]).length).toBeGreaterThan(3);
});

it.each(["save", "upsert", "stream"])(
  "SIGKILL of a %s leaves one whole version, and a retry completes it",
  LONG,
  async (kind) => {
    const table = newPath();
    const random = seeded(1_234_567 * kind.length);
    const rowsAfter = (n: number) => range(60).map((id) => ({ id, part: id % 3, n }));
    /** Returns how long the change took. */
    const run = async (path: string, round: number, killAfterMs?: number) => {
      const directory = newPath();
      mkdirSync(directory);
      const times: number[] = [];
      let timer: NodeJS.Timeout | undefined;
      const args = [kind, path, String(round)];
      const script = new ScriptProcess(
        join(import.meta.dirname, "killed-writer.mjs"),
        args,
        directory,
        LONG.timeout,
        () => {
          if (times.push(performance.now()) === 1 && killAfterMs !== undefined)
            timer = setTimeout(() => script.child.kill("SIGKILL"), killAfterMs);
        },
      );
      const { code, signal, stderr } = await script.ended;
      clearTimeout(timer);
      expect(code === 0 || (signal === "SIGKILL" && killAfterMs !== undefined), stderr).toBe(true);
      return times[1]! - times[0]!;
    };
    if (kind === "upsert")
      await vc.parallelize(rowsAfter(-1).slice(0, 40), 2).saveAsDeltaTable(table, { partitionBy: ["part"] });
    // The kills of a save and a stream begin before the table exists.
    const durationMs = await run(kind === "upsert" ? table : newPath(), 0);
    let before = kind === "upsert" ? plainRows(rowsAfter(0)) : [];
    for (let round = 1; round <= KILLS; round++) {
      await run(table, round, durationMs * (0.3 + 0.7 * random()));
      const rows = await read(table).catch((error) =>
        /not a Delta table/.test(error.message) ? [] : Promise.reject(error),
      );
      const wholeBatches = plainRows(
        range(Math.max(before.length, rows.length - (rows.length % 10))).map((id) => ({ id })),
      );
      expect(kind === "stream" ? [wholeBatches] : [before, plainRows(rowsAfter(round))]).toContainEqual(rows);
      before = rows;
    }
    await run(table, KILLS);
    const expected = plainRows(kind === "stream" ? range(60 * (KILLS + 1)).map((id) => ({ id })) : rowsAfter(KILLS));
    expect([await read(table), ...(await askOracle("deltalake", [{ table }], newPath()))]).toEqual([
      expected,
      expected,
    ]);
  },
);

it("a random sequence of operations agrees with an array at every version", LONG, async () => {
  type Row = { id: number; part: string | null; n: number };
  const table = newPath();
  const delta = DeltaTable.forPath(session, table);
  const random = seeded(20_260_105);
  const below = (limit: number) => Math.floor(random() * limit);
  const anyPart = () => ["a", "b/c", null][below(3)]!;
  const newRows = (part?: string | null): Row[] =>
    [...new Set(range(below(7)).map(() => below(20)))].map((id) => ({
      id,
      part: part === undefined ? anyPart() : part,
      n: below(100),
    }));
  const schema = z.object({ id: z.int32(), part: z.string().nullable(), n: z.int32() });
  const save = (rows: Row[], options: object) =>
    random() < 0.5
      ? vc.parallelize(rows, 2).saveAsDeltaTable(table, { schema, partitionBy: ["part"], ...options })
      : session.createDataFrame(rows, schema).write.delta(table, { partitionBy: "part", ...options });
  type Step = (old: Row[], rows: Row[]) => [Promise<{ version: number }>, Row[]];
  const append: Step = (old, rows) => [save(rows, { mode: "append" }), [...old, ...rows]];
  const steps: Step[] = [
    append,
    append,
    (_, rows) => [save(rows, { mode: "overwrite" }), rows],
    (old, rows) => [
      save(rows, { mode: "overwritePartitions" }),
      [...old.filter(({ part }) => !rows.some((row) => row.part === part)), ...rows],
    ],
    (old) => {
      const part = anyPart();
      const rows = newRows(part);
      return [
        save(rows, { mode: "overwrite", replaceWhere: { part } }),
        [...old.filter((row) => row.part !== part), ...rows],
      ];
    },
    ...[false, true].map(
      (isFrame): Step =>
        (old, rows) => {
          const given = isFrame ? session.createDataFrame(rows, schema) : vc.parallelize(rows, 2);
          const updated = old.map((row) => rows.find(({ id }) => id === row.id) ?? row);
          const all = [...updated, ...rows.filter(({ id }) => !old.some((row) => row.id === id))];
          return [
            delta.upsert(given, { key: "id", deleteWhere: "n < 20" }),
            all.filter((row) => !(rows.includes(row) && row.n < 20)),
          ];
        },
    ),
    (old) => {
      const limit = below(60);
      return [
        delta.delete("n < $limit and part <> 'a'", { limit }),
        old.filter(({ n, part }) => !(n < limit && part === "b/c")),
      ];
    },
    (old) => [delta.optimize(), old],
  ];
  const versions: string[][] = [];
  let current: Row[] = [];
  for (const index of range(36)) {
    const [committing, rows] = (index === 0 ? append : steps[below(steps.length)]!)(current, newRows());
    const { version } = await committing;
    current = rows;
    versions[version] ??= plainRows(rows);
    expect(await read(table), `step ${index}`).toEqual(plainRows(rows));
  }
  expect(await delta.vacuum()).toEqual([]);
  for (const [version, rows] of versions.entries()) expect(await read(table, version)).toEqual(rows);
  expect(
    await askOracle(
      "deltalake",
      range(versions.length).map((version) => ({ table, version })),
      newPath(),
    ),
  ).toEqual(versions);
});
