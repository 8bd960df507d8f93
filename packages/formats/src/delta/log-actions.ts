/** Reads the actions of commits and checkpoints in tasks. See "Actions" in Delta's PROTOCOL.md. */

import type { InputFile } from "volley/extend";
import { entriesOf, type Field, isRecord, type ValueType } from "volley/schema";
import { jsonReader } from "../json/json-reader.js";
import { readParquet } from "../parquet/parquet-reader.js";
import { BadRecords } from "../read/bad-records.js";
import { PulledRows } from "../read/pulled-rows.js";
import { damagedFile } from "../read/random-access.js";
import { mapMetadata } from "../table/column-mapping.js";
import type { FileBlock, TableField, TableType } from "../table/table-snapshot.js";
import type { Protocol } from "./protocol.js";

export type StringMap = Readonly<Record<string, string | null>>;

export interface VectorDescriptor {
  readonly storageType: string;
  readonly pathOrInlineDv: string;
  readonly offset?: number;
  readonly sizeInBytes: number;
  readonly cardinality: number;
}

export interface FileAction {
  /** A URI, which is usually relative to the table. */
  readonly path: string;
  readonly partitionValues?: StringMap | undefined;
  readonly deletionVector?: VectorDescriptor | undefined;
  /** In bytes. */
  readonly size?: number | undefined;
  /** JSON text. See "Per-file Statistics". */
  readonly stats?: string | undefined;
  /** Not part of the log: the count in `stats`, which includes deleted rows. */
  readonly numRecords?: number | undefined;
  readonly tags?: StringMap | undefined;
  /** False if the commit only moves rows between files. */
  readonly dataChange?: boolean;
  readonly modificationTime?: number;
  readonly deletionTimestamp?: number;
  readonly extendedFileMetadata?: boolean;
}

export interface Metadata {
  readonly id?: string;
  readonly description?: string | undefined;
  readonly format?: { readonly provider: string; readonly options?: StringMap };
  readonly schemaString: string;
  readonly partitionColumns: readonly string[];
  readonly configuration?: StringMap;
  readonly createdTime?: number;
}

/** The last batch that an application has written. See "Transaction Identifiers". */
export interface Txn {
  readonly appId: string;
  readonly version: number | bigint;
  readonly lastUpdated?: number;
}

/** Exactly one property is set. */
export interface Action {
  readonly add?: FileAction;
  readonly remove?: FileAction;
  /** Not part of the log: `add` actions of a checkpoint, at the details "files" and "statistics". */
  readonly block?: FileBlock;
  /** A file of the change feed. Volley writes this action, but does not read it. */
  readonly cdc?: FileAction;
  readonly metaData?: Metadata;
  readonly protocol?: Protocol;
  readonly txn?: Txn;
  readonly domainMetadata?: { readonly domain: string; readonly removed?: boolean };
  /** A file with `add` actions of a checkpoint. The path is a URI, which is usually relative to `_sidecars`. */
  readonly sidecar?: { readonly path: string };
  /** Its fields are up to the writer. Only `actionsOfLine` returns it. */
  readonly commitInfo?: Readonly<Record<string, unknown>>;
}

/** A filter skips a block as a whole if it can, and otherwise tests its files in one query. */
const FILES_PER_BLOCK = 4096;

const TEXT = { kind: "string" } as const;
const INT = { kind: "int32" } as const;
const LONG = { kind: "bigint" } as const;
const FLAG = { kind: "boolean" } as const;
const STRINGS: ValueType = { kind: "list", item: TEXT };
const TEXT_MAP: ValueType = { kind: "map", key: TEXT, value: TEXT };
const FILE_FIELDS = {
  path: TEXT,
  partitionValues: TEXT_MAP,
  size: LONG,
  dataChange: FLAG,
  tags: TEXT_MAP,
  deletionVector: struct({ storageType: TEXT, pathOrInlineDv: TEXT, offset: INT, sizeInBytes: INT, cardinality: LONG }),
  baseRowId: LONG,
  defaultRowCommitVersion: LONG,
};

/** The actions that make up the state of a table, with all of their fields. See "Checkpoint Schema". */
export const STATE_COLUMNS = struct({
  txn: struct({ appId: TEXT, version: LONG, lastUpdated: LONG }),
  add: struct({ ...FILE_FIELDS, modificationTime: LONG, stats: TEXT, clusteringProvider: TEXT }),
  remove: struct({ ...FILE_FIELDS, deletionTimestamp: LONG, extendedFileMetadata: FLAG }),
  metaData: struct({
    id: TEXT,
    name: TEXT,
    description: TEXT,
    format: struct({ provider: TEXT, options: TEXT_MAP }),
    schemaString: TEXT,
    partitionColumns: STRINGS,
    configuration: TEXT_MAP,
    createdTime: LONG,
  }),
  protocol: struct({ minReaderVersion: INT, minWriterVersion: INT, readerFeatures: STRINGS, writerFeatures: STRINGS }),
  domainMetadata: struct({ domain: TEXT, configuration: TEXT, removed: FLAG }),
}).fields;

const COLUMNS: readonly Field[] = [...STATE_COLUMNS, { name: "sidecar", type: struct({ path: TEXT }) }];

function struct(types: Readonly<Record<string, ValueType>>) {
  return { kind: "struct", fields: Object.entries(types).map(([name, type]) => ({ name, type })) } as const;
}

/**
 * How much of a log is read: nothing about files; the files without their statistics, which make up most of a log; the
 * files with them; or also the `remove` actions of checkpoints, which matter only to vacuum and to the next checkpoint.
 */
export type LogDetail = "metadata" | "files" | "statistics" | "tombstones";

/** Yields the actions in order. */
export function* readActions(detail: LogDetail, files: readonly InputFile[]): Generator<Action> {
  const without = (...names: string[]) => COLUMNS.filter(({ name }) => !names.includes(name));
  const inCommits = detail === "metadata" ? without("add", "remove") : COLUMNS;
  const inCheckpoints = detail === "files" || detail === "statistics" ? without("remove") : inCommits;
  for (const file of files) {
    const isCheckpoint = file.path.endsWith(".parquet");
    // The order of a checkpoint's actions does not matter, so its files can be collected in blocks.
    const packed: FileAction[] = [];
    for (const action of actionsOf(file, inCheckpoints, inCommits)) {
      const add = detail === "tombstones" ? undefined : action.add;
      if (add?.stats !== undefined)
        Object.assign(add, { numRecords: countIn(add.stats), stats: detail === "files" ? undefined : add.stats });
      if (add === undefined || !isCheckpoint || !canPack(add)) yield action;
      else if (packed.push(add) === FILES_PER_BLOCK) yield { block: pack(packed.splice(0)) };
    }
    if (packed.length > 0) yield { block: pack(packed) };
  }
}

function* actionsOf(file: InputFile, inCheckpoints: typeof COLUMNS, inCommits: typeof COLUMNS): Generator<Action> {
  for (const line of readLines(file, inCheckpoints)) yield* stateActions(line, inCommits);
}

/** The planner must see deletion vectors and files in other stores, and the rest must fit in lines of JSON. */
function canPack(add: FileAction): boolean {
  if (add.deletionVector !== undefined || add.stats?.includes("\n") || /^[\w+.-]+:/.test(add.path)) return false;
  return Object.values(add).every((value) => typeof value !== "bigint");
}

function pack(adds: FileAction[]): FileBlock {
  adds.sort((a, b) => (a.path < b.path ? -1 : 1));
  const partitions: StringMap[] = [];
  const keyToIndex = new Map<string, number>();
  const partitionIndexes = adds.map(({ partitionValues = {} }) => {
    const key = JSON.stringify(partitionValues);
    const index = keyToIndex.get(key) ?? partitions.push(partitionValues) - 1;
    keyToIndex.set(key, index);
    return index;
  });
  return {
    adds: adds.map((add) => JSON.stringify({ ...add, partitionValues: undefined, stats: undefined })).join("\n"),
    statistics: adds.map(({ stats = "" }) => stats).join("\n"),
    partitions,
    partitionIndexes,
    bytes: adds.reduce((sum, { size = 0 }) => sum + size, 0),
  };
}

/** Yields the lines of a commit, or the rows of a checkpoint with the given actions. */
export function readLines(file: InputFile, columns: readonly Field[]): Iterable<unknown> {
  const badRecords = new BadRecords({
    add({ path, reason }) {
      throw damagedFile(path, reason);
    },
  });
  const context = { type: undefined, schema: undefined, columns: undefined, reference: undefined, badRecords };
  // A commit has at least one action. Skipping an empty file would return the rows of another version.
  if (file.size === 0) throw damagedFile(file.path, "it is empty");
  const range = { file, start: 0, length: file.size };
  if (file.path.endsWith(".json")) return new PulledRows(jsonReader.read(range, context, { encoding: undefined }));
  const fields = columns.map(storedField);
  return new PulledRows(readParquet(range, context, { mapMetadata: (stored) => mapMetadata(stored, fields) }));
}

/** Returns the actions of one parsed line of a commit. */
export function actionsOfLine(line: unknown): Action[] {
  return isRecord(line) && isRecord(line["commitInfo"])
    ? [{ commitInfo: line["commitInfo"] }]
    : stateActions(line, COLUMNS);
}

function stateActions(line: unknown, columns: readonly Field[]): Action[] {
  if (!isRecord(line)) return [];
  return columns.filter(({ name }) => line[name]).map(({ name, type }) => ({ [name]: asJson(line[name], type) }));
}

function storedField({ name, type }: Field): TableField {
  const stored: TableType =
    type.kind === "struct"
      ? { kind: "struct", fields: type.fields.map(storedField) }
      : { kind: "primitive", name: "any" };
  return { name, physicalName: name, type: stored };
}

/** Returns the value as a commit would have it: with objects for maps, numbers for integers, and without null fields. */
function asJson(value: unknown, type: ValueType): unknown {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (type.kind === "map") return Object.fromEntries(entriesOf(value) ?? []);
  if (type.kind !== "struct" || !isRecord(value)) return value;
  const fields: Record<string, unknown> = {};
  for (const { name, type: fieldType } of type.fields) {
    const field = value[name];
    if (field !== null && field !== undefined) fields[name] = asJson(field, fieldType);
  }
  return fields;
}

function countIn(statistics: string): number | undefined {
  const digits = /^\{"numRecords":(\d{1,15})[,}]/.exec(statistics)?.[1];
  if (digits !== undefined) return Number(digits);
  try {
    const { numRecords } = JSON.parse(statistics) as { numRecords: number };
    return Number.isSafeInteger(numRecords) && numRecords >= 0 ? numRecords : undefined;
  } catch {
    // Statistics are optional, so the rows of this file are counted by reading it.
    return undefined;
  }
}
