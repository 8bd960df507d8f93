/** The operations that the commits test interrupts. To test another one, add an entry to OPERATIONS. */

import { type SaveMode, type VolleyContext, VolleyError } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSink, fileSink, fileSource, readStream } from "volley/streaming";
import { z } from "zod";

const Row = z.object({ id: z.string(), day: z.string(), writer: z.string() });
export type Row = z.infer<typeof Row>;

export interface Writer {
  readonly name: string;
  readonly vc: VolleyContext;
  readonly session: SqlSession;
  /** The rows that this writer brings. */
  readonly rows: readonly Row[];
}

export interface Operation {
  /** Creates the target, and returns its rows. Without it, the target does not exist at first. */
  prepare?(writer: Writer, target: string): Promise<readonly Row[]>;
  run(writer: Writer, target: string): Promise<unknown>;
  /** The model: returns the rows after a successful run, or undefined if the run must fail. */
  apply(before: readonly Row[], writer: Writer): readonly Row[] | undefined;
  read(vc: VolleyContext, target: string): Promise<Row[]>;
  /** What the retry and the save after it do, if that is not this operation again. */
  readonly retry?: Operation;
  readonly next?: Operation;
  readonly isCloudOnly?: boolean;
}

const rddOf = ({ vc, rows }: Writer) => vc.parallelize([...rows], rows.length);
const readFiles = (vc: VolleyContext, target: string) => vc.jsonFile<Row>(target).collect();

const MODELS: Record<SaveMode, Operation["apply"]> = {
  errorIfExists: (before, { rows }) => (before.length === 0 ? rows : undefined),
  ignore: (before, { rows }) => (before.length === 0 ? rows : before),
  overwrite: (_, { rows }) => rows,
  append: (before, { rows }) => [...before, ...rows],
  overwritePartitions: (before, { rows }) => [
    ...before.filter((old) => rows.every(({ day }) => day !== old.day)),
    ...rows,
  ],
};

function save(mode: SaveMode, options: { partitionBy?: ["day"]; singleFile?: true } = {}): Operation {
  const write = (mode: SaveMode): Operation => ({
    run: (writer, target) => rddOf(writer).saveAsJsonFile(target, { mode, ...options }),
    apply: MODELS[mode],
    read: readFiles,
  });
  const next = write(options.singleFile ? "overwrite" : "append");
  if (mode === "errorIfExists" || mode === "ignore") return { ...write(mode), next };
  // The append leaves `_SUCCESS` empty, and so with a version that a later append restores.
  return { ...write(mode), next, prepare: (writer, target) => next.run(writer, target).then(() => writer.rows) };
}

function delta(run: Operation["run"], apply: Operation["apply"]): Operation {
  const read = (vc: VolleyContext, target: string) => vc.deltaTable(target, { schema: Row }).collect();
  async function prepare(writer: Writer, target: string) {
    await saveDelta("append")(writer, target);
    return writer.rows;
  }
  return { prepare, run, apply, read, next: { run: saveDelta("append"), apply: MODELS.append, read } };
}

function saveDelta(mode: SaveMode): Operation["run"] {
  return (writer, target) => rddOf(writer).saveAsDeltaTable(target, { schema: Row, mode });
}

const tableOf = ({ session }: Writer, target: string) => DeltaTable.forPath(session, target);
const unchanged: Operation["apply"] = (before) => before;
const deltaOverwrite = delta(saveDelta("overwrite"), MODELS.overwrite);
const { prepare: _, ...deltaCreate } = delta(saveDelta("errorIfExists"), MODELS.errorIfExists);

const upserted: Operation["apply"] = (before, { rows }) => [
  ...before.filter((old) => rows.every(({ id }) => id !== old.id)),
  ...rows,
];
const upsert: Operation["run"] = (writer, target) => tableOf(writer, target).upsert(rddOf(writer), { key: ["id"] });
const { prepare: __, ...deltaUpsertCreate } = delta(upsert, upserted);

/** Runs a query of one batch. */
async function upsertBySink(writer: Writer, target: string): Promise<void> {
  const source = { latestOffset: () => 1, getBatch: () => rddOf(writer) };
  const sink = deltaSink(target, { key: "id" });
  await using query = await readStream(writer.vc, source).writeStream({ sink, trigger: { availableNow: true } });
  await query.awaitTermination();
}

/** Version 0 has the first rows, and version 1 has none. */
function deltaRestore(): Operation {
  let restored: readonly Row[] = [];
  const operation = delta(
    (writer, target) => tableOf(writer, target).restore({ version: 0 }),
    () => restored,
  );
  async function prepare(writer: Writer, target: string) {
    restored = await operation.prepare!(writer, target);
    await tableOf(writer, target).delete("true");
    return [];
  }
  return { ...operation, prepare, retry: operation.next! };
}

/** The input has changed one of three days since the last refresh. */
function deltaRefresh(): Operation {
  let expected: readonly Row[] = [];
  const refresh: Operation["run"] = (writer, target) =>
    tableOf(writer, target).refresh(writer.session.read.delta(`${target}-input`), { by: "day" });
  async function prepare(writer: Writer, target: string) {
    await saveDelta("append")(writer, `${target}-input`);
    await refresh(writer, target);
    const late = { id: "late", day: "mon", writer: writer.name };
    await saveDelta("append")({ ...writer, rows: [late] }, `${target}-input`);
    expected = [...writer.rows, late];
    return writer.rows;
  }
  return { ...delta(refresh, () => expected), prepare };
}

/** An earlier overwrite has left files to delete. */
function deltaVacuum(): Operation {
  const vacuum = delta((writer, target) => tableOf(writer, target).vacuum({ retainHours: 0, force: true }), unchanged);
  async function prepare(writer: Writer, target: string) {
    for (const mode of ["append", "overwrite"] as const) await saveDelta(mode)(writer, target);
    return writer.rows;
  }
  return { ...vacuum, prepare, retry: deltaOverwrite };
}

/** Every commit writes a checkpoint and removes the log. */
function deltaLogCleanup(): Operation {
  const append = delta(saveDelta("append"), MODELS.append);
  async function prepare(writer: Writer, target: string) {
    const rows = await append.prepare!(writer, target);
    const properties = { "delta.checkpointInterval": "1", "delta.logRetentionDuration": "interval 0 seconds" };
    await tableOf(writer, target).setProperties(properties);
    return rows;
  }
  return { ...append, prepare };
}

/** Each writer continues the same query, which copies two files in two batches. */
function copyingQuery(): Operation {
  let input: readonly Row[] = [];
  return {
    async prepare(writer, target) {
      await rddOf(writer).saveAsJsonFile(`${target}/in`);
      input = writer.rows;
      return [];
    },
    async run({ vc }, target) {
      await using query = await readStream(vc, fileSource(`${target}/in`, { maxFilesPerTrigger: 2 })).writeStream({
        sink: fileSink(`${target}/out`),
        checkpointLocation: `${target}/checkpoint`,
        trigger: { availableNow: true },
      });
      await query.awaitTermination();
    },
    apply: () => input,
    read: async (vc, target) => (await vc.textFile(`${target}/out`).collect()).map((line) => JSON.parse(line)),
    // On a disk, the lock of the checkpoint keeps the second query from starting.
    isCloudOnly: true,
  };
}

/** Runs statements on the table `target`, with the writer's rows as the view `given`. */
function statements(...script: string[]): Operation["run"] {
  return async ({ vc, rows }, target) => {
    const session = await SqlSession.create(vc, { warehouse: target.slice(0, target.lastIndexOf("/")) });
    session.createDataFrame(rows).createOrReplaceTempView("given");
    for (const text of script) await session.execute(text);
  };
}

/** A table that is dropped, wholly or in part, has no rows or cannot be read. Another drop makes its name free. */
function deltaDrop(): Operation {
  const drop = delta(statements("drop table if exists target"), () => []);
  const read: Operation["read"] = (vc, target) =>
    drop
      .read(vc, target)
      .catch((error) =>
        VolleyError.is(error, "FILE_NOT_FOUND") && /no commits|is missing from its log/.test(error.message)
          ? []
          : Promise.reject(error),
      );
  const create = statements("drop table if exists target", "create table target as select * from given");
  return { ...drop, read, next: delta(create, MODELS.overwrite) };
}

export const OPERATIONS = {
  errorIfExists: save("errorIfExists"),
  "errorIfExists with partitions": save("errorIfExists", { partitionBy: ["day"] }),
  ignore: save("ignore"),
  overwrite: save("overwrite"),
  "overwrite, then append": { ...save("overwrite"), retry: save("append") },
  append: save("append"),
  "append, then overwrite": { ...save("append"), retry: save("overwrite") },
  overwritePartitions: save("overwritePartitions", { partitionBy: ["day"] }),
  "errorIfExists of one file": save("errorIfExists", { singleFile: true }),
  "overwrite of one file": save("overwrite", { singleFile: true }),
  fileSink: copyingQuery(),
  "Delta create": deltaCreate,
  "Delta append": delta(saveDelta("append"), MODELS.append),
  "Delta overwrite": deltaOverwrite,
  "Delta upsert": delta(upsert, upserted),
  "Delta upsert that creates the table": deltaUpsertCreate,
  "Delta sink with a key": delta(upsertBySink, upserted),
  "Delta overwriteSchema": delta(
    (writer, target) =>
      rddOf(writer).saveAsDeltaTable(target, { mode: "overwrite", overwriteSchema: true, partitionBy: "day" }),
    MODELS.overwrite,
  ),
  "Delta refresh": deltaRefresh(),
  "Delta restore": deltaRestore(),
  "Delta setProperties": {
    ...delta((writer, target) => tableOf(writer, target).setProperties({ owner: writer.name }), unchanged),
    retry: deltaOverwrite,
  },
  "Delta append that removes the log": deltaLogCleanup(),
  "Delta delete": delta(
    (writer, target) => tableOf(writer, target).delete("day = $day", { day: writer.rows.at(-1)!.day }),
    (before, { rows }) => before.filter(({ day }) => day !== rows.at(-1)!.day),
  ),
  "Delta merge": delta(
    statements(
      "merge into target t using given s on t.id = s.id when matched then update set * when not matched then insert *",
    ),
    upserted,
  ),
  "Delta replace": delta(statements("create or replace table target as select * from given"), MODELS.overwrite),
  "Delta drop": deltaDrop(),
  "Delta drop, then insert": {
    ...deltaDrop(),
    retry: delta(statements("insert into target select * from given"), (before, { rows }) =>
      before.length === 0 ? undefined : [...before, ...rows],
    ),
  },
  "Delta optimize": delta((writer, target) => tableOf(writer, target).optimize(), unchanged),
  "Delta vacuum": deltaVacuum(),
} satisfies Record<string, Operation>;
