/**
 * Plain objects give the same Delta table whether they arrive in one write or in several, by any route. Arrays are the
 * oracle. SEEDS, such as "1-500" or "17", selects the programs.
 */

import { Prng } from "@volley/engine/lib/math/prng.js";
import { expect } from "vitest";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSink, memorySink, memorySource, readStream } from "volley/streaming";
import { itEachSeed } from "../../kit/each-seed.ts";
import { chooseSeeds } from "../../kit/seeds.ts";
import { startFixture } from "../formats/kit.ts";

const SEEDS = chooseSeeds("1-5");

// The programs may write an empty list before its field has a column. See `essence`.
const { vc, newPath } = await startFixture({ master: "local[2]", warnings: { VALUE_BECOMES_NULL: "warn" } });
const session = await SqlSession.create(vc);

type Row = { id: number; seq: number; op?: "delete" } & Record<string, unknown>;

const ROUTES = ["append", "upsert", "sink", "keyed sink", "sink with sequenceBy", "toTable"] as const;
type Route = (typeof ROUTES)[number];

/** The values of each field. Those of `json` and `nested.json` are free-form, because a first row has `{}` for them. */
const VALUES: Readonly<Record<string, readonly unknown[]>> = {
  number: [null, null, 5, -0, 0.1],
  text: [null, "", "a", "{}"],
  date: [null, null, new Date(86_400_123)],
  list: [null, [], [1, null], [2]],
  struct: [
    null,
    { a: null, b: null },
    { a: 1, b: null },
    { a: null, b: [{ c: true, d: null }] },
    { a: 2, b: [{ c: null, d: 1n }] },
  ],
  json: [null, {}, { a: 1 }, { a: "x", b: [] }, [1, "a"], "12", 12, false],
  nested: [null, { json: {} }, { json: "text" }, { json: [{}] }],
};
const FIRST_ROW: Row = { id: 0, seq: 0, json: {}, nested: { json: {} } };

function drawProgram(seed: number) {
  const random = new Prng(seed);
  const pick = <T>(items: readonly T[]) => items[random.nextInt(items.length)]!;
  const route = ROUTES[seed % ROUTES.length]!;
  const count = 3 + random.nextInt(10);
  const rows = Array.from({ length: count }, (_, index): Row => {
    // The rows are distinct in `seq`. Some arrive late, or are older than the first row.
    const key = { id: random.nextInt(3), seq: index + 1 - pick([0, 0, 0, 2.5, 20]) + index / 1024 };
    if ((route === "upsert" || route === "toTable") && random.nextInt(5) === 0) return { ...key, op: "delete" };
    const names = Object.keys(VALUES).filter(() => random.nextInt(2) === 0);
    return { ...key, ...Object.fromEntries(names.map((name) => [name, pick(VALUES[name]!)])) };
  });
  const cuts = [0, ...Array.from({ length: random.nextInt(3) }, () => random.nextInt(count)), count].sort(
    (a, b) => a - b,
  );
  const parts = cuts.slice(1).map((end, at) => rows.slice(cuts[at], end));
  return { route, parts: [[FIRST_ROW], ...parts], partitions: pick([1, 2, 3]), hasBadRecordSink: pick([true, false]) };
}

async function write(path: string, { route, parts, partitions, hasBadRecordSink }: ReturnType<typeof drawProgram>) {
  if (route === "append" || route === "upsert") {
    for (const rows of parts) {
      // A plain save examines only the first rows, which are those of its first partition.
      const rdd = vc.parallelize(rows, route === "append" ? 1 : partitions);
      const deleteWhere = rows.some(({ op }) => op) ? "op = 'delete'" : undefined;
      if (route === "append") await rdd.saveAsDeltaTable(path, { mode: "append", mergeSchema: true });
      else
        await DeltaTable.forPath(session, path).upsert(rdd, {
          key: "id",
          sequenceBy: "seq",
          deleteWhere,
          mergeSchema: true,
        });
    }
    return;
  }
  const source = memorySource<Row>();
  const key = route === "sink" ? undefined : "id";
  const sink = deltaSink(path, {
    mergeSchema: true,
    key,
    sequenceBy: route === "sink with sequenceBy" ? "seq" : undefined,
  });
  const options = { sink, badRecordSink: hasBadRecordSink ? memorySink<unknown>() : undefined };
  const stream = readStream(vc, source);
  await using query = await (route === "toTable"
    ? stream
        .toTable(
          (row) => row.id,
          (row) => (row.op ? null : row),
        )
        .writeStream(options)
    : stream.writeStream(options));
  for (const rows of parts) {
    source.addData(rows);
    await query.processAllAvailable();
  }
}

function expectedRows(route: Route, parts: readonly Row[][]): Row[] {
  if (route === "append" || route === "sink") return parts.flat();
  const idToRow = new Map<number, Row>();
  const hasSequence = route === "upsert" || route === "sink with sequenceBy";
  for (const row of parts.flatMap((rows) => (route === "upsert" ? rows.toSorted((a, b) => a.seq - b.seq) : rows))) {
    const stored = idToRow.get(row.id);
    if (hasSequence && stored !== undefined && row.seq < stored.seq) continue;
    if (row.op) idToRow.delete(row.id);
    else idToRow.set(row.id, { ...stored, ...row });
  }
  return [...idToRow.values()];
}

/** Leaves out the nulls and the empty values of typed fields, which are null as long as they have no column. */
function essence(value: unknown, name = ""): unknown {
  if (name === "json" || typeof value !== "object" || value === null || value instanceof Date)
    return value ?? undefined;
  const entries = Object.entries(value).map(([key, part]) => [key, essence(part, key)] as const);
  const present = entries.filter(([, part]) => part !== undefined);
  if (present.length === 0) return undefined;
  return Array.isArray(value) ? entries.map(([, part]) => part) : Object.fromEntries(present);
}

itEachSeed(SEEDS, "program %i gives the table of its rows, however they are divided", async (seed) => {
  const program = drawProgram(seed);
  const path = newPath();
  await write(path, program);
  const arrange = (rows: readonly Row[]) => rows.toSorted((a, b) => a.seq - b.seq).map((row) => essence(row));
  const found = await vc.deltaTable<Row>(path).collect();
  expect(arrange(found), `SEEDS=${seed}: ${program.route}`).toEqual(
    arrange(expectedRows(program.route, program.parts)),
  );
});
