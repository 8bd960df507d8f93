/** Decodes manifest lists and manifests. See the sections of those names in the Iceberg Table Spec. */

import { type InputFile, readFileRange } from "volley/extend";
import type { AvroType } from "../avro/avro-schema.js";
import { decoding } from "../read/random-access.js";
import { openAvroFile } from "./avro-file.js";
import { fileStatistics, type Metrics } from "./file-statistics.js";
import { type StoredValue, textOfStored } from "./stored-values.js";
import type { FieldPath, PartitionField, SnapshotMetadata } from "./table-metadata.js";

const DELETED = 2;
const CONTENTS = ["data", "positions", "equality"] as const;
/** The id of the column `file_path` in a position delete file. */
const FILE_PATH_ID = 2147483546;

/** What a manifest list says about a manifest. */
export interface ManifestInfo {
  readonly path: string;
  readonly size?: number | undefined;
  readonly specId?: number | undefined;
  /** The entries inherit it. */
  readonly sequenceNumber: bigint;
  /** The number of entries that are not deleted. */
  readonly liveCount?: number | undefined;
}

/** A data file or a delete file of a snapshot. */
export interface ManifestEntry {
  readonly content: (typeof CONTENTS)[number];
  /** As the manifest has it. */
  readonly path: string;
  readonly size: number;
  readonly recordCount: number;
  readonly sequenceNumber: bigint;
  readonly specId: number;
  /** The text of the value of each field of the spec. */
  readonly partition: readonly (string | null)[];
  readonly equalityIds?: readonly number[] | undefined;
  /** Set if position deletes concern only this data file. */
  readonly dataPath?: string | undefined;
  /** The place of a deletion vector in its Puffin file. */
  readonly blob?: { readonly offset: number; readonly size: number } | undefined;
  readonly statistics?: string | undefined;
}

export interface ManifestContext extends Pick<SnapshotMetadata, "idToPath" | "idToSpec"> {
  /** The fields whose statistics are wanted, or undefined for no statistics. */
  readonly statisticsOf: ReadonlyMap<number, FieldPath> | undefined;
}

interface StoredManifest extends Record<string, unknown> {
  readonly manifest_path: string;
  readonly partition_spec_id: number;
  readonly sequence_number?: bigint | null;
}

interface StoredEntry {
  readonly status: number;
  readonly sequence_number?: bigint | null;
  readonly data_file: Metrics & {
    readonly content?: number | null;
    readonly file_path: string;
    readonly file_format: string;
    readonly file_size_in_bytes: bigint;
    readonly partition: Record<string, StoredValue | null>;
    readonly key_metadata?: Buffer | null;
    readonly equality_ids?: readonly (number | bigint)[] | null;
    readonly referenced_data_file?: string | null;
    readonly content_offset?: bigint | null;
    readonly content_size_in_bytes?: bigint | null;
  };
}

/** Throws an Error if the list is invalid or unsupported. */
export function parseManifestList(bytes: Uint8Array): ManifestInfo[] {
  return Array.from(openAvroFile(bytes).records() as Iterable<StoredManifest>, (manifest) => {
    if (typeof manifest.manifest_path !== "string") throw new Error("it is not a manifest list");
    requireUnencrypted(manifest["key_metadata"] as Buffer | null);
    // Older writers have other names for the counts.
    const [added, existing] = ["added", "existing"].map(
      (status) => (manifest[`${status}_files_count`] ?? manifest[`${status}_data_files_count`]) as number | null,
    );
    return {
      path: manifest.manifest_path,
      size: Number(manifest["manifest_length"]),
      specId: manifest.partition_spec_id,
      sequenceNumber: manifest.sequence_number ?? 0n,
      liveCount: added == null || existing == null ? undefined : added + existing,
    };
  });
}

/** Runs in a task. Yields the entries of the files that belong to the snapshot. */
export function* readManifests(
  context: ManifestContext,
  manifests: readonly { readonly file: InputFile; readonly info: ManifestInfo }[],
): Generator<ManifestEntry> {
  for (const { file, info } of manifests)
    yield* decoding(file.path, () => parseManifest(readFileRange(file, 0, file.size), info, context));
}

function parseManifest(bytes: Uint8Array, info: ManifestInfo, context: ManifestContext): ManifestEntry[] {
  const { schema, metadata, records } = openAvroFile(bytes);
  const specId = info.specId ?? Number(metadata.get("partition-spec-id") ?? 0);
  const spec = context.idToSpec.get(specId);
  if (spec === undefined) throw new Error(`the table has no partition spec with its id ${specId}`);
  const names = partitionNames(schema, spec);
  const types = spec.map(({ transform, sourceId = -1 }) =>
    transform === "identity" || transform === "truncate" ? context.idToPath.get(sourceId)?.at(-1)?.type : undefined,
  );
  const entries: ManifestEntry[] = [];
  for (const { status, sequence_number: sequenceNumber, data_file: file } of records() as Iterable<StoredEntry>) {
    if (status === DELETED) continue;
    const content = CONTENTS[file.content ?? 0];
    if (content === undefined) throw new Error(`unsupported content type ${file.content} of ${file.file_path}`);
    if (!(status >= 0 && status < DELETED && file.record_count >= 0n) || typeof file.file_path !== "string")
      throw new Error("it has an invalid entry");
    const partition = names.map((name) => (name === undefined ? null : file.partition[name]!));
    const { statisticsOf } = context;
    entries.push({
      content,
      path: file.file_path,
      size: Number(file.file_size_in_bytes),
      recordCount: Number(file.record_count),
      sequenceNumber: sequenceNumber ?? info.sequenceNumber,
      specId,
      partition: partition.map((value, at) => (value === null ? null : textOfStored(types[at], value))),
      ...formatDetails(file, content),
      ...(content === "data" && statisticsOf && { statistics: fileStatistics(file, spec, partition, statisticsOf) }),
    });
  }
  // A file that is cut off after a block is still valid Avro.
  if (entries.length < (info.liveCount ?? 0))
    throw new Error(`it has ${entries.length} files, but the manifest list says ${info.liveCount}`);
  return entries;
}

function formatDetails(file: StoredEntry["data_file"], content: ManifestEntry["content"]): Partial<ManifestEntry> {
  requireUnencrypted(file.key_metadata);
  const {
    file_format: format,
    referenced_data_file: dataPath,
    content_offset: offset,
    content_size_in_bytes: size,
  } = file;
  if (content === "positions" && format.toUpperCase() === "PUFFIN") {
    if (dataPath == null || offset == null || size == null || offset < 0n || size < 8n)
      throw new Error("it has an invalid deletion vector");
    return { dataPath, blob: { offset: Number(offset), size: Number(size) } };
  }
  if (format.toUpperCase() !== "PARQUET")
    throw new Error(
      `${file.file_path} has the unsupported format ${format}. Volley reads only the Parquet files of Iceberg tables`,
    );
  if (content === "data") return {};
  if (content === "equality") {
    if (!file.equality_ids?.length) throw new Error("an equality delete file names no fields");
    return { equalityIds: file.equality_ids.map(Number) };
  }
  const [lower, upper] = [file.lower_bounds, file.upper_bounds].map((bounds) =>
    bounds?.find(({ key }) => key === FILE_PATH_ID)?.value.toString(),
  );
  // Some writers cut the upper bound off without raising it, so equal bounds must also look like a whole path.
  return { dataPath: dataPath ?? (lower === upper && lower?.endsWith(".parquet") ? lower : undefined) };
}

/** Returns the name that each field of the spec has in the manifest. Avro allows fewer names than Iceberg. */
function partitionNames(schema: AvroType, spec: readonly PartitionField[]): (string | undefined)[] {
  const fieldsOf = (type: AvroType | undefined) => {
    const record = type?.kind === "union" ? type.branches.find(({ kind }) => kind === "record") : type;
    return record?.kind === "record" ? (record.fields as { name: string; type: AvroType; "field-id"?: number }[]) : [];
  };
  const child = (type: AvroType | undefined, name: string) => fieldsOf(type).find((field) => field.name === name)?.type;
  const file = child(schema, "data_file");
  if (file === undefined) throw new Error("it is not a manifest");
  const fields = fieldsOf(child(file, "partition"));
  return spec.map(({ fieldId, transform }, index) => {
    const found = fields.find((field, at) =>
      field["field-id"] === undefined ? at === index : field["field-id"] === fieldId,
    );
    if (found === undefined && transform !== "void") throw new Error(`it lacks the partition field ${fieldId}`);
    return found?.name;
  });
}

function requireUnencrypted(keyMetadata: Buffer | null | undefined): void {
  if (keyMetadata?.length) throw new Error("encrypted Iceberg tables are not supported");
}
