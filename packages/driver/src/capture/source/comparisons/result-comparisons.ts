/** Finds where a file compares an awaited value by identity, and where the other operand comes from. */

import { nameOf } from "@volley/engine/analysis/member-names.js";
import { nodesOf } from "@volley/engine/analysis/syntax.js";
import { type AnyNode, type CallExpression, getLineInfo } from "acorn";
import { SourceCode } from "../source-code.js";
import { type Comparison, identityComparisons, textOf } from "./identity-comparisons.js";
import { haveSameCallers, OperandOrigins, type Origin } from "./operand-origins.js";
import { ANY_KEY, ANY_VALUE, isElement, type Path, startsWith } from "./value-paths.js";

const MAY_COMPARE_OBJECTS =
  /[=!]=\s*[^\s\d"'`=]|\bswitch\b|\.(?:is|includes|indexOf|lastIndexOf|has|get|delete)\(|new Set\b/;
const MAY_AWAIT = /await|\.then\(/;
/** The set operations of these packages compare by identity. Those of Ramda, for example, compare by value. */
const IDENTITY_PACKAGE = /\b(?:lodash|underscore|es-toolkit)\b/;
const SET_OPERATION = /^(?:difference|intersection|union|xor|pullAll|symmetricDifference)$/;
/** These take the values to look for as further arguments, and not as an array. */
const SEARCH_OF_PACKAGE = /^(?:includes|indexOf|without|pull)$/;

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
  /** Leads from the awaited value to the operand. */
  readonly path: Path;
  /** The variables and the rows that hold the other operand. */
  readonly variables: readonly { readonly name: string; readonly path: Path }[];
  readonly sources: readonly RowSource[];
}

export function resultComparisons(source: string): ResultComparison[] {
  const hasIdentityPackage = IDENTITY_PACKAGE.test(source);
  if (!MAY_AWAIT.test(source) || !(hasIdentityPackage || MAY_COMPARE_OBJECTS.test(source))) return [];
  const { tree } = SourceCode.ofLoadedModule(source);
  if (tree === undefined) return [];
  const nodes = [...nodesOf(tree.root)];
  const origins = new OperandOrigins(tree);
  const calls = nodes.filter((node) => node.type === "CallExpression");
  const assignments = nodes.filter((node) => node.type === "AssignmentExpression");
  const parallelizeCalls = calls.filter(({ callee }) => nameOf(callee) === "parallelize");

  const describe = (comparison: Comparison, action: Result, other: readonly Origin[]): ResultComparison | [] => {
    const isAssignedSince = (name: unknown) =>
      assignments.some(
        ({ left, start, end }) => action.node.end <= start && end <= comparison.node.start && nameOf(left) === name,
      );
    // The program may have put the originals back, as in `row.role = Role[row.role.name]`.
    if (isAssignedSince(action.path.at(-1))) return [];
    const inputs = parallelizeCalls.flatMap((call) => inputsOf(call, action.path, origins));
    const variables = other.map(({ node, path }) => ({ name: nameOf(node), path }));
    return {
      awaited: callOf(action.node, source),
      text: textOf(comparison, source),
      path: action.path,
      // These are read when the job starts.
      variables: variables.filter(({ name }) => name !== "" && !isAssignedSince(name)),
      sources: other.flatMap((origin) => sourcesOf(origin, inputs, source)),
    };
  };

  const comparisons = [
    ...identityComparisons(tree),
    ...deduplications(nodes, origins, hasIdentityPackage),
    ...calls.flatMap((call) => setOperation(call, origins, hasIdentityPackage) ?? []),
    ...(hasIdentityPackage ? calls.flatMap((call) => searchOfPackage(call, origins) ?? []) : []),
  ];
  return comparisons.flatMap((comparison) => {
    const between = (own: readonly Origin[], other: readonly Origin[]) =>
      innermost(own.filter(isResult)).flatMap((action) =>
        describe(comparison, action, innermost(originsOutside(comparison, action, own, other))),
      );
    const [left, right] = comparison.origins;
    return [...between(left, right), ...between(right, left)];
  });
}

/** An operand that is either an object or a part of it, as `row.id ?? row` is, is taken to be the part. */
function innermost<T extends Origin>(origins: readonly T[]): T[] {
  const isPartOf = (part: Origin, whole: Origin) =>
    part.node === whole.node &&
    part.path.length > whole.path.length &&
    startsWith(part.path, whole.path) &&
    haveSameCallers(part, whole);
  return origins.filter((whole) => !origins.some((part) => isPartOf(part, whole)));
}

/**
 * Returns the origins of the other operand, unless that can be a row of the same result, which is safe to compare. A Map or a
 * Set that gains such rows still has its other keys.
 */
function originsOutside(
  { entries }: Comparison,
  action: Origin,
  own: readonly Origin[],
  other: readonly Origin[],
): Origin[] {
  const possible = other.filter((origin) => haveSameCallers(action, origin));
  const runs = own.filter(({ node }) => node === action.node);
  const isSameRun = (a: Origin, b: Origin) => a.node === b.node && a.isLoopCarried === b.isLoopCarried;
  if (!runs.some((run) => possible.some((origin) => isSameRun(run, origin)))) return possible;
  if (!entries?.includes(ANY_KEY)) return [];
  return possible.filter((origin) => !own.some(({ node }) => node === origin.node));
}

/** Matches `a.difference(b)` of Sets, and `difference(a, b)` of a package. */
function setOperation(node: CallExpression, origins: OperandOrigins, hasPackage: boolean): Comparison | undefined {
  const { callee } = node;
  const isMethod = callee.type === "MemberExpression" && node.arguments.length === 1;
  const [first, second] = isMethod ? [callee.object, ...node.arguments] : node.arguments;
  if (!SET_OPERATION.test(nameOf(callee)) || !(isMethod || hasPackage) || !first || !second) return undefined;
  const entries: Path = [isMethod ? ANY_KEY : ANY_VALUE];
  return { node, first, others: [second], origins: [origins.of(first, entries), origins.of(second, entries)] };
}

/** Matches `includes(list, value)` and `without(list, ...values)`. */
function searchOfPackage(node: CallExpression, origins: OperandOrigins): Comparison | undefined {
  const [first, ...others] = node.arguments;
  if (!SEARCH_OF_PACKAGE.test(nameOf(node.callee)) || first === undefined || others.length === 0) return undefined;
  return { node, first, others, origins: [origins.of(first, [ANY_VALUE]), others.flatMap((each) => origins.of(each))] };
}

/** `new Set(values)` compares the values with each other, and `new Set([...a, ...b])` those of `a` with those of `b`. */
function deduplications(nodes: readonly AnyNode[], origins: OperandOrigins, hasPackage: boolean): Comparison[] {
  return nodes.flatMap((node): Comparison | [] => {
    const isSet = node.type === "NewExpression" && nameOf(node.callee) === "Set";
    const isUniq = hasPackage && node.type === "CallExpression" && nameOf(node.callee) === "uniq";
    const [values] = isSet || isUniq ? node.arguments : [];
    if (values === undefined) return [];
    const [left = [], ...right] =
      values.type === "ArrayExpression"
        ? values.elements.map((item) => (item ? origins.of(item) : []))
        : [origins.of(values, [ANY_VALUE])];
    return { node, first: values, others: [], origins: [left, right.flat()] };
  });
}

type Result = Origin & { readonly node: CallExpression };

/** A Map that an action returns compares its keys by value. */
function isResult(origin: Origin): origin is Result {
  return origin.kind === "await" && origin.node.type === "CallExpression" && !origin.path.includes(ANY_KEY);
}

/** The origin of the values at `pathInRows` in the argument of a call of `parallelize`. */
interface Input extends Origin {
  readonly call: CallExpression;
  readonly pathInRows: Path;
}

/** An object may be a row, be in a batch or a pair, or have the same place in its row as in the result. */
function inputsOf(call: CallExpression, pathInResult: Path, origins: OperandOrigins): Input[] {
  const [rows] = call.arguments;
  if (rows === undefined) return [];
  const paths: Path[] = [[ANY_VALUE], [ANY_VALUE, ANY_VALUE]];
  if (pathInResult.length > 1) paths.push([ANY_VALUE, ...pathInResult.slice(1)]);
  return paths.flatMap((pathInRows) => origins.of(rows, pathInRows).map((origin) => ({ ...origin, call, pathInRows })));
}

function sourcesOf(origin: Origin, inputs: readonly Input[], source: string): RowSource[] {
  const { node, path } = origin;
  if (isResult(origin) && ROW_OPERATORS.has(nameOf(origin.node.callee)) && isElement(path[0]))
    return [{ ...callOf(origin.node, source), path: [ANY_VALUE, ...path.slice(1)] }];
  return inputs
    .filter((input) => input.node === node && startsWith(path, input.path))
    .map((input) => ({ ...callOf(input.call, source), path: [...input.pathInRows, ...path.slice(input.path.length)] }));
}

function callOf({ callee, start, end }: CallExpression, source: string): Call {
  return {
    operator: nameOf(callee),
    firstLine: getLineInfo(source, start).line,
    lastLine: getLineInfo(source, end).line,
  };
}
