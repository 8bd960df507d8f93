/** Finds where a file compares an awaited value by identity, and where the other operand comes from. */

import { nameOf } from "@volley/engine/analysis/member-names.js";
import { nodesOf } from "@volley/engine/analysis/syntax.js";
import { type AnyNode, type CallExpression, getLineInfo } from "acorn";
import { type Comparison, identityComparisons, textOf } from "./identity-comparisons.js";
import { ANY_KEY, ANY_VALUE, isElement, OperandOrigins, type Origin, type Path } from "./operand-origins.js";
import { SourceCode } from "./source-code.js";

const MAY_COMPARE_OBJECTS =
  /[=!]=\s*[^\s\d"'`=]|\bswitch\b|\.(?:is|includes|indexOf|lastIndexOf|has|get|delete)\(|new Set\b/;

/** The operators whose argument or result is an array of rows. */
export const ROW_OPERATORS = new Set(["parallelize", "collect", "take"]);

/** The call of a method, with the lines of the whole expression. */
export interface Call {
  readonly operator: string;
  readonly firstLine: number;
  readonly lastLine: number;
}

/** A call that takes or returns an array of rows. */
interface RowSource extends Call {
  /** Leads from the array to the operand. */
  readonly path: Path;
}

export interface ResultComparison {
  readonly awaited: Call;
  readonly text: string;
  /** The name of the field of the awaited value that is compared, if it is a field. */
  readonly field: string | undefined;
  /** The variables and the rows that hold the other operand. */
  readonly variables: readonly { readonly name: string; readonly path: Path }[];
  readonly sources: readonly RowSource[];
}

export function resultComparisons(source: string): ResultComparison[] {
  if (!source.includes("await") || !MAY_COMPARE_OBJECTS.test(source)) return [];
  const { tree } = SourceCode.ofLoadedModule(source);
  if (tree === undefined) return [];
  const nodes = [...nodesOf(tree.root)];
  const origins = new OperandOrigins(tree);
  const inputs = inputsOf(nodes, origins);
  const assignments = nodes.filter((node) => node.type === "AssignmentExpression");
  return [...identityComparisons(tree), ...deduplications(nodes, origins)].flatMap((comparison) => {
    const between = (result: readonly Origin[], other: readonly Origin[]): ResultComparison | [] => {
      const action = result.find(isResult);
      if (action?.node.type !== "CallExpression") return [];
      const lastStep = action.path.at(-1);
      const field = typeof lastStep === "string" ? lastStep : undefined;
      const names = [field, ...[...result, ...other].map(({ node }) => nameOf(node))].filter(Boolean);
      const isReassigned = assignments.some(
        ({ left, start }) => action.node.end <= start && start < comparison.node.start && names.includes(nameOf(left)),
      );
      if (isReassigned) return [];
      // The rows of one result can be compared with each other, but not what they once shared.
      const outside = other.some(({ node }) => node === action.node) ? [] : other;
      return {
        awaited: callOf(action.node, source),
        text: textOf(comparison, source),
        field,
        variables: outside.map(({ node, path }) => ({ name: nameOf(node), path })),
        sources: outside.flatMap((origin) => sourcesOf(origin, inputs, source)),
      };
    };
    const [left, right] = comparison.origins;
    return [between(left, right), between(right, left)].flat();
  });
}

/** `new Set(values)` compares the values with each other, and `new Set([...a, ...b])` those of `a` with those of `b`. */
function deduplications(nodes: readonly AnyNode[], origins: OperandOrigins): Comparison[] {
  return nodes.flatMap((node): Comparison | [] => {
    const [values] = node.type === "NewExpression" && nameOf(node.callee) === "Set" ? node.arguments : [];
    if (values === undefined) return [];
    const [left = [], ...right] =
      values.type === "ArrayExpression"
        ? values.elements.map((item) => (item ? origins.of(item) : []))
        : [origins.of(values, [ANY_VALUE])];
    return { node, first: values, others: [], origins: [left, right.flat()] };
  });
}

/** A Map that an action returns compares its keys by value. */
function isResult({ kind, path }: Origin): boolean {
  return kind === "await" && !path.includes(ANY_KEY);
}

/** The origin of the rows that `call` passes to `parallelize`. */
interface Input extends Origin {
  readonly call: CallExpression;
}

function inputsOf(nodes: readonly AnyNode[], origins: OperandOrigins): Input[] {
  return nodes.flatMap((call) => {
    if (call.type !== "CallExpression" || nameOf(call.callee) !== "parallelize") return [];
    const [rows] = call.arguments;
    return rows === undefined ? [] : origins.of(rows, [ANY_VALUE]).map((origin) => ({ ...origin, call }));
  });
}

function sourcesOf({ kind, node, path }: Origin, inputs: readonly Input[], source: string): RowSource[] {
  const rowsOf = (call: CallExpression, numSteps: number): RowSource => ({
    ...callOf(call, source),
    path: [ANY_VALUE, ...path.slice(numSteps)],
  });
  if (kind === "await" && node.type === "CallExpression")
    return ROW_OPERATORS.has(nameOf(node.callee)) && isElement(path[0]) ? [rowsOf(node, 1)] : [];
  return inputs
    .filter((input) => input.node === node && startsWith(path, input.path))
    .map((input) => rowsOf(input.call, input.path.length));
}

function startsWith(path: Path, prefix: Path): boolean {
  return prefix.every((step, index) => (step === ANY_VALUE ? isElement(path[index]) : step === path[index]));
}

function callOf({ callee, start, end }: CallExpression, source: string): Call {
  return {
    operator: nameOf(callee),
    firstLine: getLineInfo(source, start).line,
    lastLine: getLineInfo(source, end).line,
  };
}
