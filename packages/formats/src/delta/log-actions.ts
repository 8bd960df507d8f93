/** Reads the actions of commits and checkpoints in tasks. See "Actions" in Delta's PROTOCOL.md. */

import type { DeltaField, DeltaType, InputFile } from "volley/extend";
import { jsonReader } from "../json/json-reader.js";
import { readParquet } from "../parquet/parquet-reader.js";
import { BadRecords } from "../read/bad-records.js";
import { damagedFile } from "../read/random-access.js";
import { mapMetadata } from "./column-mapping.js";
import type { Protocol } from "./protocol.js";

/** JSON has objects where a checkpoint has maps. */
export type StringMap = Readonly<Record<string, string | null>> | ReadonlyMap<string, string | null>;

export interface VectorDescriptor {
  readonly storageType: string;
  readonly pathOrInlineDv: string;
  readonly offset?: number | null;
  readonly sizeInBytes: number;
  readonly cardinality: number | bigint;
}

export interface FileAction {
  /** A URI, which is usually relative to the table. */
  readonly path: string;
  readonly partitionValues?: StringMap | null | undefined;
  readonly deletionVector?: VectorDescriptor | null | undefined;
  /** In bytes. */
  readonly size?: number | bigint | null | undefined;
  /** JSON text. See "Per-file Statistics". */
  readonly stats?: string | null | undefined;
}

export interface Metadata {
  readonly schemaString: string;
  readonly partitionColumns: readonly string[];
  readonly configuration?: StringMap | null;
}

/** Exactly one property is set. */
export interface Action {
  readonly add?: FileAction;
  readonly remove?: FileAction;
  readonly metaData?: Metadata;
  readonly protocol?: Protocol;
  /** A file with `add` actions of a checkpoint. The path is a URI, which is usually relative to `_sidecars`. */
  readonly sidecar?: { readonly path: string };
}

/** The parts of a checkpoint that are read. Its `remove` actions only tell VACUUM what to delete. */
function checkpointColumns(withStatistics: boolean): DeltaField[] {
  return Object.entries({
    add: ["path", "partitionValues", "deletionVector", "size", ...(withStatistics ? ["stats"] : [])],
    metaData: ["schemaString", "partitionColumns", "configuration"],
    protocol: ["minReaderVersion", "readerFeatures", "minWriterVersion", "writerFeatures"],
    sidecar: ["path"],
  }).map(([action, names]) =>
    field(action, { kind: "struct", fields: names.map((name) => field(name, { kind: "primitive", name: "any" })) }),
  );
}

function field(name: string, type: DeltaType): DeltaField {
  return { name, physicalName: name, type };
}

/** Yields the actions that matter to a reader, in order. Statistics make up most of a log. */
export function* readActions(withStatistics: boolean, files: readonly InputFile[]): Generator<Action> {
  const badRecords = new BadRecords({
    add({ path, reason }) {
      throw damagedFile(path, reason);
    },
  });
  const context = { type: undefined, schema: undefined, columns: undefined, reference: undefined, badRecords };
  for (const file of files) {
    // A commit has at least one action. Skipping an empty file would return the rows of another version.
    if (file.size === 0) throw damagedFile(file.path, "it is empty");
    const range = { file, start: 0, length: file.size };
    const rows = file.path.endsWith(".json")
      ? jsonReader.read(range, context, { encoding: undefined })
      : readParquet(range, context, {
          mapMetadata: (stored) => mapMetadata(stored, checkpointColumns(withStatistics)),
        });
    for (const { add, remove, metaData, protocol, sidecar } of rows as Iterable<Action>) {
      if (add) yield { add: { ...identityOf(add), size: add.size, stats: withStatistics ? add.stats : undefined } };
      if (remove) yield { remove: identityOf(remove) };
      if (metaData) yield { metaData };
      if (protocol) yield { protocol };
      if (sidecar) yield { sidecar: { path: sidecar.path } };
    }
  }
}

function identityOf({ path, partitionValues, deletionVector }: FileAction): FileAction {
  return { path, partitionValues, deletionVector };
}
