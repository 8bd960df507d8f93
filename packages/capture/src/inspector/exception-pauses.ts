/**
 * An error monitor may pause the process at every exception, to read its local variables. A capture throws and catches
 * hundreds of them while it parses and resolves modules, and those pauses would block a server for a minute.
 */

import type { Session } from "node:inspector";
import { mainGlobal } from "./global-objects.js";
import { connectedSession, postSync } from "./inspector-session.js";
import { isInspectorOpen } from "./is-debugged.js";

const ENTRY_NAME = "__volleyWithoutPauses";

let session: Session | undefined;
let isRunning = false;

/** Calls `run` from a silent evaluation, during which V8 does not pause at exceptions. Breakpoints still apply. */
export function withoutExceptionPauses<T>(run: () => T): T {
  if (isRunning || !isInspectorOpen()) return run();
  let outcome: { value: T } | { error: unknown } | undefined;
  const enter = () => {
    Reflect.deleteProperty(mainGlobal(), ENTRY_NAME);
    try {
      outcome = { value: run() };
    } catch (error) {
      outcome = { error };
    }
  };
  session ??= connectedSession();
  Object.defineProperty(mainGlobal(), ENTRY_NAME, { value: enter, configurable: true });
  isRunning = true;
  try {
    postSync(session, "Runtime.evaluate", { expression: `${ENTRY_NAME}()`, silent: true });
  } finally {
    isRunning = false;
    Reflect.deleteProperty(mainGlobal(), ENTRY_NAME);
  }
  if (outcome === undefined) throw new Error("the inspector did not run the capture");
  if ("error" in outcome) throw outcome.error;
  return outcome.value;
}
