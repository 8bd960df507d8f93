/** Remembers where deserialized values come from, which decides whether a task's change to them is worth a warning. */

import { isPackageFile } from "../lib/call-sites/call-site.js";
import { NODE, type NodeKind } from "./envelope-format.js";

/**
 * "program" is a function or class of the user's own code. "shared" is not a task's copy of the driver's state: a module, a
 * global, a result of `vc.setup`, an accumulator, or a value that is built again, such as a pool of random bytes.
 */
type Origin = "program" | "shared";

const SHARED_KINDS: ReadonlySet<NodeKind> = new Set([
  NODE.module,
  NODE.global,
  NODE.known,
  NODE.handle,
  NODE.called,
  NODE.schema,
  NODE.require,
]);

const valueToOrigin = new WeakMap<object, Origin>();

/** `file` is the script of a function or class. */
export function recordOrigin(value: unknown, kind: NodeKind, file: string | undefined): void {
  if (SHARED_KINDS.has(kind) && Object(value) === value) valueToOrigin.set(value as object, "shared");
  else if (file !== undefined && !isPackageFile(file)) valueToOrigin.set(value as object, "program");
}

export function originOf(value: object): Origin | undefined {
  return valueToOrigin.get(value);
}

const proxyToTarget = new WeakMap<object, object>();

/** Creates a captured proxy, whose target a snapshot can then read without running a trap. */
export function newWatchedProxy(target: object, handler: object): object {
  const proxy = new Proxy(target, handler);
  proxyToTarget.set(proxy, target);
  return proxy;
}

export function targetOfProxy(proxy: object): object | undefined {
  return proxyToTarget.get(proxy);
}
