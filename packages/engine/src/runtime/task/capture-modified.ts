/** The warning about a change that is lost with a task's copy. */

import { warnAtOnce } from "../../lib/task-warnings.js";

/** The driver maps a `place` with a column, which is one in the running script, to the original source. */
export function warnOfModifiedCopy(label: string, place: string): void {
  warnAtOnce(
    "CAPTURE_MODIFIED",
    `a task modifies ${label}, which is a copy, so the driver and other tasks do not see the change. Return the value from a function such as map, or use an accumulator. Use vc.setup only for a memo or a client, because the driver never sees changes there. See docs/guide/from-a-loop.md in Volley's package (${place})`,
  );
}
