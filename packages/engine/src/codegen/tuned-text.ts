/**
 * What is done to bodies that stand in a stage (`counted-loops.ts`, `large-remainders.ts`), done to the functions that these call: `dot(x, w)`, `hash(id)`.
 * Said of every captured function; a task makes the copies (`closure/tuned-copies.ts`).
 */

import type { Tuning } from "../closure/envelope-format.js";
import type { FactoryText } from "../closure/factory-text.js";
import { analyzeFunction, type FunctionAnalysis } from "../closure/facts.js";
import type { ParsedFunction } from "../closure/parse-function.js";
import type { FunctionNode } from "../closure/syntax.js";
import { unrolled } from "./counted-loops.js";
import { DIVIDEND, largeRemainders, REMAINDER, withRemainders } from "./large-remainders.js";
import { movableBody } from "./movable-code.js";
import { nodesOf } from "./param-pattern.js";
import { editedCut } from "./text-cut.js";

/** Longer functions are not looked at. */
const TEXT_LENGTH_MAX = 4000;

export const NO_TUNING: Tuning = { text: "", calledNames: [] };

/** The same with the text of the function alone. */
const known = new WeakMap<FunctionAnalysis, Tuning>();

/** Of a function that does not capture itself, and its factory. */
export function tuningOf(analysis: FunctionAnalysis, { text, bodyStart, bodyEnd }: FactoryText): Tuning {
  const written = ownTuning(analysis);
  if (written.text === "") return written;
  // The factory may have changed the text: variables that others assign to lie in cells.
  const tuned = ownTuning(analyzeFunction(text.slice(bodyStart, bodyEnd))).text;
  const factory = `(${REMAINDER})=>${text.slice(0, bodyStart)}${tuned}${text.slice(bodyEnd)}`;
  return { ...written, text: tuned === "" ? "" : factory };
}

function ownTuning(analysis: FunctionAnalysis): Tuning {
  const tuning = known.get(analysis) ?? analyze(analysis);
  known.set(analysis, tuning);
  return tuning;
}

function analyze({ facts, parsed, free }: FunctionAnalysis): Tuning {
  if (parsed === undefined || free === undefined || parsed.text.length > TEXT_LENGTH_MAX) return NO_TUNING;
  if ((facts.kind !== "arrow" && facts.kind !== "function") || facts.isAsync || facts.isGenerator) return NO_TUNING;
  // A copy would have variables of its own, where no other function shares them.
  if (facts.assignedNames.length > 0) return NO_TUNING;
  const mayKnowItself = free.usesOwnName || facts.usesArguments || facts.usesEval;
  if (mayKnowItself || movableBody((parsed.node as FunctionNode).body) === undefined) return NO_TUNING;
  const called = [...free.names].filter(([, uses]) => uses.every((use) => use.called === true));
  return { text: tunedText(parsed), calledNames: called.map(([name]) => name) };
}

/** Empty where the text stays. */
function tunedText(parsed: ParsedFunction): string {
  const { body, params, start } = parsed.node as FunctionNode;
  const written = editedCut(parsed, []);
  const tuned = unrolled(body, withRemainders(largeRemainders(body, []), written))(body.start, body.end);
  if (tuned === written(body.start, body.end)) return "";
  // Lines move in the copy. What is thrown on purpose, or by a function that is made here, may not be thrown again for its true place; a directive must stay first.
  for (const { type, directive } of nodesOf(body))
    if (type === "ThrowStatement" || type === "ArrowFunctionExpression" || directive !== undefined) return "";
  if (body.type === "BlockStatement") return `${written(start, body.start)}{let ${DIVIDEND};${tuned.slice(1)}`;
  return `(${params.map((param) => written(param.start, param.end)).join(",")})=>{let ${DIVIDEND};return(${tuned})}`;
}
