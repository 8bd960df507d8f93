/** Proves that a function is quick. A recursive function never is, because it does not pass as pure. */

import type { AnyNode, CallExpression, NewExpression } from "acorn";
import { affectsOnlyArguments, hasSideEffects } from "./effects.js";
import type { FunctionInfo, ValueInfo } from "./function-info.js";
import { staticKeyOf } from "./function-tree.js";
import { isFunctionNode, isLoop } from "./syntax.js";

const SCALAR_FUNCTION = /^(?:Math\.\w+|Number(?:\.\w+)?|Boolean|isNaN|isFinite)$/;
const CONVERSION = /^(?:String|parseInt|parseFloat|Date|Array\.isArray)$/;
/** These pass over a string or an array at most once. */
const LINEAR_METHOD =
  /^(?:at|slice|substring|charAt|charCodeAt|concat|join|startsWith|endsWith|trim\w*|to(?:Lower|Upper)Case|toFixed|toString|toISOString|getTime|get|has)$/;
/** So do these, if they look for a fixed text and not for a regular expression. */
const SEARCH_METHOD = /^(?:split|includes|indexOf|lastIndexOf)$/;

type Call = CallExpression | NewExpression;
type BuiltinRule = (call: Call, info: FunctionInfo) => boolean;

const IS_SCALAR: BuiltinRule = ({ callee }, info) => SCALAR_FUNCTION.test(info.globalPath(callee) ?? "");

const IS_LINEAR: BuiltinRule = (call, info) => {
  const { callee } = call;
  const global = info.globalPath(callee);
  if (global !== undefined) return IS_SCALAR(call, info) || CONVERSION.test(global);
  if (callee.type !== "MemberExpression") return false;
  const method = String(staticKeyOf(callee));
  const [sought] = call.arguments;
  if (SEARCH_METHOD.test(method)) return sought?.type === "Literal" && typeof sought.value === "string";
  return LINEAR_METHOD.test(method);
};

/** A built-in that takes a function loops over it. */
const IS_ONE_CALL: BuiltinRule = (call, info) =>
  !call.arguments.some((argument) => isFunctionNode(argument) || info.resolve(argument)?.kind === "function");

/** What a quick function may do, and the functions that have been judged by that. */
interface Bound {
  readonly allowsCall: BuiltinRule;
  readonly allowsEffects: (value: ValueInfo) => boolean;
  readonly results: WeakMap<FunctionInfo, boolean>;
}

function bound(allowsCall: BuiltinRule, allowsEffects = (value: ValueInfo) => !hasSideEffects(value)): Bound {
  return { allowsCall, allowsEffects, results: new WeakMap() };
}

const CONSTANT = bound(IS_SCALAR);
const CONSTANT_EDIT = bound(IS_SCALAR, affectsOnlyArguments);
const LINEAR = bound(IS_LINEAR);
const NO_LOOP = bound(IS_ONE_CALL);

/**
 * Whether a function cannot take long: it is pure, has no loop, and calls only arithmetic built-ins and such functions. Data
 * passes too.
 */
export function takesConstantTime(value: ValueInfo): boolean {
  return isBounded(value, CONSTANT);
}

/** Like `takesConstantTime`, but the function may assign to the members of its arguments, as that of a fold does. */
export function editsInConstantTime(value: ValueInfo): boolean {
  return isBounded(value, CONSTANT_EDIT);
}

/** Like `takesConstantTime`, but allows the built-ins whose time grows with a value as that of encoding it does. */
export function takesLinearTime(value: ValueInfo): boolean {
  return isBounded(value, LINEAR);
}

/** Like `takesConstantTime`, but allows any pure built-in that takes no callback, such as a regular expression. */
export function hasNoLoop(value: ValueInfo): boolean {
  return isBounded(value, NO_LOOP);
}

function isBounded(value: ValueInfo, limit: Bound): boolean {
  if (!limit.allowsEffects(value)) return false;
  if (value.kind !== "function") return true;
  const isBoundedNode = (node: AnyNode) => {
    if (node.type !== "CallExpression" && node.type !== "NewExpression") return !isLoop(node);
    const helper = value.resolve(node.callee);
    return helper === undefined ? limit.allowsCall(node, value) : isBounded(helper, limit);
  };
  const result = limit.results.get(value) ?? value.tree?.nodes.every(isBoundedNode) === true;
  limit.results.set(value, result);
  return result;
}
