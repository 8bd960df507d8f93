/**
 * What is done to bodies that stand in a stage (`tuned-cut.ts`, `fresh-vectors.ts`), done to the functions that these call: `dot(x, w)`, `hash(id)`.
 * Said of every captured function; a task makes the copies (`closure/tuned-copies.ts`).
 */

import type { Tuning } from "../closure/envelope-format.js";
import type { FactoryText } from "../closure/factory-text.js";
import { analyzeFunction, type FunctionAnalysis } from "../closure/facts.js";
import type { ParsedFunction } from "../closure/parse-function.js";
import type { FunctionNode } from "../closure/syntax.js";
import type { Edit } from "../closure/text-edit.js";
import { callbackLoops, LOOPS } from "./callback-loops.js";
import { CodeWriter } from "./code-writer.js";
import { lendingEdits } from "./fresh-vectors.js";
import { DIVIDEND, REMAINDER } from "./large-remainders.js";
import { isMovableFunction, movableBody } from "./movable-code.js";
import { nodesOf } from "./param-pattern.js";
import { writeMap } from "./scratch.js";
import { editedCut } from "./text-cut.js";
import { tunedCut } from "./tuned-cut.js";
import { needText } from "./vector-needs.js";

/** Longer functions are not looked at. */
const TEXT_LENGTH_MAX = 4000;

const TOOLS = `(${REMAINDER},${LOOPS})=>`;

export const NO_TUNING: Tuning = { text: "", lendingText: "", lendingNeeds: "", calledNames: [] };

/** The same with texts of the function alone. */
const known = new WeakMap<FunctionAnalysis, Tuning>();

/** Of a function that does not capture itself, and its factory. `members`: what only capture knows of its `calledNames`. */
export function tuningOf(
  analysis: FunctionAnalysis,
  { text, bodyStart, bodyEnd }: FactoryText,
  members: () => readonly string[],
): Tuning {
  const written = ownTuning(analysis);
  if (written === NO_TUNING) return written;
  const calledNames = [...written.calledNames, ...members()];
  if (written.text === "" && written.lendingText === "") return { ...written, calledNames };
  // The factory may have changed the text: variables that others assign to lie in cells.
  const own = ownTuning(analyzeFunction(text.slice(bodyStart, bodyEnd)));
  const factory = (body: string) => text.slice(0, bodyStart) + body + text.slice(bodyEnd);
  return {
    text: own.text && `${TOOLS}${factory(own.text)}`,
    lendingText: own.lendingText && `${TOOLS}($scratch0)=>{${mapText()}return${factory(own.lendingText)}}`,
    lendingNeeds: own.lendingNeeds,
    calledNames,
  };
}

/** Whether a function makes the vector that it gives, and can be lent an array for it. */
export function makesVector(analysis: FunctionAnalysis): boolean {
  return ownTuning(analysis).lendingText !== "";
}

/** In one line: the function's own lines stay where they are. */
function mapText(): string {
  const out = new CodeWriter();
  writeMap(out, "$map0", "$scratch0");
  return out.toString().replace(/\n\s*/g, " ");
}

function ownTuning(analysis: FunctionAnalysis): Tuning {
  const tuning = known.get(analysis) ?? analyze(analysis);
  known.set(analysis, tuning);
  return tuning;
}

function analyze({ facts, parsed, free }: FunctionAnalysis): Tuning {
  if (parsed === undefined || free === undefined || parsed.text.length > TEXT_LENGTH_MAX) return NO_TUNING;
  // A copy is another function, and would have variables of its own where no other function shares them.
  if (!isMovableFunction(facts) || facts.isGenerator || free.usesOwnName) return NO_TUNING;
  if (movableBody((parsed.node as FunctionNode).body) === undefined) return NO_TUNING;
  const called = [...free.names].filter(([, uses]) => uses.every((use) => use.called === true));
  const lending = lendingEdits(parsed, facts.freeNames);
  return {
    text: tunedText(parsed, []),
    lendingText: lending === undefined ? "" : tunedText(parsed, lending.edits),
    lendingNeeds: JSON.stringify(lending?.needs.map(needText) ?? []),
    calledNames: called.map(([name]) => name),
  };
}

/** Empty where the text stays. */
function tunedText(parsed: ParsedFunction, edits: readonly Edit[]): string {
  const { body, params, start } = parsed.node as FunctionNode;
  const written = editedCut(parsed, []);
  const tuned = tunedCut(parsed, edits)(body.start, body.end);
  if (tuned === written(body.start, body.end)) return "";
  // Places move in the copy. What is thrown on purpose, or by a function that may be called later, may not be thrown again for its true place.
  const callbacks = new Set(callbackLoops(body, written, []).map(({ callback }) => callback));
  for (const node of nodesOf(body)) {
    const mayOutlive = node.type === "ArrowFunctionExpression" && !callbacks.has(node);
    if (mayOutlive || node.type === "ThrowStatement" || node["directive"] !== undefined) return "";
  }
  if (body.type === "BlockStatement") return `${written(start, body.start)}{let ${DIVIDEND};${tuned.slice(1)}`;
  return `(${params.map((param) => written(param.start, param.end)).join(",")})=>{let ${DIVIDEND};return(${tuned})}`;
}
