import type { AnyNode } from "acorn";
import type { ValueInfo } from "../../analysis/function-info.js";
import { plainProperties, soleReturnValue } from "../../analysis/function-tree.js";
import { STRUCT_FIELDS_MAX, TUPLE_WIDTH_MAX, TYPE_DEPTH_MAX } from "../../columnar/column-type.js";
import { type Expression, isLiteral, substitute } from "../ir/expression.js";
import type { Pass } from "./pass.js";

/** Limits the generated code. Helpers that call each other can describe exponentially many values. */
const VALUES_MAX = 2 * STRUCT_FIELDS_MAX;

/**
 * Writes the properties of a returned literal straight into the columns of a block. The block writer then neither
 * retains nor inspects the object, and V8's escape analysis usually removes the allocation.
 *
 * Precondition: the last function of the pipeline has one `return`, of an array or object literal with fixed keys.
 * Nothing else can hold a reference to that object, and reading its properties runs no code.
 *
 * Gain: 1.4x to 2.0x between runs on caching four million records; none on shuffling pairs (`npm run bench passes`).
 */
export const scalarReplacement: Pass = {
  name: "scalarReplacement",
  run(pipeline) {
    if (!pipeline.sinkCapabilities.includes("writesFields")) return pipeline;
    const end = pipeline.steps.findLastIndex((step) => step.kind !== "unpair") + 1;
    const call = pipeline.steps[end - 1];
    if (call?.kind !== "call") return pipeline;
    const values = new Map([[call.result.name, resultOf(call.callee, call.result, 0, { values: VALUES_MAX })]]);
    for (const step of pipeline.steps.slice(end)) {
      const pair = step.kind === "unpair" ? values.get(step.row.name) : undefined;
      if (step.kind === "unpair" && pair?.kind === "tuple") values.set(step.value.name, pair.items[1] ?? step.value);
    }
    const literals = new Map([...values].filter(([, value]) => isLiteral(value)));
    const output = substitute(pipeline.output, (name) => literals.get(name));
    return JSON.stringify(output) === JSON.stringify(pipeline.output) ? pipeline : { ...pipeline, output };
  },
};

/**
 * Describes `value`, the result of a call, as a literal of its own properties where that is known. `depth` is its depth
 * in the row, and `left` counts the values that may still be described.
 */
function resultOf(
  callee: ValueInfo | undefined,
  value: Expression,
  depth: number,
  left: { values: number },
): Expression {
  const tree = callee?.kind === "function" ? callee.tree : undefined;
  if (callee?.kind !== "function" || tree === undefined || tree.root.async || tree.root.generator) return value;
  const { body } = tree.root;
  const last = body.type === "BlockStatement" ? body.body.at(-1) : undefined;
  const hasOneReturn = tree.nodes.filter(({ type }) => type === "ReturnStatement").length === 1;
  const returned =
    soleReturnValue(tree.root) ?? (hasOneReturn && last?.type === "ReturnStatement" ? last.argument : null);
  const describe = (node: AnyNode | null | undefined, at: Expression, level: number): Expression => {
    if (level >= TYPE_DEPTH_MAX || --left.values < 0) return at;
    const child = (item: AnyNode | null, key: string | number) =>
      describe(item, { kind: "property", of: at, key }, level + 1);
    if (node?.type === "CallExpression") return resultOf(callee.resolve(node.callee), at, level, left);
    if (node?.type === "ArrayExpression") {
      const { elements } = node;
      const isFixed = elements.every((element) => element !== null && element.type !== "SpreadElement");
      const fits = elements.length > 0 && elements.length <= TUPLE_WIDTH_MAX;
      return isFixed && fits ? { kind: "tuple", items: elements.map(child) } : at;
    }
    const properties = node?.type === "ObjectExpression" ? plainProperties(node) : undefined;
    if (properties === undefined) return at;
    return {
      kind: "object",
      names: [...properties.keys()],
      items: Array.from(properties, ([name, it]) => child(it, name)),
    };
  };
  return describe(returned, value, depth);
}
