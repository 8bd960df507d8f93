/**
 * A query's checkpoint directory:
 *
 *     metadata             the query's id and shape, and the sources' initial offsets
 *     epochs/<e>           one per start; a query that finds a later epoch than its own is fenced
 *     offsets/<n>          the plan of batch n
 *     writes/<n>           the plan with which the sinks are called; until it exists, a restart may replace the plan
 *     commits/<n>          written when the sink has batch n
 *     state/<n>-<e>        the segments of batch n: one object per stateful operator and partition
 *     sources/<i>/<k>-<e>  the logs of file and iterable sources
 *     sources/<i>-left     the rows that a run has taken from an iterable and not committed
 *     sinks/<hash>         the last batch that a Delta sink has committed to a table
 *     sinks/<hash>-keys-*  the keys of its last two batches, in complete mode
 *
 * The records that a sink or a later batch depends on are created exclusively, and all other names contain the epoch. A fenced query that has not noticed yet
 * therefore cannot overwrite anything that its successor depends on.
 */

import { randomUUID } from "node:crypto";
import { VolleyError } from "volley";
import type { StorageDirectory } from "volley/extend";
import { claimDirectory, type DirectoryClaim, lastEntry } from "volley/internal";
import { type Offset, sameOffset } from "../core/log-records.js";
import { damaged, encodeRecord, readRecord } from "./checksum.js";
import { describePart, findChanges, findSwapped, type PartChanges, type PartIdentity } from "./match-parts.js";
import type { StoredCommit, StoredPlan } from "./record-layout.js";
import { oldestRetained, removeOldEntries } from "./retention.js";

/** A new format needs a recording: see `npm run record checkpoint`. */
const FORMAT_VERSION = 4;
const OLDEST_FORMAT_VERSION = 3;

/** The parts of a query that can change between runs only with `allowChanges`. */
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

type Changes = Readonly<Record<"sources" | "operators", PartChanges>>;

/** Supplies the settings of a checkpoint, or of a source, that does not exist yet. */
interface Defaults {
  readonly numPartitions: number;
  initialOffset(source: PartIdentity): Promise<Offset>;
}

export class Checkpoint {
  readonly directory: StorageDirectory;
  readonly metadata: QueryMetadata;
  readonly changes: Changes;
  readonly epoch: number;
  /** Releases the lock. */
  readonly close: () => Promise<void>;
  readonly #claim: DirectoryClaim;

  private constructor(directory: StorageDirectory, metadata: QueryMetadata, changes: Changes, claim: DirectoryClaim) {
    this.directory = directory;
    this.metadata = metadata;
    this.changes = changes;
    this.epoch = claim.epoch;
    this.close = claim.release;
    this.#claim = claim;
  }

  /** Takes over the directory. A query that does not match is rejected before it can fence another. */
  static async open(
    directory: StorageDirectory,
    shape: QueryShape,
    defaults: Defaults,
    allowChanges: readonly string[],
  ): Promise<Checkpoint> {
    let stored!: QueryMetadata;
    let changes!: Changes;
    let addedOffsets!: Offset[];
    const claim = await claimDirectory(directory, async () => {
      stored = await loadMetadata(directory, shape, defaults);
      changes = requireMatch(directory.path, stored, shape, allowChanges);
      await requireNoOpenBatchForNewTable(directory, changes);
      addedOffsets = await Promise.all(changes.sources.added.map(defaults.initialOffset));
    });
    if (claim === undefined) {
      throw new VolleyError(
        "CHECKPOINT_IN_USE",
        `another query is using the checkpoint ${directory.path}. Stop it, or use another checkpointLocation`,
      );
    }
    try {
      // The query may have added names, topics or parts, which the next run must find.
      const metadata = {
        ...stored,
        numPartitions: shape.numPartitions ?? stored.numPartitions,
        formatVersion: FORMAT_VERSION,
        sources: changes.sources.parts,
        operators: changes.operators.parts,
        initialOffsets: [...stored.initialOffsets, ...addedOffsets],
      };
      if (!sameOffset(metadata, stored)) await directory.write("metadata", encodeRecord(metadata));
      return new Checkpoint(directory, metadata, changes, claim);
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
  async append(log: "offsets" | "commits", record: StoredPlan | StoredCommit): Promise<boolean> {
    await this.requireOwnership();
    return this.directory.create(`${log}/${record.batchId}`, encodeRecord(record));
  }

  /** Replaces the plan of a batch that no sink has seen. */
  async replacePlan(plan: StoredPlan): Promise<void> {
    await this.requireOwnership();
    await this.directory.write(`offsets/${plan.batchId}`, encodeRecord(plan));
  }

  /** Records that the sinks are called with this plan. Returns false if they were called with another one. */
  async logWrite(plan: StoredPlan): Promise<boolean> {
    await this.requireOwnership();
    const name = `writes/${plan.batchId}`;
    if (await this.directory.create(name, encodeRecord(plan))) return true;
    const fixed = await readRecord<StoredPlan>(this.directory, name);
    // The two records differ in their layout if parts have been added or removed since.
    const isSameEnd = (end: Offset, id: number) =>
      this.metadata.sources[id]?.isRemoved || sameOffset(end, plan.end[id]);
    return fixed.clockMs === plan.clockMs && fixed.end.every(isSameEnd);
  }

  async removeOldBatches(latest: number): Promise<void> {
    const oldest = oldestRetained(latest);
    if (oldest === undefined) return;
    // Later commits refer only to these segments and to newer ones.
    const { states } = await readRecord<StoredCommit>(this.directory, `commits/${oldest}`);
    const inUse = states.flatMap((state) => state?.segments.map((segment) => segment.name) ?? []);
    for (const log of ["commits", "offsets", "writes"]) await removeOldEntries(this.directory, log, latest);
    await removeOldEntries(this.directory, "state", latest, inUse);
  }
}

/** Returns the last commit, and the batch after it if that was planned. `isSeen` tells whether a sink may have it. */
export async function lastRecords(
  directory: StorageDirectory,
): Promise<{ commit: StoredCommit | undefined; open: StoredPlan | undefined; isSeen: boolean }> {
  const lastCommit = await lastEntry(directory, "commits");
  const lastPlan = await lastEntry(directory, "offsets");
  if (lastPlan < lastCommit) throw damaged(`${directory.path}/offsets/${lastCommit}`, "is missing");
  // A fenced query may have added a record between the two listings, so the commit is chosen by the plan.
  const plan = lastPlan < 0 ? undefined : await readRecord<StoredPlan>(directory, `offsets/${lastPlan}`);
  const committed = lastPlan === lastCommit ? lastCommit : lastPlan - 1;
  const commit = committed < 0 ? undefined : await readRecord<StoredCommit>(directory, `commits/${committed}`);
  if (plan === undefined || committed === lastPlan) return { commit, open: undefined, isSeen: false };
  if ((await directory.read(`writes/${lastPlan}`)) === undefined)
    return { commit, open: plan, isSeen: !plan.logsWrite };
  return { commit, open: await readRecord<StoredPlan>(directory, `writes/${lastPlan}`), isSeen: true };
}

export async function readMetadata(directory: StorageDirectory): Promise<QueryMetadata> {
  const metadata = await readRecord<QueryMetadata>(directory, "metadata");
  if (metadata.formatVersion >= OLDEST_FORMAT_VERSION && metadata.formatVersion <= FORMAT_VERSION) return metadata;
  const age = metadata.formatVersion > FORMAT_VERSION ? "newer" : "older";
  throw new VolleyError(
    "CHECKPOINT_MISMATCH",
    `the checkpoint ${directory.path} has the format version ${metadata.formatVersion}, but this version of Volley reads ` +
      `only ${OLDEST_FORMAT_VERSION} to ${FORMAT_VERSION}. Continue with the ${age} version that wrote it, or use a new checkpointLocation, which starts without state and may repeat or skip input`,
  );
}

async function loadMetadata(directory: StorageDirectory, shape: QueryShape, defaults: Defaults) {
  if ((await lastEntry(directory, "offsets")) < 0 && (await directory.read("metadata")) === undefined) {
    const { numPartitions = defaults.numPartitions } = shape;
    const initialOffsets = await Promise.all(shape.sources.map(defaults.initialOffset));
    const metadata = { formatVersion: FORMAT_VERSION, queryId: randomUUID(), ...shape, numPartitions, initialOffsets };
    await directory.create("metadata", encodeRecord(metadata));
  }
  return readMetadata(directory);
}

/** The rows of an open batch would be joined with a table that is still empty. */
async function requireNoOpenBatchForNewTable(directory: StorageDirectory, { operators }: Changes): Promise<void> {
  const join = operators.added.find(({ kind }) => kind === "tableJoin");
  if (join === undefined || (await lastRecords(directory)).open === undefined) return;
  throw new VolleyError(
    "CHECKPOINT_MISMATCH",
    `the ${describePart(join)} cannot be added while the checkpoint ${directory.path} has an unfinished batch. ` +
      "Run the query without it once more, and end it with stop({ drain: true })",
  );
}

function mismatch(path: string, what: string, was: unknown, is: unknown, advice: string) {
  return new VolleyError(
    "CHECKPOINT_MISMATCH",
    `the checkpoint ${path} was written with ${what} ${was}, but this query has ${is}. ${advice}`,
  );
}

function requireMatch(path: string, stored: QueryMetadata, shape: QueryShape, allowed: readonly string[]): Changes {
  const changesOf = (kind: keyof Changes, what: string) => {
    const changes = findChanges(stored[kind], shape[kind]);
    if (changes !== undefined && (allowed.includes(kind) || changes.added.length + changes.removed.length === 0))
      return changes;
    const option = `give writeStream the option allowChanges: ["${kind}"]`;
    const advice =
      changes === undefined
        ? "Undo the change, or use a new checkpointLocation, which starts without state and may repeat or skip input. Only parts of a typed stream that have a name can be added or removed, and " +
          `a changed part needs a new name, so call name() on them (for an existing part, in a run of its own) and ${option}`
        : `To keep the other parts, start the new ones empty and discard the missing ones, ${option}`;
    const list = (parts: readonly PartIdentity[]) =>
      `[${parts.flatMap((part) => (part.isRemoved ? [] : describePart(part))).join(", ")}]`;
    throw mismatch(path, what, list(stored[kind]), list(shape[kind]), advice);
  };
  const { numPartitions } = stored;
  const sources = changesOf("sources", "the sources");
  const operators = changesOf("operators", "the stateful operators");
  const swapped = findSwapped(stored.operators, operators);
  if (swapped !== undefined) {
    throw new VolleyError(
      "CHECKPOINT_MISMATCH",
      `the query has more than one ${describePart(swapped)}, in another order than in the checkpoint ${path}, so they would ` +
        'swap their state. Call .name("...") on each, and each keeps the state that its code has computed',
    );
  }
  if (!allowed.includes("numPartitions") && numPartitions !== (shape.numPartitions ?? numPartitions)) {
    const advice = 'To repartition the state, give writeStream the option allowChanges: ["numPartitions"]';
    throw mismatch(path, "numPartitions", numPartitions, shape.numPartitions, advice);
  }
  return { sources, operators };
}
