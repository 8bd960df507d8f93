/** Describes how values pass through the functions of collections and promises. These are recognized by name. */

import { calleeOf, nameOf } from "@volley/engine/analysis/member-names.js";
import type { AnyNode } from "acorn";
import type { Definitions, Invocation } from "./definitions.js";
import { ANY_KEY, ANY_VALUE, isElement, type Part, type Path, partsOf } from "./value-paths.js";

const PASSES_ELEMENTS = /^(?:map|flatMap|filter|some|every|forEach|find(?:Last)?(?:Index)?|from|partition|\w+By)$/;
const KEEPS_ELEMENTS =
  /^(?:filter|slice|splice|sort|toSorted|reverse|toReversed|values|from(?:Async)?|(?:Weak)?Set|(?:sort|order|uniq|key)By)$/;
const RETURNS_ELEMENT = /^(?:find|findLast|at|get|pop|shift|race|any|m(?:in|ax)By)$/;
const GROUPS_ELEMENTS = /^(?:groupBy|chunk|partition)$/;
const NAMESPACE = /^(?:Object|Array|Map|Promise|_|lodash)$/;

/** Treats `Object.groupBy(list, f)` and `groupBy(list, f)` like `list.groupBy(f)`. */
function asMethodCall(call: Invocation): { name: string; receiver: AnyNode | undefined; args: AnyNode[] } {
  const callee = calleeOf(call);
  const isMethod = callee.type === "MemberExpression" && !NAMESPACE.test(nameOf(callee.object));
  const [receiver, ...args] = isMethod ? [callee.object, ...call.arguments] : call.arguments;
  return { name: nameOf(callee), receiver, args };
}

/** Returns where the value at `path` in a call's result comes from, or undefined if the function is not a standard one. */
export function sourcesOfResult(call: Invocation, path: Path, definitions: Definitions): Part[] | undefined {
  const { name, receiver, args } = asMethodCall(call);
  const [step, next] = path;
  const rest = path.slice(1);
  const returned = definitions.resultsOf(args[0]);
  const elements = (inner: Path) => partsOf([receiver], [ANY_VALUE, ...inner]);
  if (RETURNS_ELEMENT.test(name)) return elements(path);
  if (/^(?:all|resolve|finally|freeze)$/.test(name)) return partsOf([receiver], path);
  if (name === "then") return partsOf(returned, path);
  if (name === "catch") return partsOf([receiver, ...returned], path);
  if (name === "reduce") return partsOf([args[1], ...returned], path);
  if (GROUPS_ELEMENTS.test(name)) return isElement(next) ? elements(path.slice(2)) : [];
  if (step === undefined || !isElement(step)) return undefined;
  if (name === "map" || (name === "from" && args.length > 0)) return partsOf(returned, rest);
  if (KEEPS_ELEMENTS.test(name)) return elements(rest);
  switch (name) {
    case "allSettled":
      return next === "value" ? partsOf([receiver], [step, ...path.slice(2)]) : [];
    case "concat":
      return partsOf([receiver, ...args], [ANY_VALUE, ...rest]);
    case "flat":
    case "flatten":
      return elements([ANY_VALUE, ...rest]);
    case "flatMap":
      return partsOf(returned, [ANY_VALUE, ...rest]);
    case "entries":
      return next === 1 ? elements(path.slice(2)) : [];
    case "Map":
    case "WeakMap":
    case "fromEntries":
      return elements([step === ANY_KEY ? 0 : 1, ...rest]);
    default:
      return undefined;
  }
}

/** Returns what a call passes to its callback. The path starts with the index of the parameter. */
export function sourcesOfParameter(call: Invocation, [index, ...path]: Path): Part[] {
  const { name, receiver, args } = asMethodCall(call);
  if (receiver === undefined) return [];
  if (name === "then" && index === 0) return [{ node: receiver, path, isAwaited: true }];
  if (name === "reduce" && index === 0) return partsOf([args[1]], path);
  const getsElement = name === "reduce" ? index === 1 : index === 0 && PASSES_ELEMENTS.test(name);
  return getsElement ? [{ node: receiver, path: [ANY_VALUE, ...path] }] : [];
}
