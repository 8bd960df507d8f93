import { describe, expect, it } from "vitest";
import { DriverCore } from "./driver-core.js";
import type { CoreEvent, Instruction, JobShape, StageShape, TaskDescription } from "./events.js";

const OUTPUT = { offsets: [0, 1], checksums: [7] };

/** Drives a DriverCore and responds to its task launches. */
class CoreHarness {
  readonly core: DriverCore;
  now = 0;
  readonly launched: { order: TaskDescription; executorId: string; incarnation: string }[] = [];
  readonly all: Instruction[] = [];

  constructor(core = new DriverCore()) {
    this.core = core;
  }

  dispatch(event: CoreEvent): Instruction[] {
    const out = this.core.step(event);
    this.core.validate();
    for (const one of out) {
      this.all.push(one);
      if (one.type !== "launch") continue;
      for (const order of one.tasks)
        this.launched.push({ order, executorId: one.executorId, incarnation: one.incarnation });
    }
    return out;
  }

  executor(executorId: string, slots = 1): void {
    this.dispatch({
      type: "executorRegistered",
      executorId,
      incarnation: `${executorId}-1`,
      slots,
      host: executorId,
      now: this.now,
    });
  }

  succeedAll(): void {
    for (let first = this.launched.shift(); first !== undefined; first = this.launched.shift()) {
      const { order, executorId, incarnation } = first;
      this.dispatch({
        type: "taskSucceeded",
        executorId,
        incarnation,
        taskId: order.taskId,
        mapOutput: OUTPUT,
        runMs: 1,
        now: this.now,
      });
    }
  }
}

function stage(stageId: number, size: number, parents: number[], shuffleId?: number): StageShape {
  return {
    stageId,
    ...(shuffleId === undefined ? {} : { shuffleId }),
    parentShuffleIds: parents,
    partitions: Array.from({ length: size }, (_, index) => index),
    cachedBlocks: () => [],
  };
}

function job(jobId: number, stages: StageShape[]): JobShape {
  return { jobId, stages, pool: "default", tags: [] };
}

describe("a job", () => {
  it("runs its stages parents first and accepts each partition once", () => {
    const harness = new CoreHarness();
    harness.executor("a", 2);
    harness.executor("b", 2);
    harness.dispatch({ type: "jobSubmitted", job: job(0, [stage(0, 5, [], 0), stage(1, 3, [0])]) });
    expect(harness.launched.map(({ order }) => order.stageId)).toEqual([0, 0, 0, 0]);
    harness.succeedAll();
    const accepts = harness.all.flatMap((one) => (one.type === "accept" ? [`${one.stageId}/${one.partition}`] : []));
    expect(accepts.sort()).toEqual(["0/0", "0/1", "0/2", "0/3", "0/4", "1/0", "1/1", "1/2"]);
    expect(harness.all).toContainEqual({ type: "jobFinished", jobId: 0 });
    harness.dispatch({ type: "shuffleReleased", shuffleId: 0 });
    expect(harness.core.snapshot()).toEqual({
      jobs: 0,
      stages: 0,
      attempts: 0,
      pendingKills: 0,
      shuffles: 0,
      queuedStages: 0,
      pooledTasks: 0,
      executors: 2,
    });
  });

  it("fails after four failures of one partition, with the user's failure", () => {
    const harness = new CoreHarness();
    harness.executor("a");
    harness.dispatch({ type: "jobSubmitted", job: job(0, [stage(0, 1, [])]) });
    for (let attempt = 0; attempt < 4; attempt++) {
      const { order, executorId, incarnation } = harness.launched.shift() as (typeof harness.launched)[0];
      expect(order.attempt).toBe(attempt);
      const failure = { code: "USER_FUNCTION_FAILED", message: "boom", details: {} } as const;
      harness.dispatch({
        type: "taskFailed",
        executorId,
        incarnation,
        taskId: order.taskId,
        failure,
        now: harness.now,
      });
    }
    const failed = harness.all.find((one) => one.type === "jobFailed");
    expect(failed).toMatchObject({
      jobId: 0,
      failure: {
        code: "USER_FUNCTION_FAILED",
        message: "boom",
        details: { partition: 0, attempt: 3, executorId: "a" },
      },
    });
  });

  it("recomputes lost map outputs for a stage that still reads them", () => {
    const harness = new CoreHarness();
    harness.executor("a", 1);
    harness.executor("b", 1);
    harness.dispatch({ type: "jobSubmitted", job: job(0, [stage(0, 2, [], 0), stage(1, 2, [0])]) });
    for (const { order, executorId, incarnation } of harness.launched.splice(0)) {
      harness.dispatch({
        type: "taskSucceeded",
        executorId,
        incarnation,
        taskId: order.taskId,
        mapOutput: OUTPUT,
        runMs: 1,
        now: 0,
      });
    }
    expect(harness.core.isShuffleComplete(0)).toBe(true);
    harness.launched.length = 0;
    harness.dispatch({
      type: "executorLost",
      executorId: "b",
      incarnation: "b-1",
      reason: "exited",
      detail: "signal 9",
      now: 0,
    });
    expect(harness.core.missingMapPartitions(0)).toEqual([1]);
    expect(harness.launched.map(({ order }) => [order.stageId, order.partition, order.attempt])).toEqual([[0, 1, 1]]);
  });
});

describe("a recomputed map output that differs after results were computed from it", () => {
  /**
   * Runs two map tasks on two executors. After one of the two reducers has returned its result, the other executor is
   * lost, and its output is recomputed with different data.
   */
  function changed(shape: Partial<JobShape>, reader: Partial<StageShape> = {}): CoreHarness {
    const harness = new CoreHarness();
    for (const executorId of ["a", "b"]) harness.executor(executorId);
    const stages = [stage(0, 2, [], 0), { ...stage(1, 2, [0]), ...reader }];
    harness.dispatch({ type: "jobSubmitted", job: { ...job(0, stages), ...shape } });
    const succeed = (checksum: number) => {
      const [one] = harness.launched.splice(0, 1) as [(typeof harness.launched)[0]];
      const mapOutput = { ...OUTPUT, checksums: [checksum] };
      harness.dispatch({ type: "taskSucceeded", ...one, taskId: one.order.taskId, mapOutput, runMs: 1, now: 0 });
      return one;
    };
    succeed(7);
    succeed(7);
    const { executorId } = succeed(7);
    const block = "rdd_5_0";
    harness.dispatch({
      type: "blockChanged",
      executorId,
      incarnation: `${executorId}-1`,
      block,
      where: "memory",
      bytes: 1,
    });
    const lost = executorId === "a" ? "b" : "a";
    harness.launched.length = 0;
    harness.dispatch({
      type: "executorLost",
      executorId: lost,
      incarnation: `${lost}-1`,
      reason: "exited",
      detail: "",
      now: 0,
    });
    while (harness.launched[0]?.order.stageId === 1) harness.launched.shift();
    succeed(8);
    return harness;
  }
  const resultsOf = (harness: CoreHarness) =>
    harness.all.flatMap((one): (string | number)[] => {
      if (one.type === "accept") return one.stageId === 1 ? [one.partition] : [];
      return one.type === "invalidateResults" || one.type === "jobFinished" || one.type === "jobFailed"
        ? [one.type]
        : [];
    });

  it("retracts and recomputes the results", () => {
    const harness = changed({});
    harness.succeedAll();
    expect(resultsOf(harness)).toEqual([expect.any(Number), "invalidateResults", 0, 1, "jobFinished"]);
  });

  it("fails a job whose results are final", () => {
    expect(resultsOf(changed({ isFinal: true }))).toEqual([expect.any(Number), "jobFailed"]);
  });

  it("fails a job that may read cached partitions computed from the old rows, and drops those partitions", () => {
    const harness = changed({}, { cachedRddIds: () => [5] });
    expect(resultsOf(harness)).toContain("jobFailed");
    expect(harness.all).toContainEqual({ type: "removeRdd", rddId: 5, executorIds: [expect.any(String)] });
  });
});

describe("a shuffle whose rows change after its job has ended", () => {
  /** A job over a shuffle caches partitions of RDD 5. After an executor is lost, another job reads only the shuffle. */
  function changedLater(cut: boolean): CoreHarness {
    const harness = new CoreHarness();
    for (const executorId of ["a", "b"]) harness.executor(executorId);
    harness.dispatch({
      type: "jobSubmitted",
      job: job(0, [stage(0, 2, [], 0), { ...stage(1, 2, [0]), cachedRddIds: () => [5] }]),
    });
    harness.succeedAll();
    const kept = { block: "rdd_5_0", where: "memory", bytes: 1 } as const;
    harness.dispatch({ type: "blockChanged", executorId: "a", incarnation: "a-1", ...kept });
    if (cut) harness.dispatch({ type: "rddCut", rddId: 5 });
    const lost = { executorId: "b", incarnation: "b-1", reason: "exited", detail: "", now: 0 } as const;
    harness.dispatch({ type: "executorLost", ...lost });
    harness.dispatch({ type: "jobSubmitted", job: job(1, [stage(0, 2, [], 0), stage(2, 1, [0])]) });
    const [again] = harness.launched.splice(0, 1) as [(typeof harness.launched)[0]];
    const mapOutput = { ...OUTPUT, checksums: [8] };
    harness.dispatch({ type: "taskSucceeded", ...again, taskId: again.order.taskId, mapOutput, runMs: 1, now: 0 });
    harness.succeedAll();
    expect(harness.all.at(-1)).toEqual({ type: "jobFinished", jobId: 1 });
    return harness;
  }
  const removal = { type: "removeRdd", rddId: 5, executorIds: ["a"] };

  it("drops cached partitions computed from the old rows, and increments the rows version", () => {
    const harness = changedLater(false);
    expect(harness.all).toContainEqual(removal);
    expect(harness.core.rowsVersion(0)).toBe(1);
  });

  it("keeps a local checkpoint", () => expect(changedLater(true).all).not.toContainEqual(removal));
});

describe("a job that fails", () => {
  const discarded = (instructions: readonly Instruction[]) =>
    instructions.flatMap((one) => (one.type === "discard" && one.shuffle !== undefined ? [one.shuffle] : []));

  it("discards all outputs of an incomplete shuffle, including late ones", () => {
    const harness = new CoreHarness();
    harness.executor("a", 3);
    harness.dispatch({ type: "jobSubmitted", job: job(0, [stage(0, 3, [], 0), stage(1, 1, [0])]) });
    const late = harness.launched.splice(1);
    harness.succeedAll();
    const out = harness.dispatch({ type: "jobCancelled", jobId: 0, reason: "enough" });
    expect(discarded(out)).toEqual([{ shuffleId: 0, mapPartition: 0, attempt: 0 }]);
    expect(harness.core.missingMapPartitions(0)).toEqual([0, 1, 2]);
    harness.launched.push(...late);
    const before = harness.all.length;
    harness.succeedAll();
    expect(discarded(harness.all.slice(before)).map(({ mapPartition }) => mapPartition)).toEqual([1, 2]);
    // The next job's blocks have different names.
    harness.dispatch({ type: "jobSubmitted", job: job(1, [stage(2, 3, [], 0), stage(3, 1, [0])]) });
    expect(harness.launched.map(({ order }) => order.attempt)).toEqual([1, 1, 1]);
  });

  it("keeps completed shuffles and those that another job is still writing", () => {
    const harness = new CoreHarness();
    harness.executor("a", 2);
    harness.dispatch({
      type: "jobSubmitted",
      job: job(0, [stage(0, 2, [], 0), stage(1, 2, [0], 1), stage(2, 1, [1])]),
    });
    for (const one of harness.launched.splice(0))
      harness.dispatch({
        type: "taskSucceeded",
        ...one,
        taskId: one.order.taskId,
        mapOutput: OUTPUT,
        runMs: 1,
        now: 0,
      });
    expect(harness.core.isShuffleComplete(0)).toBe(true);
    const [half] = harness.launched.splice(0, 1) as [(typeof harness.launched)[0]];
    harness.dispatch({
      type: "jobSubmitted",
      job: job(1, [stage(0, 2, [], 0), stage(1, 2, [0], 1), stage(3, 1, [1])]),
    });
    harness.dispatch({
      type: "taskSucceeded",
      ...half,
      taskId: half.order.taskId,
      mapOutput: OUTPUT,
      runMs: 1,
      now: 0,
    });
    expect(discarded(harness.dispatch({ type: "jobCancelled", jobId: 0, reason: "enough" }))).toEqual([]);
    expect(discarded(harness.dispatch({ type: "jobCancelled", jobId: 1, reason: "enough" }))).toEqual([
      { shuffleId: 1, mapPartition: 0, attempt: 0 },
    ]);
    expect([
      harness.core.isShuffleComplete(0),
      harness.core.wasShuffleComplete(0),
      harness.core.wasShuffleComplete(1),
    ]).toEqual([true, true, false]);
  });
});

it("delays the retry of a user's error only in a stage that has had a success", () => {
  const core = new DriverCore({ userErrorDelaysMs: [1_000, 5_000] });
  const executor = { executorId: "a", incarnation: "a" };
  const launches = (event: CoreEvent) => core.step(event).flatMap((each) => (each.type === "launch" ? each.tasks : []));
  const failure = { code: "USER_FUNCTION_FAILED", message: "too many connections", details: {} } as const;
  const fail = ([task]: TaskDescription[], now: number) =>
    launches({ type: "taskFailed", ...executor, taskId: task!.taskId, failure, now });
  core.step({ type: "executorRegistered", ...executor, slots: 2, host: "a", now: 0 });
  const stages = [{ stageId: 0, parentShuffleIds: [], partitions: [0, 1], cachedBlocks: () => [] }];
  const first = launches({ type: "jobSubmitted", job: { jobId: 0, stages, pool: "default", tags: [] } });
  const second = fail(first, 0);
  expect(second).toHaveLength(1);
  core.step({ type: "taskSucceeded", ...executor, taskId: first[1]!.taskId, runMs: 1, now: 0 });
  expect([fail(second, 0), launches({ type: "tick", now: 4_999 })]).toEqual([[], []]);
  expect(launches({ type: "tick", now: 5_000 })).toMatchObject([{ partition: 0, attempt: 2 }]);
});
