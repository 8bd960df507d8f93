/**
 * A query's checkpoint directory:
 *
 *     metadata             the query's id and shape, and the sources' initial offsets
 *     epochs/<e>           one per start; a query that finds a later epoch than its own is fenced
 *     offsets/<n>          the plan of batch n
 *     commits/<n>          written when the sink has batch n
 *     state/<n>-<e>        the segments of batch n: one object per stateful operator and partition
 *     sources/<i>/<k>-<e>  the logs of file and iterable sources
 *
 * Log records are created exclusively, and all other names contain the epoch. A fenced query that has not noticed yet
 * therefore cannot overwrite anything that its successor depends on.
 */

import { randomUUID } from "node:crypto";
import { VolleyError } from "volley";
import { claimDirectory, type DirectoryClaim, lastEntry, type StorageDirectory } from "volley/extend";
import { type BatchCommit, type BatchPlan, type Offset, sameOffset } from "../core/log-records.js";
import { damaged, encodeRecord, readRecord } from "./checksum.js";
import { describePart, matchParts, type PartIdentity } from "./match-parts.js";
import { oldestRetained, removeOldEntries } from "./retention.js";

const FORMAT_VERSION = 3;

/** The parts of a query that cannot change between runs. */
export interface QueryShape {
  readonly sources: readonly PartIdentity[];
  readonly operators: readonly PartIdentity[];
  /** Undefined accepts the checkpoint's number. */
  readonly numPartitions: number | undefined;
}

export interface QueryMetadata extends QueryShape {
  readonly formatVersion: number;
  readonly queryId: string;
  readonly numPartitions: number;
  readonly initialOffsets: readonly Offset[];
}

/** For each source and stateful operator of the checkpoint, its index in the query. */
type PartOrder = Readonly<Record<"sources" | "operators", readonly number[]>>;

/** Supplies the settings of a checkpoint that does not exist yet. */
type Defaults = () => Promise<Pick<QueryMetadata, "numPartitions" | "initialOffsets">>;

export class Checkpoint {
  readonly directory: StorageDirectory;
  readonly metadata: QueryMetadata;
  readonly order: PartOrder;
  readonly epoch: number;
  /** Releases the lock. */
  readonly close: () => Promise<void>;
  readonly #claim: DirectoryClaim;

  private constructor(directory: StorageDirectory, metadata: QueryMetadata, order: PartOrder, claim: DirectoryClaim) {
    this.directory = directory;
    this.metadata = metadata;
    this.order = order;
    this.epoch = claim.epoch;
    this.close = claim.release;
    this.#claim = claim;
  }

  /** Takes over the directory. A query that does not match is rejected before it can fence another. */
  static async open(
    directory: StorageDirectory,
    shape: QueryShape,
    defaults: Defaults,
    mayRepartition: boolean,
  ): Promise<Checkpoint> {
    let stored!: QueryMetadata;
    let order!: PartOrder;
    const claim = await claimDirectory(directory, async () => {
      stored = await loadMetadata(directory, shape, defaults);
      order = requireMatch(directory.path, stored, shape, mayRepartition);
    });
    if (claim === undefined) {
      throw new VolleyError(
        "CHECKPOINT_IN_USE",
        `another query is using the checkpoint ${directory.path}. Stop it, or use another checkpointLocation`,
      );
    }
    try {
      // The query may have added names or topics, which the next run must find.
      const metadata = {
        ...stored,
        numPartitions: shape.numPartitions ?? stored.numPartitions,
        sources: order.sources.map((index) => shape.sources[index]!),
        operators: order.operators.map((index) => shape.operators[index]!),
      };
      if (!sameOffset(metadata, stored)) await directory.write("metadata", encodeRecord(metadata));
      return new Checkpoint(directory, metadata, order, claim);
    } catch (error) {
      await claim.release();
      throw error;
    }
  }

  /** Throws CHECKPOINT_IN_USE if another query has started on this checkpoint since this one did. */
  async requireOwnership(): Promise<void> {
    if (!(await this.#claim.isFenced())) return;
    throw new VolleyError(
      "CHECKPOINT_IN_USE",
      `a newer query has taken over the checkpoint ${this.directory.path}. Give each query its own checkpointLocation`,
    );
  }

  /** Returns false if the record exists. */
  async append(log: "offsets" | "commits", record: BatchPlan | BatchCommit): Promise<boolean> {
    await this.requireOwnership();
    return this.directory.create(`${log}/${record.batchId}`, encodeRecord(record));
  }

  async removeOldBatches(latest: number): Promise<void> {
    const oldest = oldestRetained(latest);
    if (oldest === undefined) return;
    // Later commits refer only to these segments and to newer ones.
    const { states } = await readRecord<BatchCommit>(this.directory, `commits/${oldest}`);
    const inUse = states.flatMap((state) => state.segments.map((segment) => segment.name));
    for (const log of ["commits", "offsets"]) await removeOldEntries(this.directory, log, latest);
    await removeOldEntries(this.directory, "state", latest, inUse);
  }
}

/** Returns the last commit, and the batch after it if that was planned. */
export async function lastRecords(
  directory: StorageDirectory,
): Promise<{ commit: BatchCommit | undefined; open: BatchPlan | undefined }> {
  const lastCommit = await lastEntry(directory, "commits");
  const lastPlan = await lastEntry(directory, "offsets");
  if (lastPlan < lastCommit) throw damaged(`${directory.path}/offsets/${lastCommit}`, "is missing");
  // A fenced query may have added a record between the two listings, so the commit is chosen by the plan.
  const plan = lastPlan < 0 ? undefined : await readRecord<BatchPlan>(directory, `offsets/${lastPlan}`);
  const committed = lastPlan === lastCommit ? lastCommit : lastPlan - 1;
  const commit = committed < 0 ? undefined : await readRecord<BatchCommit>(directory, `commits/${committed}`);
  return { commit, open: committed === lastPlan ? undefined : plan };
}

export async function readMetadata(directory: StorageDirectory): Promise<QueryMetadata> {
  const metadata = await readRecord<QueryMetadata>(directory, "metadata");
  if (metadata.formatVersion === FORMAT_VERSION) return metadata;
  throw new VolleyError(
    "CHECKPOINT_MISMATCH",
    `the checkpoint ${directory.path} has the format version ${metadata.formatVersion}, but this version of Volley reads ` +
      `only ${FORMAT_VERSION}. Continue with the version that wrote it, or use a new checkpointLocation, which starts without state`,
  );
}

async function loadMetadata(directory: StorageDirectory, shape: QueryShape, defaults: Defaults) {
  if ((await lastEntry(directory, "offsets")) < 0 && (await directory.read("metadata")) === undefined) {
    const metadata = { formatVersion: FORMAT_VERSION, queryId: randomUUID(), ...shape, ...(await defaults()) };
    await directory.create("metadata", encodeRecord(metadata));
  }
  return readMetadata(directory);
}

function mismatch(
  path: string,
  what: string,
  was: unknown,
  is: unknown,
  advice = "Undo the change, or use a new checkpointLocation",
) {
  return new VolleyError(
    "CHECKPOINT_MISMATCH",
    `the checkpoint ${path} was written with ${what} ${was}, but this query has ${is}. ${advice}`,
  );
}

function requireMatch(path: string, stored: QueryMetadata, shape: QueryShape, mayRepartition: boolean): PartOrder {
  const orderOf = (what: string, was: readonly PartIdentity[], is: readonly PartIdentity[]) => {
    const order = matchParts(was, is);
    if (order !== undefined) return order;
    throw mismatch(path, what, `[${was.map(describePart).join(", ")}]`, `[${is.map(describePart).join(", ")}]`);
  };
  const { numPartitions } = stored;
  const sources = orderOf("the sources", stored.sources, shape.sources);
  const operators = orderOf("the stateful operators", stored.operators, shape.operators);
  if (!mayRepartition && numPartitions !== (shape.numPartitions ?? numPartitions)) {
    const advice = 'To repartition the state, give writeStream the option allowChanges: ["numPartitions"]';
    throw mismatch(path, "numPartitions", numPartitions, shape.numPartitions, advice);
  }
  return { sources, operators };
}
