/** Gives advice from the totals of each completed stage: skewed keys, spills and the number of partitions. */

import { BoundedMap } from "@volley/engine/lib/bounded-map.js";
import type { PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { EventOf, VolleyEvent } from "../events.js";
import { formatBytes, formatCount, formatDuration } from "../units.js";
import type { Advise, ShuffleAdvice } from "./advice.js";

const SKEW_ROWS_MIN = 10_000;
/** A key is skewed if it has this many times the rows of an average partition, or at least SKEW_SHARE of all rows. */
const SKEW_FACTOR = 3;
const SKEW_SHARE = 0.6;
const LASTING_TASK_MS = 1_000;
const LONG_TASK_MS = 5_000;
/** A running stage is reported only if its rows take this long, and it is not yet this far. */
const SLOW_ROW_MS = 1;
const NEARLY_DONE = 0.8;
/** Loading a package or a model rarely takes this long. */
const LONG_ROW_MS = 10_000;
const MANY_TASKS = 1_000;
const MANY_TASKS_PER_SLOT = 20;
const SHORT_TASK_MS = 10;
const SUGGESTED_TASKS_PER_SLOT = 3;
const ALLOCATING_ROWS_MIN = 100_000;
/** Replaces the number of rows for sources that do not count them, such as `range`. */
const ALLOCATING_MS_MIN = 1_000;
/** Planned stages may never run, so only the latest are remembered. */
const REMEMBERED_MAX = 1_000;
const SLOW_COPIES_MS = 1_000;
const SLOW_ENCODING_MS = 200;
const ALLOCATION_ADVICE =
  "The function constructs a typed array for each row, which costs about a microsecond above 64 bytes. Use a plain array, add into the zero value of aggregate, or process blocks of vectors with packVectors and mapBatches.";
/** These actions compute only some partitions on purpose. */
const PARTIAL_ACTION = /^(take|first|isEmpty|lookup|toLocalIterator|runJob)\b/;

type StageSharing = Pick<PlannedStage, "sharing" | "partitionAdvice">;

class StageTotals {
  readonly site: string;
  readonly shuffleId: number | undefined;
  readonly plan: StageSharing | undefined;
  tasks = 0;
  runMs = 0;
  longestMs = 0;
  copyMs = 0;
  /** The slots beyond their own that the finished tasks had on average, and the most that each task has had. */
  stealingSlots = 0;
  readonly taskIdToSlots = new Map<number, number>();
  firstReportMs: number | undefined;
  isReported = false;
  /** The planned tasks, apart from those that have ended at once, as that of an empty partition does. */
  lastingTasks: number;
  rowsRead = 0;
  rowsWritten = 0;
  bytesWritten = 0;
  spilledBytes = 0;
  spilledTasks = 0;
  reducePartitions = 0;
  readonly rowsByKey = new Map<string, number>();

  constructor({ name, shuffleId, tasks }: EventOf<"stageSubmitted">, plan: StageSharing | undefined) {
    this.lastingTasks = tasks;
    this.site = name;
    this.plan = plan;
    this.shuffleId = shuffleId;
  }

  add({ runMs, metrics, frequentKey }: EventOf<"taskEnd">): void {
    const spilledBytes = metrics["spilledBytes"] ?? 0;
    this.tasks++;
    if (runMs < LASTING_TASK_MS) this.lastingTasks--;
    this.runMs += runMs;
    this.stealingSlots += Math.ceil((metrics["stolenMs"] ?? 0) / Math.max(1, runMs));
    this.copyMs += metrics["copyMs"] ?? 0;
    this.longestMs = Math.max(this.longestMs, runMs);
    this.rowsRead += (metrics["rowsRead"] ?? 0) + (metrics["shuffleRowsRead"] ?? 0);
    this.rowsWritten += metrics["shuffleRowsWritten"] ?? 0;
    this.bytesWritten += metrics["shuffleBytesWritten"] ?? 0;
    this.spilledBytes += spilledBytes;
    if (spilledBytes > 0) this.spilledTasks++;
    if (frequentKey === undefined) return;
    this.reducePartitions = frequentKey.partitions;
    this.rowsByKey.set(frequentKey.key, (this.rowsByKey.get(frequentKey.key) ?? 0) + frequentKey.rows);
  }
}

/** Each rule returns its message, or undefined if it does not apply. */
const RULES: Readonly<Record<string, (stage: StageTotals, slots: number) => string | undefined>> = {
  "skewed-key": ({ rowsByKey, rowsWritten, reducePartitions }) => {
    const [key, rows] = [...rowsByKey].reduce((top, entry) => (entry[1] > top[1] ? entry : top), ["", 0]);
    const share = Math.min(1, rows / rowsWritten);
    if (rows < SKEW_ROWS_MIN || share < Math.min(SKEW_SHARE, SKEW_FACTOR / reducePartitions)) return undefined;
    return `The key ${key} has about ${Math.round(share * 100)}% of ${formatCount(rowsWritten)} shuffled rows, and one of ${formatCount(reducePartitions)} tasks must process them all. More partitions cannot help. Filter the key out, combine its values first with reduceByKey, add a random suffix to it, or broadcast the smaller side of a join.`;
  },
  spill: ({ spilledBytes, spilledTasks, tasks }) => {
    if (spilledBytes === 0) return undefined;
    return `${formatCount(spilledTasks)} of ${formatCount(tasks)} tasks ran out of execution memory and spilled ${formatBytes(spilledBytes)} to disk. Split this stage's input into more partitions, or raise executorMemoryMiB.`;
  },
  "row-copies": ({ copyMs, runMs }) => {
    if (copyMs < SLOW_COPIES_MS || copyMs * 2 < runMs) return undefined;
    return `About ${Math.min(99, Math.round((100 * copyMs) / runMs))}% of the stage's time went into copying the values that a join, cartesian, sliding or a sample repeats, because a later function may modify them. If it only reads them, broadcast the large values and look them up or loop over them in flatMap, or use cogroup. Otherwise map them to the fields that you need first.`;
  },
  "too-few-partitions": ({ site, tasks, stealingSlots, longestMs, plan }, slots) => {
    const used = tasks + stealingSlots;
    if (used * 2 > slots || longestMs < LONG_TASK_MS || PARTIAL_ACTION.test(site)) return undefined;
    return `The stage used only ${used} of ${slots} slots, for ${formatDuration(longestMs)}. ${plan?.partitionAdvice?.remedy(slots * SUGGESTED_TASKS_PER_SLOT) ?? ""}`;
  },
  "too-many-partitions": ({ tasks, runMs }, slots) => {
    if (tasks < Math.max(MANY_TASKS, slots * MANY_TASKS_PER_SLOT) || runMs / tasks >= SHORT_TASK_MS) return undefined;
    return `The stage ran ${formatCount(tasks)} tasks of ${(runMs / tasks).toFixed(1)} ms on average, so scheduling is a large part of its time. Ask for about ${Math.max(1, slots) * SUGGESTED_TASKS_PER_SLOT} partitions where its input is read or shuffled, or call coalesce.`;
  },
};

interface SlowSource {
  readonly site: string;
  readonly encodingMs: number;
}

export class StageAdvisor {
  readonly #advise: Advise;
  readonly #running = new Map<number, StageTotals>();
  readonly #slotsByExecutor = new Map<string, number>();
  readonly #adviceByShuffle = new Map<number, ShuffleAdvice>();
  readonly #stageIdToAllocatingSite = new BoundedMap<number, string>(REMEMBERED_MAX);
  readonly #rddIdToSlowSource = new BoundedMap<number, SlowSource>(REMEMBERED_MAX);
  readonly #stageIdToSlowSource = new BoundedMap<number, SlowSource>(REMEMBERED_MAX);
  readonly #stageIdToSharing = new BoundedMap<number, StageSharing>(REMEMBERED_MAX);
  readonly #warn: (message: string, site: string) => void;

  /** `warn` prints the advice that cannot wait for the end of its stage. */
  constructor(advise: Advise, warn: (message: string, site: string) => void = () => {}) {
    this.#warn = warn;
    this.#advise = advise;
  }

  /** Reports the advice when its shuffle has been written, so that the message can state the shuffle's size. */
  adviseAfterShuffle(advice: ShuffleAdvice): void {
    this.#adviceByShuffle.set(advice.shuffleId, advice);
  }

  /** Notes an array that took long to encode, to compare that with the first stage that reads it. */
  encodedSource(rddId: number, site: object, encodingMs: number): void {
    if (encodingMs > SLOW_ENCODING_MS) this.#rddIdToSlowSource.set(rddId, { site: String(site), encodingMs });
  }

  /** Notes what the plan tells about a stage. That is reported only if the stage's totals show that it matters. */
  planned({
    stageId,
    allocatingSite,
    rddIds,
    sharing,
    partitionAdvice,
  }: Pick<PlannedStage, "stageId" | "allocatingSite" | "rddIds"> & StageSharing): void {
    this.#stageIdToSharing.set(stageId, { sharing, partitionAdvice });
    if (allocatingSite !== undefined) this.#stageIdToAllocatingSite.set(stageId, allocatingSite);
    for (const rddId of rddIds) {
      const source = this.#rddIdToSlowSource.get(rddId);
      this.#rddIdToSlowSource.delete(rddId);
      if (source !== undefined) this.#stageIdToSlowSource.set(stageId, source);
    }
  }

  add(event: VolleyEvent): void {
    switch (event.kind) {
      case "executorAdded":
        this.#slotsByExecutor.set(event.executorId, event.slots);
        break;
      case "executorRemoved":
        this.#slotsByExecutor.delete(event.executorId);
        break;
      case "stageSubmitted":
        // Later runs compute only lost partitions, so their totals would mislead.
        if (event.run === 1) this.#running.set(event.stageId, new StageTotals(event, this.#takeSharing(event.stageId)));
        break;
      case "taskProgress":
        this.#reviewRunning(event);
        break;
      case "taskEnd":
        if (event.outcome === "succeeded") this.#running.get(event.stageId)?.add(event);
        break;
      case "stageCompleted":
        if (event.outcome === "succeeded") this.#review(event.stageId);
        this.#running.delete(event.stageId);
        break;
    }
  }

  #takeSharing(stageId: number): StageSharing | undefined {
    const sharing = this.#stageIdToSharing.get(stageId);
    this.#stageIdToSharing.delete(stageId);
    return sharing;
  }

  get #slots(): number {
    return [...this.#slotsByExecutor.values()].reduce((sum, slots) => sum + slots, 0);
  }

  #reviewRunning(report: EventOf<"taskProgress">): void {
    const { stageId, taskId, timeMs, share = 0, slots = 1, isWaiting = false } = report;
    const stage = this.#running.get(stageId);
    if (stage === undefined || stage.isReported || stage.lastingTasks * 2 > this.#slots) return;
    const { site, taskIdToSlots, plan } = stage;
    stage.firstReportMs ??= timeMs;
    // A task that shares its rows can have all slots of its executor, however long they take to start.
    const usable = slots > 1 ? Math.max(...this.#slotsByExecutor.values()) : 1;
    taskIdToSlots.set(taskId, Math.max(usable, taskIdToSlots.get(taskId) ?? 1));
    // Calls that wait need a higher `concurrency` rather than more slots, and concurrent stages may be using the others.
    const isHelped = !isWaiting || plan?.partitionAdvice?.helpsWaiting === true;
    if (this.#running.size > 1 || !isHelped || PARTIAL_ACTION.test(site) || share > NEARLY_DONE) return;
    const used = [...taskIdToSlots.values()].reduce((sum, most) => sum + most - 1, stage.lastingTasks);
    if (used * 2 <= this.#slots) this.#adviseIfSlow(stage, report, used);
  }

  /** For a running stage that uses at most half of the slots. */
  #adviseIfSlow(
    stage: StageTotals,
    { stageId, timeMs, rowsDone, stalledMs }: EventOf<"taskProgress">,
    used: number,
  ): void {
    const { site, firstReportMs = timeMs } = stage;
    const { partitionAdvice, sharing = [] } = stage.plan ?? {};
    const elapsedMs = timeMs - stalledMs - firstReportMs;
    // A task offers no row before its first has finished, which may have loaded a model.
    const hasSlowRows = rowsDone > 2 * used && (elapsedMs * used) / rowsDone >= SLOW_ROW_MS;
    const isFirstRowLong = rowsDone === 0 && stalledMs >= LONG_ROW_MS;
    const afterFanOut = isFirstRowLong ? partitionAdvice?.afterFanOut : undefined;
    if (afterFanOut === undefined && !(elapsedMs >= LONG_TASK_MS && hasSlowRows)) return;
    stage.isReported = true;
    // The rows that have finished may be elements of a few inputs, which more partitions of the source would not spread.
    const remedies = new Set([afterFanOut ?? partitionAdvice?.remedy, partitionAdvice?.afterFanOut]);
    const remedy = [...remedies].flatMap((advise) => advise?.(this.#slots * SUGGESTED_TASKS_PER_SLOT) ?? []).join(" ");
    // The steps that a library adds have no line in the program.
    const slow = sharing.findLast((note) => note.site.place.file !== "");
    const rows = slow === undefined ? "its rows" : `the rows of ${slow.site}`;
    const message = `The stage uses only ${used} of ${this.#slots} slots, and the others cannot take ${rows}. ${remedy}`;
    this.#advise({ rule: "too-few-partitions", message, site, stageId });
    this.#warn(`too-few-partitions for ${site}: ${message}`, site);
  }

  #review(stageId: number): void {
    const stage = this.#running.get(stageId);
    if (stage === undefined) return;
    const pending = stage.shuffleId === undefined ? undefined : this.#adviceByShuffle.get(stage.shuffleId);
    if (pending !== undefined) {
      this.#adviceByShuffle.delete(pending.shuffleId);
      const advice = pending.describe(stage.rowsWritten, stage.bytesWritten);
      if (advice !== undefined) this.#advise({ ...advice, stageId });
    }
    const site = this.#stageIdToAllocatingSite.get(stageId);
    this.#stageIdToAllocatingSite.delete(stageId);
    const isLarge = stage.rowsRead > 0 ? stage.rowsRead >= ALLOCATING_ROWS_MIN : stage.runMs >= ALLOCATING_MS_MIN;
    if (site !== undefined && isLarge)
      this.#advise({ rule: "typed-array-per-row", message: ALLOCATION_ADVICE, site: site || stage.site, stageId });
    const source = this.#stageIdToSlowSource.get(stageId);
    this.#stageIdToSlowSource.delete(stageId);
    if (source !== undefined && source.encodingMs > stage.runMs && !PARTIAL_ACTION.test(stage.site)) {
      const message = `Copying the array took ${formatDuration(source.encodingMs)} on the driver, but the tasks that read it ran for only ${formatDuration(stage.runMs)}. If the rows come from a file, let Volley read the file. If the work per row is this small, a plain loop is faster.`;
      this.#advise({ rule: "cheap-rows", message, site: source.site, stageId });
    }
    for (const [rule, check] of Object.entries(RULES)) {
      const message = check(stage, this.#slots);
      if (message !== undefined) this.#advise({ rule, message, site: stage.site, stageId });
    }
  }
}
