/** All that makes a body faster wherever it stands: in a stage, or in the copy of a helper. */

import type { ParsedFunction } from "../closure/parse-function.js";
import type { FunctionNode } from "../closure/syntax.js";
import type { Edit } from "../closure/text-edit.js";
import { callbackLoops, withCallbackLoops } from "./callback-loops.js";
import { unrolled } from "./counted-loops.js";
import { largeRemainders, withRemainders } from "./large-remainders.js";
import { type Cut, editedCut } from "./text-cut.js";

/** The text of a function, with these edits too. */
export function tunedCut(parsed: ParsedFunction, edits: readonly Edit[]): Cut {
  const { body } = parsed.node as FunctionNode;
  const looped = withCallbackLoops(callbackLoops(body, editedCut(parsed, []), edits), editedCut(parsed, edits));
  return unrolled(body, withRemainders(largeRemainders(body, edits), looped));
}
