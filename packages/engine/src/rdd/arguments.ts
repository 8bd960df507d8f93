/** Validates arguments at call time, so that mistakes are reported at the user's call site rather than by a task. */

import { analyzeFunction } from "../analysis/function-analysis.js";
import type { FunctionNode } from "../analysis/syntax.js";
import { checkOptions, SIGNAL_RULE } from "../lib/arguments/check-options.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import { withCallSite } from "../lib/call-sites/call-site-errors.js";
import { type ErrorCode, VolleyError } from "../lib/errors.js";
import { showValue } from "../lib/text/show-value.js";
import { Partitioner, RangePartitioner } from "../lineage/partitioner.js";
import type { RddBase } from "./rdd-base.js";

export function throwInvalid(message: string, code: ErrorCode = "INVALID_ARGUMENT"): never {
  throw new VolleyError(code, message);
}

/** Throws an error that is only detected after a job has run, attributing it to the action's call site. */
export function throwInvalidAt(site: CallSite, message: string, code: ErrorCode = "INVALID_ARGUMENT"): never {
  throw withCallSite(new VolleyError(code, message), site);
}

/** The method to suggest when a synchronous method receives an asynchronous function. */
const ASYNC_METHODS: Readonly<Record<string, string>> = {
  map: "mapAsync",
  flatMap: "flatMapAsync",
  filter: "filterAsync",
  foreach: "foreachAsync",
  mapPartitions: "mapPartitionsAsync",
  mapPartitionsWithIndex: "mapPartitionsAsync",
  foreachPartition: "foreachPartitionAsync",
};

/** Requires a function, which may be asynchronous. */
export function requireAnyFunction(f: unknown, method: string, what = "a function"): void {
  if (typeof f !== "function") throwInvalid(`${method} takes ${what}, not ${showValue(f)}`);
}

/** Requires a synchronous function. */
export function requireFunction(f: unknown, method: string, what = "a function"): void {
  requireAnyFunction(f, method, what);
  const kind = Object.prototype.toString.call(f);
  if (kind !== "[object AsyncFunction]" && kind !== "[object AsyncGeneratorFunction]") return;
  const instead = ASYNC_METHODS[method];
  throwInvalid(
    instead === undefined
      ? `${method} takes synchronous functions; do the asynchronous work in mapAsync first`
      : `${method} takes a synchronous function; use ${instead} for an asynchronous one`,
    "PROMISE_IN_SYNC_FUNCTION",
  );
}

/**
 * Requires a function of one row. Additional parameters are allowed if they may be optional, as in `format(price,
 * currency?)`. An array-style callback, `map((row, index) => ...)`, is rejected because its index would be undefined.
 */
export function requireRowFunction(f: unknown, method: string): void {
  requireFunction(f, method);
  rejectIndexParameter(f, method);
}

/** Rejects a callback that expects an index after its row, or after its two operands if `operands` is 2. */
export function rejectIndexParameter(f: unknown, method: string, operands: 1 | 2 = 1): void {
  // Named functions may have extra parameters for other callers, and wrappers from packages forward their arguments.
  if ((f as Function).name !== "") return;
  const index = requiredParameter(f as Function, operands);
  if (index === undefined || !(index.isAlwaysOperand || INDEX_NAME.test(index.source))) return;
  throwInvalid(
    operands === 1
      ? `${method} calls its function with only the row, so \`${index.source}\` would be undefined; use zipWithIndex() to add each row's position`
      : `${method} calls its function with two arguments, so \`${index.source}\` would be undefined; use zipWithIndex() to add each row's position`,
  );
}

const INDEX_NAME = /^(?:[ij]|ix|idx|index|pos|position|\w+(?:Idx|Index))$/;

interface RequiredParameter {
  /** The parameter's source text. */
  readonly source: string;
  /** Whether `undefined` is wrong in every use. It is not if the value is passed on or compared. */
  readonly isAlwaysOperand: boolean;
}

/** Describes a parameter if the function reads it, but neither assigns it (as defaults compile to) nor tests for it. */
function requiredParameter(f: Function, position: number): RequiredParameter | undefined {
  if (f.length <= position) return undefined;
  const text = Function.prototype.toString.call(f);
  const { info, parsed, free } = analyzeFunction(text);
  if (parsed === undefined || info.kind === "class" || info.usesArguments) return undefined;
  const param = (parsed.node as FunctionNode).params[position]!;
  const source = parsed.text.slice(param.start - parsed.base, param.end - parsed.base);
  const name = info.params[position];
  if (name === undefined) return { source, isAlwaysOperand: true };
  const uses = free?.parameterUses.get(name) ?? [];
  const isOptional = uses.some(
    ({ access, inTypeof, start, end }) =>
      access !== "read" ||
      inTypeof ||
      IS_TESTED_AFTER.test(text.slice(end)) ||
      IS_TESTED_BEFORE.test(text.slice(0, start)),
  );
  if (uses.length === 0 || isOptional) return undefined;
  const isAlwaysOperand = uses.every(
    ({ start, end }) => IS_OPERAND_AFTER.test(text.slice(end)) || IS_OPERAND_BEFORE.test(text.slice(0, start)),
  );
  return { source, isAlwaysOperand };
}

/** `n * 2`, `n.length`, `n[0]`, `items[n]`; `2 * n`, `[n, row]`, a template substitution. */
const IS_OPERAND_AFTER = /^\s*[-+*/%.[\]]/;
const IS_OPERAND_BEFORE = /(?:[-+*/%[]|\$\{)\s*$/;

/** `n ?? 1`, `n || 1`, `n ? a : b`, `n?.x`, `n === undefined`; `!n`, `undefined !== n`. */
const IS_TESTED_AFTER = /^\s*(?:\?\?|\|\||&&|[=!]=|\?)/;
const IS_TESTED_BEFORE = /(?:!|[=!]==?)\s*$/;

/**
 * Requires a key function. An `Array.prototype.sort` comparator is rejected, as it would produce a meaningless order.
 */
export function requireKey(key: unknown, method: string): void {
  requireFunction(key, method);
  if ((key as Function).length !== 2 || requiredParameter(key as Function, 1) === undefined) return;
  throwInvalid(
    `${method} takes a function that returns a row's key, not a comparator of two rows; pass a key comparator as an option: ${method}((row) => row, { compare })`,
  );
}

/**
 * Requires a boolean. Truthiness is not enough, because an options object such as `{ shuffle: false }` would count as
 * true.
 */
export function requireBoolean(value: unknown, method: string, name: string): asserts value is boolean {
  if (typeof value !== "boolean") throwInvalid(`${method}: ${name} must be true or false, not ${showValue(value)}`);
}

/** Throws INVALID_ARGUMENT, naming the method and the argument, unless the value is an integer in the range. */
export function requireInteger(
  value: unknown,
  method: string,
  name: string,
  min: number,
  max = Number.MAX_SAFE_INTEGER,
): asserts value is number {
  if (Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max) return;
  const least = min === Number.MIN_SAFE_INTEGER ? "" : ` of at least ${min}`;
  const range = max === Number.MAX_SAFE_INTEGER ? least : ` from ${min} to ${max}`;
  throwInvalid(`${method}: ${name} must be an integer${range}, not ${showValue(value)}`);
}

export function requireNumber(
  value: unknown,
  method: string,
  name: string,
  min: number,
  max = Number.POSITIVE_INFINITY,
): asserts value is number {
  if (typeof value === "number" && value >= min && value <= max) return;
  throwInvalid(
    `${method}: ${name} must be a number ${max === Number.POSITIVE_INFINITY ? `of at least ${min}` : `from ${min} to ${max}`}, not ${showValue(value)}`,
  );
}

/**
 * The maximum number of partitions. Task tables and map outputs use 32-bit indices, and a larger count is a mistake.
 */
export const PARTITIONS_MAX = 10_000_000;

export function requirePartitions(value: unknown, method: string): asserts value is number {
  requireInteger(value, method, "numPartitions", 1, PARTITIONS_MAX);
}

export function isRdd(value: unknown): boolean {
  return typeof value === "object" && value !== null && "node" in value && "context" in value;
}

/** Whether a value can be converted to an RDD, as a DataFrame can. */
export function hasRddMethod(value: unknown): boolean {
  return typeof Object(value).rdd === "function";
}

/** Throws INVALID_ARGUMENT, with the way to get an RDD from the value, unless it is one. */
export function requireRdd(value: unknown, method: string): void {
  if (isRdd(value)) return;
  if (hasRddMethod(value)) throwInvalid(`${method} takes an RDD, not a DataFrame; convert it with await df.rdd()`);
  if (typeof Object(value).then === "function") throwInvalid(`${method} takes an RDD, not a promise; await it first`);
  const actual = Array.isArray(value) ? "an array" : showValue(value);
  throwInvalid(`${method} takes an RDD, not ${actual}; create one with parallelize`);
}

/** Requires RDDs that belong to the same context. */
export function requireSameContext(rdds: readonly { readonly context: unknown }[], method: string): void {
  for (const rdd of rdds) requireRdd(rdd, method);
  if (rdds.some((rdd) => rdd.context !== rdds[0]?.context))
    throwInvalid(`${method}: the RDDs belong to different contexts`);
}

/**
 * Requires a two-argument comparator, if one is given. A key function, as in PySpark's `top(n, key)`, would be treated
 * as a comparator and select arbitrary rows.
 */
export function requireCompare(compare: unknown, method: string): void {
  if (compare === undefined) return;
  requireFunction(compare, method, "a comparator (a, b) => number");
  if ((compare as Function).length !== 1) return;
  const { info, parsed } = analyzeFunction(Function.prototype.toString.call(compare));
  if (parsed === undefined || info.params.length !== 1 || info.usesArguments) return;
  throwInvalid(
    `${method} takes a comparator (a, b) => number, not a one-argument function; to order by a key: (a, b) => key(a) - key(b)`,
  );
}

/** Validates the options of an action. */
export function requireActionOptions(options: unknown, method: string): void {
  if (options !== undefined) checkOptions(options, method, { signal: SIGNAL_RULE });
}

/** Requires a partitioner that can assign a partition to every row of `rdds`. */
export function requirePartitioner(
  value: unknown,
  method: string,
  rdds: readonly RddBase[],
): asserts value is Partitioner {
  if (!(value instanceof Partitioner)) throwInvalid(`${method} takes a Partitioner, not ${showValue(value)}`);
  if (value instanceof RangePartitioner && value.getPartition !== RangePartitioner.prototype.getPartition)
    throwInvalid(
      `${method}: a RangePartitioner can only partition by key range; to override getPartition, extend Partitioner instead`,
    );
  if (value.numPartitions !== 0 || rdds.every(({ services, node }) => services.lineage.knownPartitions(node) === 0))
    return;
  throwInvalid(`${method}: a Partitioner with 0 partitions cannot hold any rows; use at least 1`);
}
