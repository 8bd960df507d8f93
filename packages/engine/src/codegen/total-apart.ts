/** `(a, b) => ({ sum: add(a.sum, b.sum) })` as `({ sum: a$sum }, b) => ({ sum: add(a$sum, b.sum) })`: the same, for a total that the function itself has made. */

import { analyzeFunction } from "../closure/facts.js";
import type { AnyNode, FunctionNode } from "../closure/syntax.js";
import type { Edit } from "../closure/text-edit.js";
import { isSteady, movableBody } from "./movable-code.js";
import { nodesOf } from "./param-pattern.js";
import { onlyParts } from "./parts-fold.js";
import { editedCut } from "./text-cut.js";
import { isField, isIdentifier, isNamed } from "./vector-places.js";

/** `keys`: of all parts of the total, in order. The text as it is where its first parameter is a pattern already, or is used in other ways. */
export function withTotalApart(text: string, keys: readonly (number | string)[]): string {
  const { parsed } = analyzeFunction(text);
  if (parsed === undefined || keys.length === 0) return text;
  const { params, body, start, end } = parsed.node as FunctionNode;
  const [total, code] = [params[0], movableBody(body)];
  if (!isIdentifier(total) || code === undefined || !isSteady(code, total.name)) return text;
  const prefix = `${total.name}$`;
  const mentions = [...nodesOf(parsed.node as AnyNode)].filter(isNamed(total.name)).length;
  const edits: Edit[] = keys.flatMap((key) =>
    [...nodesOf(body)].filter(isField(total.name, key)).map(({ start, end }) => ({ start, end, text: prefix + key })),
  );
  if (text.includes(prefix) || edits.length !== mentions - 1 || !onlyParts(body, total.name)) return text;
  const parts = keys.map((key) => (typeof key === "number" ? prefix + key : `${key}: ${prefix}${key}`)).join(", ");
  edits.push({ start: total.start, end: total.end, text: typeof keys[0] === "number" ? `[${parts}]` : `{ ${parts} }` });
  return editedCut(parsed, edits)(start, end);
}
