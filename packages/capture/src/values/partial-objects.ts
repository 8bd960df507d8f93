/**
 * Partial capture of objects that cannot be serialized in full, such as `this` in `rows.map((x) => x * this.factor)`
 * when the class also holds a socket or the context. This is tried after a capture has failed. A partial object has the
 * members that functions access by name, and the members that those access through `this`. If anything uses the object
 * itself, it is captured in full.
 *
 * Functions that act as namespaces (lodash's `_` in a bundle) are always captured this way, because `_.sum` needs only
 * a few of a thousand functions.
 */

import { types } from "node:util";
import { analyzeFunction } from "@volley/engine/analysis/function-analysis.js";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { classOutline } from "../factories/class-source.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode, Link } from "../graph/graph.js";
import { isReferent } from "../graph/graph.js";
import { urlOf } from "../inspector/function-urls.js";
import { descriptorOf, isNative } from "../inspector/reflection.js";

const nodeToMembers = new WeakMap<GraphNode, Map<string, unknown>>();

/**
 * Returns false if the object must be captured in full. `names` lists the members that a function accesses, and is
 * undefined if it uses the object in any other way.
 */
export function capturePartially(
  run: CaptureRun,
  from: GraphNode,
  step: Link,
  value: unknown,
  names: readonly (string | undefined)[] | undefined,
): boolean {
  if (!isReferent(value) || typeof value === "symbol") return false;
  if (names === undefined) {
    if (run.allowsPartial) run.accessedMembers.set(value, undefined);
    return false;
  }
  if (typeof value === "function" ? types.isProxy(value) || !isNamespace(value, names) : !run.allowsPartial)
    return false;
  const known = run.graph.get(value);
  if (known !== undefined && !nodeToMembers.has(known)) return false;
  // Updates to a partial copy of an accumulator would be lost.
  if (run.options.known(value) !== undefined || isHandle(run, value)) return false;
  const found = membersOf(run, value, names);
  if (found === undefined || found.needsClass) {
    recordAccessedMembers(run, from, value, found?.members);
    return false;
  }
  const node = known ?? addPartialNode(run, from, step, value);
  const members = nodeToMembers.get(node) as Map<string, unknown>;
  for (const [name, member] of found.members) {
    if (members.has(name)) continue;
    members.set(name, member);
    run.graph.reach(member, node, { kind: "property", key: name });
  }
  return true;
}

function isHandle(run: CaptureRun, value: object): boolean {
  try {
    return run.options.handle(value) !== undefined;
  } catch (error) {
    if (VolleyError.is(error)) return true; // the error is reported when the value itself is expanded
    throw error;
  }
}

/**
 * Records the accessed members of a fully captured object, so that unused unserializable members can be left out. See
 * deferred-errors.ts.
 */
function recordAccessedMembers(run: CaptureRun, from: GraphNode, value: object, members: Members | undefined): void {
  const before = run.accessedMembers.get(value);
  const isWhole = members === undefined || (before === undefined && run.accessedMembers.has(value));
  run.accessedMembers.set(value, isWhole ? undefined : new Set([...(before ?? []), ...members.keys()]));
  for (const [name, member] of members ?? []) run.graph.reach(member, from, { kind: "property", key: name });
}

type Members = ReadonlyMap<string, unknown>;

/** Whether `fn` is not a class and has function members that are not used. */
function isNamespace(fn: Function, names: readonly (string | undefined)[]): boolean {
  return (
    Object.keys(fn).some(
      (key) => !names.includes(key) && typeof Object.getOwnPropertyDescriptor(fn, key)?.value === "function",
    ) && !Function.prototype.toString.call(fn).startsWith("class")
  );
}

function addPartialNode(run: CaptureRun, from: GraphNode, step: Link, value: object): GraphNode {
  const node = run.graph.add(value, from, step);
  const members = new Map<string, unknown>();
  nodeToMembers.set(node, members);
  node.description = () => ({ kind: NODE.object, keys: [...members.keys()], values: [...members.values()] });
  node.onReached = () => {
    nodeToMembers.delete(node);
    node.onReached = undefined;
    node.description = undefined;
    run.graph.requeue(node);
  };
  return node;
}

/**
 * Returns the transitively accessed members, or undefined if they cannot be determined. `needsClass` is true if some
 * only work on a real instance, as accessors and private members do.
 */
function membersOf(
  run: CaptureRun,
  value: object,
  names: readonly (string | undefined)[],
): { readonly members: Members; readonly needsClass: boolean } | undefined {
  const members = new Map<string, unknown>();
  const pending = [...names];
  let needsClass = false;
  while (pending.length > 0) {
    const name = pending.pop();
    if (name === undefined) return undefined;
    if (members.has(name)) continue;
    const member = memberOf(run, value, name);
    if (member === undefined) return undefined;
    members.set(name, member.value);
    needsClass ||= member.needsClass === true;
    pending.push(...(member.sources ?? []).flatMap((text) => accessedThisMembers(text)));
  }
  return { members, needsClass };
}

interface AccessedMember {
  readonly value: unknown;
  readonly needsClass?: boolean;
  /** The code that runs with the object as `this`, and so may access further members. */
  readonly sources?: readonly string[];
}

/** Returns undefined if it cannot be told what the member does with its object. */
function memberOf(run: CaptureRun, object: object, name: string): AccessedMember | undefined {
  const descriptor = descriptorOf(object, name);
  const { get, set, value } = descriptor ?? {};
  const evaluated = get !== undefined && mayEvaluate(run, object, get) ? readNow(object, name) : undefined;
  if (evaluated !== undefined) return { value: evaluated.value };
  if (name.startsWith("#")) return { value: undefined, needsClass: true, sources: privateMemberSources(object, name) };
  if (get !== undefined || set !== undefined)
    return { value: undefined, needsClass: true, sources: [get, set].filter(isReferent).map(sourceOf) };
  // A proxy may answer with something else than its target has.
  if (types.isProxy(object) && (descriptor === undefined || !isLike(Reflect.get(object, name), value)))
    return undefined;
  return typeof value === "function" ? methodOf(run, value) : { value };
}

/** Whether a getter may run now, so that its result is sent in its place. */
function mayEvaluate(run: CaptureRun, object: object, get: Function): boolean {
  return (run.evaluatesAccessors && isPackageFile(urlOf(run, get))) || isHttpRequest(run, object);
}

function methodOf(run: CaptureRun, method: Function): AccessedMember | undefined {
  const { info, free } = analyzeFunction(sourceOf(method));
  if (info.kind === "arrow") return { value: method };
  const url = isNative(method) ? "node:" : urlOf(run, method);
  if (url.startsWith("node:") || isPackageFile(url) || info.usesSuper) return undefined;
  return { value: method, needsClass: free?.privateNames.size !== 0, sources: [sourceOf(method)] };
}

/**
 * Node classes whose instances are received data. Other classes have live state: a signal, for example, must be passed
 * to the action.
 */
const HTTP_REQUEST_CLASSES = new Set(["IncomingMessage", "Http2ServerRequest"]);

/**
 * Whether the value is an HTTP request, which cannot be serialized. Its accessors are read at capture time, as if their
 * values had been stored in variables.
 */
function isHttpRequest(run: CaptureRun, value: object): boolean {
  for (let at = value as object | null; at !== null; at = Object.getPrototypeOf(at) as object | null) {
    const ownConstructor: unknown = Object.getOwnPropertyDescriptor(at, "constructor")?.value;
    if (
      typeof ownConstructor === "function" &&
      HTTP_REQUEST_CLASSES.has(ownConstructor.name) &&
      urlOf(run, ownConstructor).startsWith("node:")
    )
      return true;
  }
  return false;
}

function readNow(value: object, name: string): { readonly value: unknown } | undefined {
  try {
    return { value: Reflect.get(value, name) };
  } catch {
    return undefined; // the object is then rejected, and the error names it
  }
}

function accessedThisMembers(text: string): readonly (string | undefined)[] {
  const { usesThis, usesSuper, thisMembers } = analyzeFunction(text).info;
  return usesSuper ? [undefined] : usesThis ? (thisMembers ?? [undefined]) : [];
}

/**
 * Returns the source of the private methods and accessors with this name, which is only available from the class's
 * source.
 */
function privateMemberSources(value: object, name: string): string[] {
  const sources: string[] = [];
  for (let at = value as object | null; at !== null; at = Object.getPrototypeOf(at) as object | null) {
    const ownConstructor: unknown = Object.getOwnPropertyDescriptor(at, "constructor")?.value;
    const text = typeof ownConstructor === "function" ? sourceOf(ownConstructor) : "";
    if (!text.startsWith("class")) continue;
    const { members } = classOutline(analyzeFunction(text), text);
    sources.push(
      ...members.filter((member) => member.name === name).map(({ functionSource: functionText }) => functionText),
    );
  }
  return sources.filter((text) => text !== "");
}

function sourceOf(fn: unknown): string {
  return Function.prototype.toString.call(fn);
}

/** A proxy may return anything for a member. A wrapped object or bound function still counts as the same member. */
function isLike(read: unknown, member: unknown): boolean {
  return Object.is(read, member) || (isReferent(read) && typeof read === typeof member && member !== null);
}
