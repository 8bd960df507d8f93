/**
 * `x.map((v) => v * scale)`, where that is what a function gives, as a loop into the place that its results share. A call would make the arrow anew for each row,
 * and V8 does not always put its text in place of the calls.
 */

import type { AnyNode, FunctionNode } from "../closure/syntax.js";
import { countedLines } from "./counted-loops.js";
import { mappedBy } from "./mapped-by.js";
import type { Scratch } from "./scratch.js";
import { isIdentifier } from "./vector-places.js";

export interface VectorLoop {
  /** The old vector, the arrow, and what that gives. */
  readonly source: string;
  readonly arrow: string;
  readonly text: string;
  readonly element: string;
  readonly index: string | undefined;
}

/** The arrow of such a call; undefined where it must be called. */
export function loopedArrow(call: AnyNode | undefined): FunctionNode | undefined {
  const arrow = mappedBy(call, (object) => object.type !== "Super");
  if (arrow === undefined || arrow.params.length === 0 || arrow.params.length > 2) return undefined;
  return arrow.params.every(isIdentifier) ? arrow : undefined;
}

/** `cut` gives the text between two places of the tree. */
export function vectorLoop(
  call: AnyNode | undefined,
  cut: (from: number, to: number) => string,
): VectorLoop | undefined {
  const arrow = loopedArrow(call);
  if (call === undefined || arrow === undefined) return undefined;
  const object = (call["callee"] as AnyNode)["object"] as AnyNode;
  const [element, index] = arrow.params.map((param) => (isIdentifier(param) ? param.name : ""));
  return {
    source: cut(object.start, object.end),
    arrow: cut(arrow.start, arrow.end),
    text: cut(arrow.body.start, arrow.body.end),
    element: element as string,
    index,
  };
}

/** Lines that put the new vector into the variable `result`. */
export function loopLines(
  { source, arrow, text, element, index }: VectorLoop,
  result: string,
  { name, like }: Scratch,
  fresh: (prefix: string) => string,
): readonly string[] {
  const [from, to, at, end] = [fresh("from"), fresh("to"), fresh("at"), fresh("end")];
  const round = [
    `const ${element} = ${from}[${at}]${index === undefined ? "" : `, ${index} = ${at}`};`,
    `if (${element} === undefined && !(${at} in ${from})) ${name}.gap(${to}, ${at});`,
    `else ${to}[${at}] = (${text});`,
  ];
  return [
    `const ${from} = (${source}), ${to} = ${like}(${from});`,
    `if (${to} === undefined) ${result} = ${from}.map(${arrow});`,
    "else {",
    ...countedLines(at, end, `${from}.length`, round.join(" ")).map((line) => `  ${line}`),
    `  ${result} = ${to};`,
    "}",
  ];
}
