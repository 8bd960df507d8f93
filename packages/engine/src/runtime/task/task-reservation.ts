import { VolleyError } from "../../lib/errors.js";
import type { TaskContext } from "./task-context.js";
import type { TaskMemory } from "./task-io.js";

/** Implements `TaskContext.memory`. It counts its own bytes, so that it cannot release those of an operator. */
export function taskReservation(memory: TaskMemory, isComplete: () => boolean): TaskContext["memory"] {
  let reserved = 0;
  return {
    get slotShare() {
      return memory.slotShare?.() ?? Number.POSITIVE_INFINITY;
    },
    slots: memory.slots ?? 1,
    reserve(bytes) {
      checkBytes("reserve", bytes, Number.MAX_SAFE_INTEGER);
      // Nothing would release a reservation that a leftover callback makes after the task has ended.
      if (isComplete() || !(memory.reserveExternal ?? memory.reserve).call(memory, bytes)) return false;
      reserved += bytes;
      return true;
    },
    release(bytes) {
      checkBytes("release", bytes, reserved);
      reserved -= bytes;
      if (!isComplete()) (memory.releaseExternal ?? memory.release).call(memory, bytes);
    },
  };
}

function checkBytes(method: string, bytes: number, max: number): void {
  if (!Number.isInteger(bytes) || bytes < 0 || bytes > max)
    throw new VolleyError("INVALID_ARGUMENT", `memory.${method} takes an integer from 0 to ${max}, not ${bytes}`);
}
