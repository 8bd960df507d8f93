/**
 * Tells state that one call carries to later ones, such as a flag that skips a header, from lazy initialization. Both are
 * set on first use, but lazy initialization gives the same results whichever call is the first.
 */

import type { AnyNode, AssignmentExpression } from "acorn";
import { type Branch, branchesIn, presenceTestsOf, truthOfLiteral } from "./branches.js";
import type { FunctionAnalysis } from "./function-analysis.js";
import { calleeOf, literalKey, nameOf } from "./member-names.js";
import { bindingsOf, methodsIn, variablesIn } from "./stored-arguments.js";
import {
  childrenOf,
  contains,
  type FunctionNode,
  identifierName,
  isFunctionNode,
  nodesOf,
  operandsOf,
} from "./syntax.js";

export interface CarriedState {
  readonly variables: readonly string[];
  /** The fields of `this`, and the properties of the class or function itself. */
  readonly fields: readonly string[];
  /** The variables that get a value from a function's first parameter. Only its callers can tell whether that is a row. */
  readonly fromFirstParameter: readonly string[];
}

const FIELD_PREFIX = "this.";
const COMBINING_EXPRESSION = /^(?:(?:Call|New|Binary|Member|Object|Array)Expression|TemplateLiteral)$/;
const STARTS_FILE = /^(?:(?:write|append)File(?:Sync)?|createWriteStream)$/;
const rootToState = new WeakMap<AnyNode, CarriedState>();

/** Takes a function or a class. The result says nothing about state that has a value before the first call. */
export function carriedState({ parsed }: FunctionAnalysis): CarriedState {
  if (parsed === undefined) return { variables: [], fields: [], fromFirstParameter: [] };
  const root = parsed.node;
  const known = rootToState.get(root);
  if (known !== undefined) return known;
  const methods = methodsIn(root).map((method) => new MethodState(method, root.id?.name));
  const keys = methods.flatMap((method) => method.carriedKeys());
  const isFunction = parsed.kind === "function" || parsed.kind === "arrow";
  const state = {
    variables: keys.filter((key) => !key.startsWith(FIELD_PREFIX)),
    fields: keys.filter((key) => key.startsWith(FIELD_PREFIX)).map((key) => key.slice(FIELD_PREFIX.length)),
    fromFirstParameter: isFunction ? methods.flatMap((method) => method.variablesFromRow()) : [],
  };
  rootToState.set(root, state);
  return state;
}

/** A key is the name of an outer variable, or `this.` and the name of a field. A guard tests whether a key is set. */
class MethodState {
  readonly #method: FunctionNode;
  readonly #ownName: string | undefined;
  readonly #nodes: AnyNode[];
  readonly #assignments: AssignmentExpression[];
  readonly #branches: Branch[];
  /** The variables that are derived from any parameter. */
  readonly #inputs: ReadonlySet<string>;
  /** Those derived from the first one. Later parameters are more often options, from which a client may be made. */
  readonly #row: ReadonlySet<string>;

  constructor(method: FunctionNode, ownName: string | undefined) {
    this.#method = method;
    this.#ownName = ownName;
    this.#nodes = [...nodesOf(method)].sort((a, b) => a.start - b.start);
    this.#assignments = this.#nodes.filter((node) => node.type === "AssignmentExpression");
    this.#branches = branchesIn(method);
    this.#inputs = this.#derivedFrom(method.params);
    this.#row = this.#derivedFrom(method.params.slice(0, 1));
  }

  carriedKeys(): string[] {
    const locals = this.#localsOutside([]);
    const guards = this.#branches.flatMap(presenceTestsOf);
    const operands = [...guards.map(({ test }) => test), ...this.#assignments.map(({ left }) => left)];
    const keys = new Set(operands.flatMap((operand) => this.#keyOf(operand) ?? []));
    return [...keys].filter((key) => !locals.has(key) && this.#isCarried(key, guards));
  }

  /** A row may select a value, such as a separator. For a flag or a fixed table, it only selects the moment. */
  variablesFromRow(): string[] {
    const varying = new Set([...this.#localsOutside([]), ...this.#row]);
    const fixed: AnyNode[] = this.#assignments
      .filter(({ right }) => literalKey(right) === undefined && !reads(right, varying))
      .map(({ left }) => left);
    const bindings = this.#nodes.flatMap(bindingsOf).filter(({ value }) => reads(value, this.#row));
    return bindings.flatMap(({ target }) => (fixed.includes(target) ? [] : (identifierName(target) ?? [])));
  }

  #isCarried(key: string, allGuards: readonly Branch[]): boolean {
    const writes = this.#assignments.filter(({ left }) => this.#keyOf(left) === key);
    // After an unconditional write, a test sees the value of the same call.
    const overwrite = writes.find((write) => this.#isUnconditional(write));
    const guards = allGuards.filter(({ test }) => this.#keyOf(test) === key && !precedes(overwrite, test));
    const flags = writes.filter((write) => truthOfLiteral(write.right) === true && !precedes(overwrite, write));
    return (
      flags.some((write) => this.#isReadBeforeSet(key, write, guards)) ||
      guards.some(
        (guard) =>
          this.#treatsLaterCallsDifferently(key, guard, writes) ||
          this.#keepsRow(key, guard, writes) ||
          this.#isCounter(key, guard) ||
          startsFile(guard, writes) ||
          (flags.some((write) => isIn(guard.whenFalse, write)) && this.#addsToResult(guard.whenFalse)),
      )
    );
  }

  /** `if (!skipped) { skipped = true; return null; } return line;` */
  #treatsLaterCallsDifferently(key: string, guard: Branch, writes: readonly AnyNode[]): boolean {
    const { test, whenTrue: later, whenFalse: first } = guard;
    const isSet =
      writes.some((write) => precedes(test, write) && !isIn(later, write)) ||
      (key.startsWith(FIELD_PREFIX) && nodesIn(first).some((node) => this.#passesInputToInstance(node)));
    if (!isSet) return false;
    // Both outcomes may end with the same work, as with `return pattern.test(line)`.
    if (later.some((node) => reads(node, this.#inputs))) return !this.#combines(first, key, this.#inputs);
    return literalResultsOf(later).some((result) => literalResultsOf(first).includes(!result));
  }

  /** `start ??= time; return time.diff(start);` */
  #keepsRow(key: string, { whenFalse: first }: Branch, writes: readonly AssignmentExpression[]): boolean {
    if (!writes.some((write) => isIn(first, write) && reads(write.right, this.#row))) return false;
    return this.#combines([this.#method.body], key, this.#row, first);
  }

  /** `this.count = (this.count ?? 0) + 1` */
  #isCounter(key: string, { test, whenFalse: first }: Branch): boolean {
    return this.#nodes.some((node) => {
      if (isIn(first, node)) return false;
      if (node.type === "UpdateExpression") return this.#keyOf(node.argument) === key;
      if (node.type !== "AssignmentExpression" || this.#keyOf(node.left) !== key) return false;
      return /^[-+*]=$/.test(node.operator) || (node.right.type === "BinaryExpression" && contains(node.right, test));
    });
  }

  /** `const isFirst = !started; started ||= true;`, or `if (line === "BEGIN") started ||= true; return started;` */
  #isReadBeforeSet(key: string, write: AnyNode, guards: readonly Branch[]): boolean {
    const conditions = this.#branches.filter((branch) => outcomeAround(branch, write));
    const ignored = [
      ...this.#assignments.map(({ left }) => left),
      ...conditions.map(({ test }) => test),
      ...guards.flatMap(({ whenTrue }) => whenTrue),
      // `if (!ready) prepare(); ready = true;` is an initialization.
      ...guards.filter(({ whenFalse }) => this.#onlyPrepares(whenFalse)).map(({ test }) => test),
    ];
    const ofInput = conditions.filter(({ test }) => reads(test, this.#inputs));
    return this.#usesOf(this.#method.body, key).some((use) => {
      if (isIn(ignored, use)) return false;
      return precedes(use, write) || ofInput.some((it) => outcomeAround(it, use) !== outcomeAround(it, write));
    });
  }

  #isUnconditional(node: AnyNode): boolean {
    return !this.#branches.some((branch) => outcomeAround(branch, node));
  }

  #onlyPrepares(code: readonly AnyNode[]): boolean {
    const isStatement = code.length > 0 && code.every(({ type }) => /^(?:Block|Expression)Statement$/.test(type));
    return isStatement && !nodesIn(code).some(({ type }) => type === "ReturnStatement") && !this.#addsToResult(code);
  }

  /** `if (!started) { started = true; lines.push(header); }` */
  #addsToResult(code: readonly AnyNode[]): boolean {
    const locals = this.#localsOutside(code);
    for (const name of nodesIn(code).flatMap(declaredBy)) locals.delete(name);
    return nodesIn(code).some((node) => {
      if (node.type === "YieldExpression") return true;
      const writes = node.type === "AssignmentExpression" || node.type === "CallExpression";
      return writes && bindingsOf(node).some(({ target }) => locals.has(baseNameOf(target)));
    });
  }

  /** `this.readHeader(line);` or `Object.assign(this, parse(line));` */
  #passesInputToInstance(statement: AnyNode): boolean {
    if (statement.type !== "ExpressionStatement") return false;
    return nodesIn([statement]).some((node) => {
      if (node.type !== "CallExpression" || !reads(node, this.#inputs)) return false;
      return [...childrenOf(node.callee), ...node.arguments].some(({ type }) => type === "ThisExpression");
    });
  }

  /** Whether one expression in the code uses both the state and one of the names. */
  #combines(code: readonly AnyNode[], key: string, names: ReadonlySet<string>, except: readonly AnyNode[] = []) {
    return nodesIn(code).some((node) => {
      if (!COMBINING_EXPRESSION.test(node.type) || isIn(except, node)) return false;
      return this.#usesOf(node, key).length > 0 && reads(node, names, except);
    });
  }

  #usesOf(node: AnyNode, key: string): AnyNode[] {
    return this.#keyOf(node) === key ? [node] : operandsOf(node).flatMap((child) => this.#usesOf(child, key));
  }

  #keyOf(node: AnyNode): string | undefined {
    if (node.type === "Identifier") return node.name;
    if (node.type !== "MemberExpression" || node.computed) return undefined;
    const isOwn = node.object.type === "ThisExpression" || nameOf(node.object) === this.#ownName;
    return isOwn ? FIELD_PREFIX + nameOf(node) : undefined;
  }

  #localsOutside(code: readonly AnyNode[]): Set<string> {
    return new Set(this.#nodes.filter((node) => !isIn(code, node)).flatMap(declaredBy));
  }

  #derivedFrom(params: readonly AnyNode[]): Set<string> {
    const locals = this.#localsOutside([]);
    const overwrites = this.#assignments.filter((node) => this.#isUnconditional(node));
    const scratch = overwrites.map(({ left }) => identifierName(left));
    const names = new Set(params.flatMap(patternNames));
    for (const { target, value } of this.#nodes.flatMap(bindingsOf)) {
      if (target.type === "MemberExpression" || !reads(value, names)) continue;
      for (const name of variablesIn(target)) {
        if (locals.has(name) || scratch.includes(name)) names.add(name);
      }
    }
    return names;
  }
}

/** `if (!started) { writeFileSync(path, header); started = true; }` */
function startsFile({ whenFalse: first }: Branch, writes: readonly AnyNode[]): boolean {
  const calls = nodesIn(first).filter((node) => node.type === "CallExpression");
  return writes.some((write) => isIn(first, write)) && calls.some((call) => STARTS_FILE.test(nameOf(calleeOf(call))));
}

/** A length does not count, because it is what a scratch buffer is made from. */
function reads(node: AnyNode, names: ReadonlySet<string>, except: readonly AnyNode[] = []): boolean {
  if (node.type === "Identifier") return names.has(node.name);
  if (except.includes(node) || (node.type === "MemberExpression" && nameOf(node) === "length")) return false;
  const shadowed = isFunctionNode(node) ? declaredBy(node) : [];
  const visible = shadowed.length === 0 ? names : new Set([...names].filter((name) => !shadowed.includes(name)));
  return operandsOf(node).some((child) => reads(child, visible, except));
}

function declaredBy(node: AnyNode): string[] {
  if (isFunctionNode(node)) return node.params.flatMap(patternNames);
  return node.type === "VariableDeclarator" ? patternNames(node.id) : [];
}

function patternNames(pattern: AnyNode): string[] {
  if (pattern.type === "Identifier") return [pattern.name];
  return pattern.type === "AssignmentPattern" ? patternNames(pattern.left) : operandsOf(pattern).flatMap(patternNames);
}

function baseNameOf(target: AnyNode): string {
  return target.type === "MemberExpression" ? baseNameOf(target.object) : nameOf(target);
}

/** Returns the truth of each literal that the code returns. */
function literalResultsOf(code: readonly AnyNode[]): boolean[] {
  const results = nodesIn(code).flatMap((node) => (node.type === "ReturnStatement" ? (node.argument ?? []) : []));
  return results.flatMap((result) => truthOfLiteral(result) ?? []);
}

function outcomeAround({ whenTrue, whenFalse }: Branch, node: AnyNode): readonly AnyNode[] | undefined {
  return [whenTrue, whenFalse].find((outcome) => isIn(outcome, node));
}

const nodesIn = (code: readonly AnyNode[]) => code.flatMap((root) => [...nodesOf(root)]);
const isIn = (code: readonly AnyNode[], node: AnyNode) => code.some((outer) => contains(outer, node));
const precedes = (earlier: AnyNode | undefined, later: AnyNode) => earlier !== undefined && earlier.end <= later.start;
