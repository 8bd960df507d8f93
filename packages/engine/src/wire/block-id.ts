/**
 * Block names. On the wire and on disk, a block is identified by the string from `blockName`. `parseBlockName` extracts
 * only a known kind and numbers from such a string, so untrusted input never becomes a file path.
 */

export type BlockId =
  /**
   * A cached partition. An RDD that is computed from new values or random numbers, as after `unpersist`, gets the next
   * version. The first version is 0, which may be left out.
   */
  | { readonly kind: "rdd"; readonly rddId: number; readonly partition: number; readonly version?: number | undefined }
  /** A slice of the data passed to parallelize. Stored on the driver. */
  | { readonly kind: "source"; readonly rddId: number; readonly partition: number }
  /** A broadcast value. Stored on the driver. */
  | { readonly kind: "broadcast"; readonly broadcastId: number }
  /** The definition of a class whose instances are rows. Stored on the driver. */
  | { readonly kind: "class"; readonly classId: number }
  /** The concatenated segments written by one attempt of a map task. */
  | { readonly kind: "shuffle"; readonly shuffleId: number; readonly mapPartition: number; readonly attempt: number }
  /** A task's result that was too large for its report. */
  | { readonly kind: "result"; readonly taskId: number };

const NAME = /^([a-z]+)_(0|[1-9][0-9]{0,14})(?:_(0|[1-9][0-9]{0,14}))?(?:_(0|[1-9][0-9]{0,14}))?$/;

const FIELDS = {
  rdd: ["rddId", "partition"],
  source: ["rddId", "partition"],
  broadcast: ["broadcastId"],
  class: ["classId"],
  shuffle: ["shuffleId", "mapPartition", "attempt"],
  result: ["taskId"],
} as const;

const VERSIONED_RDD_FIELDS = [...FIELDS.rdd, "version"] as const;

/** `rdd_3_0`, `shuffle_1_2_0`, `broadcast_4`: Spark's names. */
export function blockName(id: BlockId): string {
  const fields: readonly string[] = id.kind === "rdd" && id.version ? VERSIONED_RDD_FIELDS : FIELDS[id.kind];
  return [id.kind, ...fields.map((field) => (id as unknown as Record<string, number>)[field])].join("_");
}

/** Parses a name returned by `blockName`. Returns undefined for any other string. */
export function parseBlockName(text: string): BlockId | undefined {
  const parts = text.length > 64 ? null : NAME.exec(text);
  const kind = parts?.[1];
  if (parts === null || kind === undefined || !Object.hasOwn(FIELDS, kind)) return undefined;
  const isVersioned = kind === "rdd" && parts[4] !== undefined && parts[4] !== "0";
  const fields = isVersioned ? VERSIONED_RDD_FIELDS : FIELDS[kind as keyof typeof FIELDS];
  const count = parts[4] !== undefined ? 3 : parts[3] !== undefined ? 2 : 1;
  if (fields.length !== count) return undefined;
  const id: Record<string, string | number> = { kind };
  for (let index = 0; index < count; index++) id[fields[index] as string] = Number(parts[index + 2]);
  return Object.freeze(id) as unknown as BlockId;
}
