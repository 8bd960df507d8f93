import type { TaskEnd } from "@volley/engine/wire/messages.js";
import { script, textOf, useExecutors } from "@volley/testkit/executor/executor-fixture.js";
import { taskSpec } from "@volley/testkit/executor/executor-process.js";
import { describe, expect, test } from "vitest";

const executors = useExecutors();

function failure(end: TaskEnd) {
  if (end.outcome !== "failed") throw new Error(`expected a failed task, but its outcome is ${end.outcome}`);
  return end.failure;
}

describe("tasks of an executor", () => {
  test("run in its slots and report results", async () => {
    const executor = await executors.start();
    const ids = await executor.run(script("return task.partition * 2"), [{}, {}, {}]);
    const ended = await executor.ends(ids);
    expect(ended.map(({ result }) => textOf(result))).toEqual(["0", "2", "4"]);
  });

  test("may be asynchronous", async () => {
    const executor = await executors.start();
    const ids = await executor.run("async (task) => { await null; return { result: Buffer.from('late') }; }");
    const [ended] = await executor.ends(ids);
    expect(textOf(ended?.result)).toBe("late");
  });

  test("read the envelopes that came with their stage", async () => {
    const executor = await executors.start();
    const stage = {
      stageKey: 500,
      sources: [script("return Buffer.from(envelope(3)).toString()")],
      pipelines: [],
      bindings: [[3, 0]] as [number, number][],
    };
    const task = taskSpec({ taskId: 1, stageKey: 500 });
    await executor.launch({ stages: [stage], envelopes: [{ envelopeId: 3, frame: 0 }], tasks: [task as never] }, [
      Buffer.from("captured"),
    ]);
    const [ended] = await executor.ends([1]);
    expect(textOf(ended?.result)).toBe('"captured"');
  });

  test("of a duplicate launch request run once", async () => {
    const executor = await executors.start({ slots: 1 });
    const stage = {
      stageKey: 501,
      sources: [script("return globalThis.runs = (globalThis.runs ?? 0) + 1")],
      pipelines: [],
      bindings: [],
    };
    const launch = { seq: 100, stages: [stage], tasks: [taskSpec({ taskId: 2, stageKey: 501 }) as never] };
    await executor.launch(launch);
    await executor.ends([2]);
    expect(await executor.launch(launch)).toEqual({ executorId: "1", accepted: true });
    const ids = await executor
      .run("unused", [{ taskId: 3 }], { stageKey: 501, sources: [] })
      .then((launched) => launched);
    const [ended] = await executor.ends(ids);
    expect(textOf(ended?.result)).toBe("2");
  });

  test("that finish immediately are reported in the launch reply, and resent until acknowledged", async () => {
    const { driver } = executors;
    const executor = await executors.start();
    const stageKey = 502;
    await executor.ends(await executor.run(script("return 5"), [{}], { stageKey }));
    let heard = 0;
    const launchUntilReportInReply = async () => {
      // On a busy machine the task may outlast the reply's wait; the report is then sent separately.
      for (;;) {
        const taskId = executor.newTaskId();
        const { report } = await executor.launch({ heard, tasks: [taskSpec({ taskId, stageKey }) as never] });
        if (report !== undefined) return { taskId, report };
        await executor.ends([taskId]);
      }
    };
    const first = await launchUntilReportInReply();
    expect(first.report.tasks).toMatchObject([{ outcome: "succeeded", taskId: first.taskId }]);
    heard = first.report.seq + 1;
    const second = await launchUntilReportInReply();
    await executor.ends([second.taskId]);
    const reportedSeqs = driver.reports.map(({ seq }) => seq);
    expect([first, second].map(({ report }) => reportedSeqs.filter((seq) => seq === report.seq).length)).toEqual([
      0, 1,
    ]);
    // A lost reply: the next launch does not acknowledge it.
    heard = second.report.seq + 1;
    const lost = await launchUntilReportInReply();
    await launchUntilReportInReply();
    await executor.ends([lost.taskId]);
  });

  test("get the requested number of slots, regardless of the core count", async () => {
    const executor = await executors.start({ slots: 5 });
    const ids = await executor.run(
      "(task, io) => { console.log('task ' + task.partition + ' runs'); for (;;) io.checkCancelled(); }",
      [{}, {}, {}, {}, {}],
    );
    await Promise.all([0, 1, 2, 3, 4].map((partition) => executor.printed(`task ${partition} runs`)));
    await executor.post("/v1/kill", { epoch: 7, taskIds: ids, reason: "all run" });
    expect((await executor.ends(ids)).every(({ end }) => end.outcome === "killed")).toBe(true);
  });

  test("that are queued when their stage is dropped do not run", async () => {
    const executor = await executors.start({ slots: 1 });
    const busy = await executor.run("(task, io) => { for (;;) io.checkCancelled(); }");
    const waiting = await executor.run(script("return 1"), [{}], { stageKey: 777 });
    await executor.launch({ forgetStages: [777] });
    await executor.post("/v1/kill", { epoch: 7, taskIds: busy, reason: "over" });
    expect((await executor.ends(waiting))[0]?.end.outcome).toBe("killed");
  });

  test("whose stage was never sent are not accepted", async () => {
    const executor = await executors.start();
    const reply = await executor.launch({ tasks: [taskSpec({ taskId: 4, stageKey: 77 }) as never] });
    expect(reply).toEqual({ executorId: "1", accepted: false });
  });

  test("that throw are reported with the user's error", async () => {
    const executor = await executors.start();
    const ids = await executor.run(
      "(task) => { throw Object.assign(new RangeError('too much'), { cause: new Error('why') }); }",
      [{ stageId: 9, attempt: 2 }],
    );
    const [ended] = await executor.ends(ids);
    const failed = failure((ended as { end: TaskEnd }).end);
    expect(failed).toMatchObject({
      message: "too much",
      details: { stageId: 9, attempt: 2, partition: 0, executorId: "1" },
    });
    expect(failed.cause).toMatchObject({ name: "RangeError", cause: { message: "why" } });
    expect(failed.cause?.stack).toContain("/user/script.js:1:");
  });

  test("keep a large result on the executor until it is removed", async () => {
    const executor = await executors.start();
    const [id] = (await executor.run("() => ({ result: new Uint8Array(300 << 10).fill(7) })")) as [number];
    const [ended] = await executor.ends([id]);
    expect(ended?.end).toMatchObject({ result: { at: "executor", bytes: 300 << 10 } });
    const response = await executor.call(`/v1/blocks/result_${id}`);
    expect(new Uint8Array(await response.arrayBuffer())).toEqual(new Uint8Array(300 << 10).fill(7));
    const nothing = { epoch: 7, rddIds: [], shuffleIds: [], broadcastIds: [], sourceRddIds: [] };
    await executor.post("/v1/remove", { ...nothing, blocks: [`result_${id}`] });
    expect((await executor.call(`/v1/blocks/result_${id}`)).status).toBe(404);
  });

  test("print at once, also while they run", async () => {
    const executor = await executors.start();
    const [id] = (await executor.run(
      "(task, io) => { console.log('from the task'); for (;;) io.checkCancelled(); }",
    )) as [number];
    await executor.printed("from the task");
    expect(executors.driver.ended.has(id)).toBe(false);
    await executor.post("/v1/kill", { epoch: 7, taskIds: [id], reason: "enough" });
    expect((await executor.ends([id]))[0]?.end.outcome).toBe("killed");
  });
});

describe("tasks that are queued in a slot behind a running task", () => {
  const outcomes = async (executor: Awaited<ReturnType<typeof executors.start>>, code: string, count: number) => {
    const ended = await executor.ends(
      await executor.run(
        code,
        Array.from({ length: count }, () => ({})),
      ),
    );
    return ended.map(({ end, result }) => (end.outcome === "succeeded" ? textOf(result) : end.outcome));
  };

  test("move to another slot that is idle", async () => {
    const executor = await executors.start({ slots: 2 });
    const code = script("if (task.partition === 0) for (;;) io.checkCancelled(); return task.partition");
    const ids = await executor.run(
      code,
      Array.from({ length: 12 }, () => ({})),
    );
    const others = await executor.ends(ids.slice(1));
    expect(others.map(({ result }) => Number(textOf(result)))).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
    await executor.post("/v1/kill", { epoch: 7, taskIds: ids.slice(0, 1), reason: "over" });
    expect((await executor.ends(ids.slice(0, 1)))[0]?.end.outcome).toBe("killed");
  });

  test("leave their stage loaded in the slot from which they are reclaimed", async () => {
    const executor = await executors.start({ slots: 2 });
    const busy = await executor.run("(task, io) => { for (;;) io.checkCancelled(); }", [{}, {}]);
    const kill = (taskIds: number[]) => executor.post("/v1/kill", { epoch: 7, taskIds, reason: "over" });
    const code = script("return envelope(3).length");
    const stage = { stageKey: 600, sources: [code], pipelines: [], bindings: [[3, 0]] as [number, number][] };
    const tasks = (ids: number[]) => ids.map((taskId) => taskSpec({ taskId, stageKey: 600 }) as never);
    await executor.launch({ stages: [stage], envelopes: [{ envelopeId: 3, frame: 0 }], tasks: tasks([61, 62]) }, [
      Buffer.from("captured"),
    ]);
    // One slot runs both tasks, so the other slot's task was reclaimed.
    await kill(busy.slice(0, 1));
    expect((await executor.ends([61, 62])).map(({ result }) => textOf(result))).toEqual(["8", "8"]);
    await kill(busy);
    await executor.ends(busy);
    await executor.launch({ tasks: tasks([63, 64, 65, 66]) });
    const ended = await executor.ends([63, 64, 65, 66]);
    expect(ended.map(({ result }) => textOf(result))).toEqual(["8", "8", "8", "8"]);
  });

  test("run one after the other, asynchronous ones too", async () => {
    const executor = await executors.start({ slots: 1 });
    const code = `async (task) => {
      globalThis.running = (globalThis.running ?? 0) + 1;
      await new Promise((resolve) => setTimeout(resolve, 2));
      return { result: Buffer.from(String(globalThis.running--)) };
    }`;
    expect(await outcomes(executor, code, 6)).toEqual(["1", "1", "1", "1", "1", "1"]);
  });

  test("do not fail with the one before them", async () => {
    const executor = await executors.start({ slots: 1 });
    for (const fault of ["process.exit(1)", "Promise.reject(new Error('left alone'))", "throw new Error('no')"]) {
      const code = script(`if (task.partition === 1) { ${fault}; } return task.partition`);
      expect(await outcomes(executor, code, 4), fault).toEqual(["0", "failed", "2", "3"]);
    }
  });

  test("run in a fresh thread where another job has changed the intrinsics", async () => {
    const executor = await executors.start({ slots: 1 });
    const code = script("const was = typeof [].mine; Array.prototype.mine = () => 1; return was");
    const ids = await executor.run(code, [{ jobId: 1 }, { jobId: 1 }, { jobId: 2 }, { jobId: 3 }]);
    expect((await executor.ends(ids)).map(({ result }) => textOf(result))).toEqual(
      ["undefined", "function", "undefined", "undefined"].map((type) => JSON.stringify(type)),
    );
  });
});

describe("killing a task", () => {
  const kill = (taskIds: number[]) => ({ epoch: 7, taskIds, reason: "the test says so" });

  test("takes it out of the queue", async () => {
    const executor = await executors.start({ slots: 1 });
    const ids = await executor.run("(task, io) => { for (;;) io.checkCancelled(); }", [{}, {}]);
    await executor.post("/v1/kill", kill([ids[1]!]));
    const [second] = await executor.ends([ids[1]!]);
    expect(second?.end.outcome).toBe("killed");
    await executor.post("/v1/kill", kill(ids));
    expect((await executor.ends(ids)).map(({ end }) => end.outcome)).toEqual(["killed", "killed"]);
  });

  test("terminates one that never checks the cancellation flag, and the slot continues with a new thread", async () => {
    const executor = await executors.start({ slots: 1 });
    const [id] = (await executor.run("() => { for (;;); }")) as [number];
    await executor.post("/v1/kill", kill([id]));
    expect((await executor.ends([id]))[0]?.end.outcome).toBe("killed");
    const [ended] = await executor.ends(await executor.run(script("return 'alive'")));
    expect(textOf(ended?.result)).toBe('"alive"');
  });

  test("terminates one that is waiting for a response", async () => {
    const executor = await executors.start({ slots: 1 });
    executors.driver.locations = () => ({ shuffles: [{ shuffleId: 1, outputs: [], complete: true }], blocks: [] });
    const [id] = (await executor.run(
      "(task, io) => { for (const _ of io.runProcess(['sleep', '1000'], {}, [])); return {}; }",
    )) as [number];
    await executor.post("/v1/kill", kill([id]));
    expect((await executor.ends([id]))[0]?.end.outcome).toBe("killed");
  });
});

describe("a slot that is lost", () => {
  const survives = async (code: string, executor: Awaited<ReturnType<typeof executors.start>>) => {
    const [id] = (await executor.run(code)) as [number];
    const [ended] = await executor.ends([id]);
    const next = await executor.ends(await executor.run(script("return 1")));
    expect(textOf(next[0]?.result)).toBe("1");
    return failure((ended as { end: TaskEnd }).end);
  };

  test("by process.exit fails its task and names the line", async () => {
    const executor = await executors.start({ slots: 1 });
    const failed = await survives("() => { process.exit(3); }", executor);
    expect(failed).toMatchObject({ code: "SLOT_LOST", message: "user code called process.exit(3)" });
    expect(failed.cause?.stack).toContain("/user/script.js:1:");
  });

  test("by an unhandled rejection fails the task that caused it", async () => {
    const executor = await executors.start({ slots: 1 });
    const failed = await survives("() => { Promise.reject(new Error('left alone')); return {}; }", executor);
    expect(failed).toMatchObject({ code: "SLOT_LOST", cause: { message: "left alone" } });
  });

  test("by an error in a timer fails the task that waits", async () => {
    const executor = await executors.start({ slots: 1 });
    const failed = await survives(
      "() => new Promise(() => setTimeout(() => { throw new Error('in a timer'); }, 1))",
      executor,
    );
    expect(failed).toMatchObject({ code: "SLOT_LOST", cause: { message: "in a timer" } });
  });

  test("by a change of the intrinsics is replaced before the next job", async () => {
    const executor = await executors.start({ slots: 1 });
    const spoil = await executor.run(
      script("Array.prototype.last = function () { return this.at(-1); }; return [1].last()"),
      [{ jobId: 1 }],
    );
    expect(textOf((await executor.ends(spoil))[0]?.result)).toBe("1");
    const same = await executor.run(script("return typeof [].last"), [{ jobId: 1 }]);
    expect(textOf((await executor.ends(same))[0]?.result)).toBe('"function"');
    const other = await executor.run(script("return typeof [].last"), [{ jobId: 2 }]);
    expect(textOf((await executor.ends(other))[0]?.result)).toBe('"undefined"');
  });

  test("is not lost by ordinary jobs", async () => {
    const executor = await executors.start({ slots: 1 });
    const count = script(
      "console.error; new Intl.NumberFormat().format(1); /a/.exec('a'); structuredClone({}); return globalThis.jobs = (globalThis.jobs ?? 0) + 1",
    );
    for (const jobId of [1, 2, 3]) {
      const [ended] = await executor.ends(await executor.run(count, [{ jobId }]));
      expect(textOf(ended?.result)).toBe(String(jobId));
    }
  });

  test("by running out of heap fails as OUT_OF_MEMORY, and other slots continue", { timeout: 60_000 }, async () => {
    const executor = await executors.start({ slots: 2, slotHeapMiB: 64 });
    const other = await executor.run("(task, io) => { for (;;) io.checkCancelled(); }");
    const [id] = (await executor.run("() => { let all; for (;;) all = { all, here: [1, 2, 3] }; }")) as [number];
    const [ended] = await executor.ends([id]);
    expect(failure((ended as { end: TaskEnd }).end).code).toBe("OUT_OF_MEMORY");
    expect(executors.driver.ended.has(other[0]!)).toBe(false);
    await executor.post("/v1/kill", { epoch: 7, taskIds: other, reason: "over" });
    expect((await executor.ends(other))[0]?.end.outcome).toBe("killed");
  });
});
