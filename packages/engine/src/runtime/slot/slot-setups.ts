/** Runs the functions of `vc.setup` in a slot, and resolves references to their results. */

import { openEnvelope } from "../../closure/deserialize.js";
import { SETUP_PREFIX } from "../../closure/known-values.js";
import type { DeserializeHost } from "../../closure/types.js";
import { VolleyError } from "../../lib/errors.js";
import { describeThrown } from "../../lineage/describe-thrown.js";
import type { CodeHost } from "../stage-runner.js";
import { registerPackage, registerSlotClass } from "../task/task-classes.js";
import { runningTaskIo } from "../task/task-context.js";
import { TaskHandles } from "../task/task-handles.js";
import type { TaskIo } from "../task/task-io.js";
import { registeredValueOf } from "./known-classes.js";
import { SetupData } from "./setup-data.js";
import { slotResource } from "./slot-resources.js";

type Setup = readonly [run: () => unknown, dispose: ((value: unknown) => unknown) | undefined, site: string];

const idToResult = new Map<number, unknown>();

/** The data of the results. */
export const watchedSetupData = new Set<SetupData>();

export function hasPendingSetups(ids: readonly number[]): boolean {
  return ids.some((id) => !idToResult.has(id));
}

/** Runs the functions that have not yet succeeded in this slot, in order. Each id names a block of the driver. */
export async function runSetups(ids: readonly number[], io: TaskIo, code: CodeHost): Promise<void> {
  // A function that a setup returns may read a broadcast in a later task.
  const handles = new TaskHandles({ readBlock: (id) => (runningTaskIo() ?? io).readBlock(id) });
  handles.accumulators.serveLaterTasks();
  const host = deserializeHostOf(code, handles, registerSlotClass);
  for (const id of ids) {
    if (idToResult.has(id)) continue;
    const envelope = openEnvelope(io.readBlock({ kind: "broadcast", broadcastId: id }));
    const [run, dispose, site] = envelope.deserialize([0, 1, 2], host) as unknown as Setup;
    try {
      idToResult.set(id, await slotResource(`vc.setup ${id}`, run, dispose));
    } catch (cause) {
      const message = `the function passed to ${site} failed on an executor: ${describeThrown(cause)}`;
      throw new VolleyError("USER_FUNCTION_FAILED", message, { cause });
    }
    watchedSetupData.add(new SetupData(idToResult.get(id), site));
  }
}

export function deserializeHostOf(
  code: CodeHost,
  handles: TaskHandles,
  registerClass: DeserializeHost["registerClass"],
): DeserializeHost {
  const host: DeserializeHost = {
    known: (name) => (name.startsWith(SETUP_PREFIX) ? setupValue(name) : registeredValueOf(name)),
    handle: (type, data) => handles.deserialize(type, data, host),
    requireFrom: (file, loader) => code.requireFrom(file, loader),
    importFrom: (file, loader) => code.importFrom(file, loader),
    resolveFrom: (file) => code.resolveFrom(file),
    variableOf: (fn, name) => code.variableOf(fn, name),
    compile: (source, file, line, column) => code.compile(source, file, line, column),
    registerClass,
    registerPackage,
  };
  return host;
}

function setupValue(name: string): object {
  const [id, ...path] = JSON.parse(name.slice(SETUP_PREFIX.length)) as [number, ...string[]];
  let value = idToResult.get(id);
  for (const key of path) value = (value as Record<string, unknown> | undefined)?.[key];
  if (Object(value) === value) return value as object;
  throw new VolleyError(
    "CLOSURE_CAPTURE",
    `\`${["result", ...path].join(".")}\` of vc.setup is an object on the driver, but not on this executor. Return the same members everywhere`,
  );
}
