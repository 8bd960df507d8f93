/**
 * After every refresh, the table has the rows that plain DuckDB computes from scratch, and the refresh reports the cheapest
 * mode that the query allows. `deltaSource` finds the same changes in the inputs as DuckDB.
 * `SEEDS=7` or `1-300` selects the histories.
 */

import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { afterAll, expect } from "vitest";
import { VolleyError } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { type DeltaChange, deltaSource, memorySink, readStream } from "volley/streaming";
import { itEachSeed } from "../../kit/each-seed.ts";
import { chooseSeeds } from "../../kit/seeds.ts";
import { warningsOf } from "../../kit/warnings.ts";
import { startFixture } from "../formats/kit.ts";
import { QUERIES, WRAPPERS } from "./refresh-queries.ts";

const { vc, newPath } = await startFixture({ master: "local[1]", maxTaskAttempts: 1 });
const instance = await DuckDBInstance.create(":memory:", { threads: "1" });
const duckdb = await instance.connect();
// This optimizer removes filters and conditions on the strength of the current rows.
await duckdb.run("SET disabled_optimizers = 'statistics_propagation,top_n_window_elimination'");
afterAll(() => {
  duckdb.closeSync();
  instance.closeSync();
});

const seeds = chooseSeeds("1-3");
const INPUTS = ["a", "b"] as const;
type Input = (typeof INPUTS)[number];
const asText = (from: string) => `select coalesce(columns(*)::varchar, 'null') from ${from}`;

/** Returns the version, the type and the `seq` of each change after the first commit. */
async function streamedChanges(path: string): Promise<string[]> {
  const sink = memorySink<{ seq: number } & DeltaChange>();
  const changes = readStream(vc, deltaSource<{ seq: number }>(path, { changes: true, startingVersion: 1 }));
  await (await changes.writeStream({ sink, trigger: { availableNow: true } })).awaitTermination();
  const rows = sink.batches.flatMap((batch) => batch.rows);
  return rows.map((row) => `${row._commit_version} ${row._change_type} ${row.seq}`).sort();
}

/** Like `streamedChanges`, from DuckDB's copies of each version. */
async function changesOf(name: Input, latest: number): Promise<string[]> {
  const selects = [];
  for (let version = 1; version <= latest; version++) {
    const [before, after] = [asText(`${name}_${version - 1}`), asText(`${name}_${version}`)];
    selects.push(`select '${version} insert ' || #1 from (${after} except all ${before})`);
    selects.push(`select '${version} delete ' || #1 from (${before} except all ${after})`);
  }
  return (await duckdb.runAndReadAll(selects.join(" union all "))).getRows().map(String).sort();
}

itEachSeed(seeds, "the history of the seed %i has the rows of a full computation", async (seed) => {
  const random = Prng.fromParts(seed, 0);
  const pick = <T>(items: readonly T[]) => items[random.nextInt(items.length)] as T;
  const warnings = warningsOf(vc);
  const [inner, traced, obstacle] = QUERIES[(seed - 1) % QUERIES.length]!;
  const sql = pick(WRAPPERS)(inner);
  const read = INPUTS.filter((name) => new RegExp(`(from|join) ${name}\\b`).test(inner));
  const settings = { distribute: pick(["auto", "auto", "always"] as const), timeZone: pick(["UTC", "America/Lima"]) };
  const partitionBy = /^select (id|ts::date|a\.day|day) as key/.test(inner) ? pick([[], ["key"]]) : [];
  const layout = pick([[], ["day"]]);
  const directory = newPath();
  const pathOf = (name: string) => join(directory, name);
  const steps: string[] = [];
  let session = await SqlSession.create(vc, settings);
  await duckdb.run(`SET TimeZone = '${settings.timeZone}'`);

  let seq = 0;
  /** The rows of one file have similar values, so that other files can be skipped. */
  function drawRows(count: number, firstSeq = seq): string {
    const base = random.nextInt(4);
    const orNull = (text: string) => (random.nextInt(10) === 0 ? "null" : text);
    const rows = Array.from({ length: count }, (_, index) => {
      const day = `2026-0${1 + (base >> 1)}-0${1 + base + random.nextInt(2)}`;
      const [id, time] = [2 * base + random.nextInt(3), `'${day} ${pick(["00:00:00", "23:59:59.999999"])}+00'`];
      const strings = [
        pick(["'x'", "'X'", "'y'", "''"]),
        pick(["'1'", "'2'", "'two'"]),
        pick(["'0'", "'-0'", "'nan'", "'1.5'"]),
      ];
      return `(${[firstSeq + index, ...[String(id), `'${day}'`, time, String(random.nextInt(5)), ...strings].map(orNull)]})`;
    });
    seq = Math.max(seq, firstSeq + count);
    return `select seq::int as seq, id::int as id, d::date as day, ts::timestamptz as ts, v::int as v, s::varchar as s,
      t::varchar as text, f::double as f from (values ${rows}) r(seq, id, d, ts, v, s, t, f)`;
  }

  const versions = { a: 0, b: 0 };
  const tableOf = (name: string) => DeltaTable.forPath(session, pathOf(name));
  async function save(name: Input, mode: "append" | "overwrite", rows: string) {
    await duckdb.run(mode === "append" ? `insert into ${name} ${rows}` : `create or replace table ${name} as ${rows}`);
    return session.sql(rows).write.delta(pathOf(name), { mode, partitionBy: layout });
  }
  async function replaceColumn(name: Input, item: string) {
    await duckdb.run(`create or replace table ${name} as select * replace (${item}) from ${name}`);
    session.read.delta(pathOf(name)).createOrReplaceTempView("earlier");
    return session.sql(`select * replace (${item}) from earlier`).write.delta(pathOf(name), { mode: "overwrite" });
  }
  // A set operation with a collation is planned as one piece, which counts as reading all columns.
  const unread = /\btext\b|, \*|collate.*intersect/.test(inner) ? "text" : "text || 'x'";
  const CHANGES = {
    append: (name: Input) => save(name, "append", drawRows(3)),
    overwrite: (name: Input) => save(name, "overwrite", drawRows(6)),
    async delete(name: Input) {
      const condition = `${pick(["id", "v", "seq % 5"])} = ${random.nextInt(5)}`;
      await duckdb.run(`delete from ${name} where ${condition}`);
      return tableOf(name).delete(condition);
    },
    async upsert(name: Input) {
      const rows = drawRows(2, random.nextInt(seq));
      await duckdb.run(`delete from ${name} where seq in (select seq from (${rows})); insert into ${name} ${rows}`);
      return tableOf(name).upsert(session.sql(rows), { key: "seq" });
    },
    /** It changes at most a column that the query does not read. */
    rewrite: (name: Input) => replaceColumn(name, `${unread} as text`),
    negateZeros: (name: Input) => replaceColumn(name, "if(f = 0, -f, f) as f"),
    optimize: (name: Input) => tableOf(name).optimize(),
    async restore(name: Input) {
      const version = random.nextInt(versions[name] + 1);
      await duckdb.run(`create or replace table ${name} as from ${name}_${version}`);
      return tableOf(name).restore({ version });
    },
  };
  async function change(name: Input, kind: keyof typeof CHANGES): Promise<void> {
    steps.push(`${kind} ${name}`);
    versions[name] = (await CHANGES[kind](name)).version;
    await duckdb.run(`create or replace table ${name}_${versions[name]} as from ${name}`);
  }

  const strings = (rows: readonly object[]) => rows.map((row) => JSON.stringify(Object.values(row))).sort();
  const rowsOf = async (query: string) => strings((await duckdb.runAndReadAll(asText(`(${query})`))).getRows());
  const stored = async () => {
    session.read.delta(pathOf("result")).createOrReplaceTempView("result");
    return strings(await session.sql(asText("result")).collect());
  };
  async function refresh(signal?: AbortSignal) {
    // Nothing of the earlier DataFrames is reused, as after a restart.
    session = await SqlSession.create(vc, settings);
    for (const name of read) session.read.delta(pathOf(name)).createOrReplaceTempView(name);
    return tableOf("result").refresh(session.sql(sql), { by: "key", partitionBy, signal });
  }
  /** Cancels a refresh when one of its jobs starts. Returns its result if it has finished anyway. */
  async function interruptedRefresh() {
    const controller = new AbortController();
    let jobs = random.nextInt(6);
    const listener = {
      onEvent: ({ kind }: { kind: string }) => void (kind === "jobStart" && jobs-- === 0 && controller.abort()),
    };
    vc.addListener(listener);
    try {
      return await refresh(controller.signal);
    } catch (error) {
      if (!VolleyError.is(error, "CANCELLED")) throw error;
      return undefined;
    } finally {
      vc.removeListener(listener);
    }
  }

  for (const name of read) for (const kind of ["overwrite", "append"] as const) await change(name, kind);
  expect(await refresh()).toEqual({ version: 0, mode: "full", reason: "created" });
  let expected = await rowsOf(sql);
  for (let round = 0; round < read.length + (traced === "" ? 0 : 1); round++) {
    // Each input first changes alone, and in a way that certainly changes its files.
    const kinds = Object.keys(CHANGES) as (keyof typeof CHANGES)[];
    const alone = read[round];
    const rowsBefore = await Promise.all(read.map((name) => rowsOf(`from ${name}`)));
    for (let count = 1 + random.nextInt(2); count > 0; count--) {
      const [name, kind] = [alone ?? pick(read), pick(kinds)];
      await change(name, kind);
    }
    if (alone !== undefined) await change(alone, "append");
    const rowsAfter = await Promise.all(read.map((name) => rowsOf(`from ${name}`)));
    const changed = read.filter((_, at) => String(rowsBefore[at]) !== String(rowsAfter[at]));
    const description = JSON.stringify({ sql, settings, partitionBy, layout, steps });

    const isInterrupted = random.nextInt(4) === 0;
    let result = isInterrupted ? await interruptedRefresh() : undefined;
    if (isInterrupted && result === undefined) expect(await stored(), description).toEqual(expected);
    result ??= await refresh();
    const before = expected;
    expected = await rowsOf(sql);
    expect(await stored(), description).toEqual(expected);

    const isTraced = (name: Input) => traced.includes(name);
    const modes = [String(before) === String(expected) ? "unchanged" : [], "incremental"].flat();
    // Changes may also cancel in the columns that the query reads, but not the rows that are appended to one input alone.
    const otherModes = alone === undefined ? modes : [];
    expect(changed.every(isTraced) ? modes : ["untraced", ...otherModes], description).toContain(
      result.reason ?? result.mode,
    );
    steps.push("refresh");
  }
  if (random.nextInt(2) === 0) {
    await change(pick(read), "rewrite");
    expect(await refresh(), JSON.stringify({ sql, steps })).toMatchObject({ mode: "unchanged" });
  }
  const followed = pick(read);
  expect(await streamedChanges(pathOf(followed)), String(steps)).toEqual(await changesOf(followed, versions[followed]));
  if (obstacle !== undefined) expect(warnings.join("\n"), sql).toMatch(new RegExp(`through .*${obstacle}`));
});
