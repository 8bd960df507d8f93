/** Reads the stack or the profile of a running task, without the help of its threads, which may be in an endless loop. */

import type { Debugger, Profiler } from "node:inspector";
import { isOwnFile } from "@volley/engine/lib/call-sites/call-site.js";
import type { CallNode } from "@volley/engine/lib/call-tree.js";
import { RUNNING_TASK_IO } from "@volley/engine/lib/task-warnings.js";
import { STACK_FRAMES_MAX } from "@volley/engine/wire/limits.js";
import type { InspectReply, InspectRequest, ThreadStack } from "@volley/engine/wire/messages.js";
import type { SlotPool } from "../pool/slot-pool.js";
import type { SlotThread } from "../pool/slot-thread.js";
import { isDebugged } from "../shared/debugging.js";
import { callNodesOf, STAGE_FILE, TAKE_PROFILE } from "../slot/task-profiler.js";
import { type PausedRow, pausedRow } from "./paused-row.js";
import { ThreadSession } from "./thread-session.js";

/** Below the limit of the wire schema. */
const TEXT_LENGTH_MAX = 1_000;

export async function inspectTask(
  pool: SlotPool,
  { taskId, wants }: Omit<InspectRequest, "epoch">,
): Promise<InspectReply> {
  // The user's own debugger has control of the threads.
  const threads = isDebugged() ? [] : pool.threadsOf(taskId);
  if (wants === "profile") return { stacks: [], profiles: await Promise.all(threads.map(profileOf)) };
  const stacks = await Promise.all(
    threads.map(async (thread) => {
      const stack = await stackOf(thread);
      // The thread may have gone on to another task.
      return pool.threadsOf(taskId).includes(thread) ? [{ ...stack, rowsDone: pool.rowsDoneBy(taskId) }] : [];
    }),
  );
  return { stacks: stacks.flat(), profiles: [] };
}

async function profileOf({ threadId }: SlotThread): Promise<CallNode[]> {
  const profile = await ThreadSession.with(threadId, (session) => session.evaluate(`${globalOf(TAKE_PROFILE)}?.()`));
  return profile === undefined ? [] : callNodesOf(profile as Profiler.Profile);
}

async function stackOf(thread: SlotThread): Promise<Omit<ThreadStack, "rowsDone">> {
  const stack = await ThreadSession.with(thread.threadId, (session) => pauseAndRead(session, thread));
  return stack ?? { state: "native", frames: [] };
}

async function pauseAndRead(session: ThreadSession, thread: SlotThread): Promise<Omit<ThreadStack, "rowsDone">> {
  const scriptIdToUrl = new Map<string, string>();
  const urlOf = (frame: Debugger.CallFrame) => scriptIdToUrl.get(frame.location.scriptId) || "<anonymous>";
  session.messages.on("Debugger.scriptParsed", ({ scriptId, url }: Debugger.ScriptParsedEventDataType) => {
    scriptIdToUrl.set(scriptId, url);
  });
  const [{ callFrames }] = await Promise.all([
    session.next<Debugger.PausedEventDataType>("Debugger.paused"),
    session.call("Debugger.enable"),
    // An idle thread pauses only when it next runs JavaScript.
    session.call("Debugger.pause").then(() => thread.wake()),
  ]);
  const inputFile = await session.evaluate(`${globalOf(RUNNING_TASK_IO)}?.state.inputFile`);
  const pendingRows = await session.evaluate(`${globalOf(RUNNING_TASK_IO)}?.state.pendingCalls.describe()`);
  const position = {
    record: typeof pendingRows === "string" ? pendingRows.slice(0, TEXT_LENGTH_MAX) : undefined,
    inputFile: typeof inputFile === "string" ? inputFile.slice(-TEXT_LENGTH_MAX) : undefined,
  };
  if (callFrames.every((frame) => urlOf(frame).startsWith("node:")))
    return { ...position, state: thread.isInNativeCall ? "native" : "waiting", frames: [] };
  let row = await rowOf(session, callFrames, urlOf);
  // Optimized code need not create an object that it only reads. A step deoptimizes the running function, which creates it.
  if (row === undefined && callFrames.some((frame) => urlOf(frame) === STAGE_FILE))
    row = await rowOf(session, await session.step(), urlOf);
  const frames = callFrames.slice(0, STACK_FRAMES_MAX).map((frame) => formatFrame(frame, urlOf(frame)));
  return {
    state: "running",
    frames,
    record: row?.record?.slice(0, TEXT_LENGTH_MAX) ?? position.record,
    inputFile: row?.inputFile?.slice(-TEXT_LENGTH_MAX) ?? position.inputFile,
    inputPosition: row?.inputPosition,
  };
}

/** Returns the row of the innermost pipeline. */
async function rowOf(
  session: ThreadSession,
  frames: readonly Debugger.CallFrame[],
  urlOf: (frame: Debugger.CallFrame) => string,
): Promise<PausedRow | undefined> {
  const depth = frames.findIndex((frame) => urlOf(frame) === STAGE_FILE);
  if (depth < 0) return undefined;
  const mayDecode = !frames.slice(0, depth).some((frame) => isOwnFile(urlOf(frame)));
  // A pipeline may call a function through a wrapper of its own, whose frame does not have the row.
  const { scriptId } = (frames[depth] as Debugger.CallFrame).location;
  for (const frame of frames.slice(depth)) {
    if (frame.location.scriptId !== scriptId) break;
    const row = await pausedRow(session, frame, mayDecode);
    if (row !== undefined) return row;
  }
  return undefined;
}

function formatFrame({ functionName, location }: Debugger.CallFrame, url: string): string {
  const place = `${url}:${location.lineNumber + 1}:${(location.columnNumber ?? 0) + 1}`;
  return `    at ${functionName === "" ? place : `${functionName} (${place})`}`.slice(0, TEXT_LENGTH_MAX);
}

function globalOf({ description }: symbol): string {
  return `globalThis[Symbol.for(${JSON.stringify(description)})]`;
}
