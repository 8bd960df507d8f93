/** Streams the rows of an RDD to the driver, in order. A slow reader holds back the jobs. */

import { stageNodes } from "../compiler/lineage-traversal.js";
import { type CallSite, optionsToCallSite } from "../lib/call-sites/call-site.js";
import type { RddNode } from "../lineage/node.js";
import { collect } from "../operators/actions/collect.js";
import type { CallParams } from "../operators/narrow/map-async.js";
import { asComputation } from "./as-computation.js";
import type { RddBase } from "./rdd-base.js";
import type { ActionOptions, LineageServices } from "./rdd-context.js";

/** No further job starts while the results ahead of the reader have about this size. */
const WAITING_BYTES_MAX = 64 << 20;

interface PartitionJob {
  readonly block: Promise<Uint8Array | undefined>;
  /** Undefined while the job runs. */
  bytes: number | undefined;
}

/** Yields the block of each partition. */
async function* blocksOf(
  { services, node }: RddBase,
  site: CallSite,
  options: ActionOptions | undefined,
  abandoned: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const request = { node, sink: collect(), site, options, abandoned, action: {} };
  const readsAhead = !hasPaidCalls(services.lineage, node);
  const jobs: PartitionJob[] = [];
  let started = 0;
  let total = Number.POSITIVE_INFINITY;
  /** `estimatedBytes` stands for the size of each result that is still being computed. */
  const readAhead = (count: number, estimatedBytes: number) => {
    const waitingBytes = () => jobs.reduce((sum, { bytes }) => sum + (bytes ?? estimatedBytes), 0);
    const hasRoom = () => jobs.length < count && waitingBytes() < WAITING_BYTES_MAX;
    while (readsAhead && !abandoned.aborted && started < total && hasRoom()) startNext();
  };
  const startNext = () => {
    const partition = started++;
    const partitions = (numPartitions: number) => {
      total = numPartitions;
      // The other slots get their jobs as soon as the first job has counted the partitions and has been submitted.
      if (partition === 0) void Promise.resolve().then(() => readAhead(services.jobs.slotCount() - 1, 0));
      return partition < numPartitions ? [partition] : [];
    };
    const job: PartitionJob = {
      block: services.jobs.runJobBlocks({ ...request, partitions }).then(([block]) => block),
      bytes: undefined,
    };
    // The reader gets a failure when it reaches the partition. Until then, nothing more starts.
    job.block.then(
      (block) => (job.bytes = block?.byteLength),
      () => (job.bytes = WAITING_BYTES_MAX),
    );
    jobs.push(job);
  };
  while (jobs.length > 0 || started < total) {
    if (jobs.length === 0) startNext();
    const block = await jobs.shift()?.block;
    if (block === undefined || abandoned.aborted) return;
    readAhead(services.jobs.slotCount(), block.byteLength);
    yield block;
  }
}

/** A limit on calls suggests that they cost money, so none may be made for rows that the reader does not want. */
function hasPaidCalls(lineage: LineageServices, root: RddNode): boolean {
  return stageNodes(root, (node) => lineage.settingsOf(node).checkpointed?.node).some(({ params }) => {
    const { settings } = params as Partial<CallParams>;
    return settings?.budget !== undefined || settings?.rateLimit !== undefined;
  });
}

/** Buffered rows are returned without resuming the generator, which costs five times as much as a resolved promise. */
export function iterate<T>(
  rdd: RddBase,
  site: CallSite,
  options: ActionOptions | undefined,
): AsyncGenerator<T, void, undefined> {
  const controller = new AbortController();
  let rows: readonly T[] = [];
  let at = 0;
  /** The number of pending `next()` calls on the generator. Later calls must queue behind them to keep the order. */
  let waiting = 0;
  async function* rowByRow(): AsyncGenerator<T, void, undefined> {
    try {
      const blocks = blocksOf(rdd, site, options, controller.signal);
      const info = { library: "rdd", name: site.operator, site, text: undefined };
      for await (const block of asComputation(rdd.services.events, info, blocks)) {
        rows = rdd.services.jobs.decodeResult(
          block,
          (options && optionsToCallSite.get(options)) ?? site,
        ) as readonly T[];
        for (at = 0; at < rows.length;) yield rows[at++] as T;
        rows = [];
      }
    } catch (error) {
      if (!controller.signal.aborted) throw error;
    } finally {
      rows = [];
      controller.abort();
    }
  }
  const generator = rowByRow();
  const next = generator.next.bind(generator);
  const close = generator.return.bind(generator);
  const fail = generator.throw.bind(generator);
  generator.next = () => {
    if (waiting === 0 && at < rows.length) return Promise.resolve({ value: rows[at++] as T, done: false });
    waiting++;
    return next().finally(() => waiting--);
  };
  // A stream that is destroyed calls these while `next` is pending, and they would wait for its job.
  generator.return = (value) => {
    controller.abort();
    return close(value);
  };
  generator.throw = (error) => {
    if (waiting > 0) controller.abort();
    return fail(error);
  };
  return generator;
}
