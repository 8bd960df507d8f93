import { buffer } from "node:stream/consumers";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { SegmentsRequest } from "@volley/engine/wire/messages.js";
import { decodeSegmentsReply } from "@volley/engine/wire/segments-reply.js";
import { expect, it } from "vitest";
import type { HeldOutput } from "../blocks/block-manager.js";
import { ReadAhead } from "./read-ahead.js";
import { serveSegments } from "./serve-segments.js";

const ADDRESS = { executorId: "a", incarnation: "1", host: "127.0.0.1", port: 1 };
/** The segment of map partition m for reducer r is the byte 10 m + r. */
const OUTPUTS = [0, 1].map(
  (mapPartition): HeldOutput => ({
    mapPartition,
    attempt: 0,
    location: { at: "memory", bytes: Uint8Array.from([0, 1, 2, 3], (reducer) => 10 * mapPartition + reducer) },
    offsets: Float64Array.of(0, 1, 2, 3, 4),
    checksums: new Uint32Array(4),
  }),
);

/** Task r reads reducer r, and the later ones of the four tasks are waiting meanwhile. */
function executor(bytesMax: number) {
  const sent: number[] = [];
  const state = { running: 0, fails: false };
  const segments = async (_: unknown, request: SegmentsRequest) => {
    sent.push(request.reducePartition);
    if (state.fails) throw new Error("no answer");
    const { content } = serveSegments(OUTPUTS, request);
    return Buffer.isBuffer(content) ? content : buffer(content);
  };
  const taskOf = (taskId: number) => ({ taskId, inputs: [{ kind: "shuffle", shuffleId: 7, partition: taskId }] });
  const waitingTasks = () => [0, 1, 2, 3].slice(state.running + 1).map(taskOf) as unknown as TaskSpec[];
  const readAhead = new ReadAhead({ client: { segments }, waitingTasks, bytesMax });
  const run = async (task: number) => {
    state.running = task;
    const body = await readAhead.segments(task, ADDRESS, {
      shuffleId: 7,
      reducePartition: task,
      mapRange: [0, 2],
      bytesMax: 100,
    });
    readAhead.forget(task);
    expect(decodeSegmentsReply(body).map(({ bytes }) => bytes[0])).toEqual([task, 10 + task]);
  };
  return { sent, state, readAhead, run };
}

it.each([
  [1_000, [0]],
  [100, [0, 2]],
  [0, [0, 1, 2, 3]],
])("with room for %i bytes, the tasks %j send requests", async (bytesMax, expected) => {
  const { sent, run } = executor(bytesMax);
  for (const task of [0, 1, 2, 3]) await run(task);
  expect(sent).toEqual(expected);
});

it("a task sends its own request if the early one failed, or the locations have changed", async () => {
  const { sent, state, readAhead, run } = executor(1_000);
  state.fails = true;
  await expect(run(0)).rejects.toThrow("no answer");
  state.fails = false;
  await run(1);
  readAhead.clear();
  await run(2);
  expect(sent).toEqual([0, 1, 2]);
});
