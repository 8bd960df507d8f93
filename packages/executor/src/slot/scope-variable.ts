/**
 * Reads a package's private variable, such as the class of a row, given one of its exported functions and the
 * variable's name. Uses the V8 inspector, which exposes a function's scopes and responds synchronously within the same
 * thread.
 */

import { Session } from "node:inspector";
import { assert } from "@volley/engine/lib/assert.js";

interface Remote {
  readonly objectId?: string;
}

interface Properties {
  readonly internalProperties?: readonly { readonly name: string; readonly value?: Remote }[];
}

/** The name of a temporary global used to exchange values with the inspector. */
const SLOT_NAME = "__volleyScopeSlot";

type Scopes = ArrayLike<{ readonly description: string; readonly object: Readonly<Record<string, unknown>> }>;

/** Scopes are snapshotted on the first lookup, by which time the package has defined its classes. */
const functionToScopes = new WeakMap<Function, Scopes>();

export function scopeVariable(fn: Function, name: string): unknown {
  let scopes = functionToScopes.get(fn);
  if (scopes === undefined) {
    scopes = scopesOf(fn);
    functionToScopes.set(fn, scopes);
  }
  const scope = Array.from(scopes).find(({ description, object }) => description !== "Global" && name in object);
  assert(scope !== undefined, `${fn.name} has a variable ${name} in scope`);
  return scope.object[name];
}

function scopesOf(fn: Function): Scopes {
  const slot: { subject: Function; scopes?: Scopes } = { subject: fn };
  const session = new Session();
  session.connect();
  Object.defineProperty(globalThis, SLOT_NAME, { value: slot, configurable: true });
  try {
    const { result } = post<{ result: Remote }>(session, "Runtime.evaluate", { expression: `${SLOT_NAME}.subject` });
    const { internalProperties } = post<Properties>(session, "Runtime.getProperties", {
      ...result,
      ownProperties: true,
    });
    const scopes = internalProperties?.find((property) => property.name === "[[Scopes]]")?.value;
    post(session, "Runtime.callFunctionOn", {
      objectId: result.objectId,
      functionDeclaration: `function(scopes){${SLOT_NAME}.scopes=scopes}`,
      arguments: [{ objectId: scopes?.objectId }],
    });
  } finally {
    Reflect.deleteProperty(globalThis, SLOT_NAME);
    session.disconnect();
  }
  return slot.scopes ?? [];
}

function post<T>(session: Session, method: string, params: object): T {
  let answer: unknown;
  let failure: Error | null = null;
  const send = session.post.bind(session) as (
    method: string,
    params: object,
    done: (error: Error | null, result: unknown) => void,
  ) => void;
  send(method, params, (error, result) => {
    failure = error;
    answer = result;
  });
  if (failure !== null) throw failure as Error;
  return answer as T;
}
