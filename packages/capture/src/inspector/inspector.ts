/**
 * Wraps a synchronous, same-thread V8 inspector session. It reads state that JavaScript cannot access: a function's
 * scopes and location, private fields, and proxy targets.
 *
 * A session serves one capture at a time and is then pooled without its remote objects, because connecting costs more
 * than a capture. The Debugger domain is enabled only when needed (for an arrow function's `this`, or sources generated
 * by a loader) and disabled shortly afterwards. No global variable is left behind.
 */

import { types } from "node:util";
import { assert } from "@volley/engine/lib/assert.js";
import type { OwnKey } from "@volley/engine/lib/values/own-properties.js";
import { Breakpoints, type ScriptLocation } from "./breakpoints.js";
import { withoutExceptionPauses } from "./exception-pauses.js";
import { frameEntry } from "./frame-entry.js";
import { connectedSession, postSync } from "./inspector-session.js";
import type { RemoteObject, RemoteProperty } from "./remote-objects.js";
import { GROUP, RemoteObjects, SLOT_NAME } from "./remote-objects.js";
import { preservePreciseCoverage } from "./script-counts.js";

export interface ScopeSnapshot {
  /** V8's description of the scope: "Closure (makeCounter)", "Module", "Block", "Global". */
  readonly description: string;
  /** A shallow copy of the scope's variables. The values are the live objects. */
  readonly object: Readonly<Record<string, unknown>>;
}

export interface FunctionSnapshot {
  readonly scopes: readonly ScopeSnapshot[];
  /** Undefined for native code. */
  readonly location: ScriptLocation | undefined;
}

export interface ParsedScript {
  readonly scriptId: string;
  readonly url: string;
  readonly sourceMapURL: string;
}

/**
 * Caches the results of `evaluateInFrame`. They are constant for a function's lifetime (`this`, and functions that read a
 * variable), and each evaluation costs 10 ms, because V8 hashes all scripts when the Debugger domain is enabled.
 */
const functionToFrame = new WeakMap<Function, Map<string, unknown[]>>();

/** The scripts that V8 has reported while the Debugger domain was enabled, including those loaded earlier. */
export const parsedScripts = new Map<string, ParsedScript>();

/**
 * How long the Debugger domain stays enabled, so that a loop of short jobs can reuse it. While it is enabled, every
 * `await` takes an extra microsecond. With large compilers loaded (ts-node, vite-node), enabling it takes half a
 * second, so it stays enabled for DEBUGGING_TIMES the time that enabling took.
 */
const DEBUGGING_MS = 50;
const DEBUGGING_TIMES = 10;

/** A nested capture (of a class definition) uses a second session. */
const IDLE_MAX = 2;
const idle: Inspector[] = [];

export class Inspector {
  readonly #session = connectedSession();
  readonly #objects = new RemoteObjects((method, params) => this.#post(method, params));
  #debugging = false;
  #enableDurationMs = 0;
  /** Set while the Debugger domain is enabled but idle. */
  #idleTimer: NodeJS.Timeout | undefined;
  readonly #breakpoints = new Breakpoints({
    post: (method, params) => this.#post(method, params),
    idOf: (fn) => this.#objects.idOf(fn),
  });

  private constructor() {
    this.#session.on("Debugger.scriptParsed", ({ params }) => {
      const { scriptId, url, sourceMapURL = "" } = params;
      parsedScripts.set(scriptId, { scriptId, url, sourceMapURL });
    });
  }

  static open(): Inspector {
    return idle.pop() ?? new Inspector();
  }

  /**
   * Releases remote objects and returns the session to the pool. The Debugger domain is disabled shortly afterwards.
   */
  close(): void {
    this.#objects.release();
    const isPooled = idle.length < IDLE_MAX;
    if (!isPooled) this.stopDebugging();
    else this.#breakpoints.clear();
    const idleMs = Math.max(DEBUGGING_MS, DEBUGGING_TIMES * this.#enableDurationMs);
    if (this.#debugging) this.#idleTimer ??= setTimeout(() => this.stopDebugging(), idleMs).unref();
    if (isPooled) idle.push(this);
    else this.#session.disconnect();
  }

  /** Disables the Debugger domain immediately instead of after the idle delay. */
  stopDebugging(): void {
    clearTimeout(this.#idleTimer);
    this.#idleTimer = undefined;
    if (this.#debugging) this.#post("Debugger.disable");
    this.#debugging = false;
    this.#breakpoints.forget();
  }

  #post<T>(method: string, params: object = {}): T {
    return postSync<T>(this.#session, method, params);
  }

  functionSnapshot(fn: Function): FunctionSnapshot {
    return snapshotFrom(this.#objects.properties(fn).internal, (scopes) => this.#objects.live([scopes])[0]);
  }

  /** A batch version of `functionSnapshot` that takes less than half the time. */
  functionSnapshots(fns: readonly Function[]): FunctionSnapshot[] {
    const found = this.#objects.propertiesOfEach(fns).map(({ internal }) => internal);
    const lists = this.#objects.live(found.map((internal) => scopesIn(internal) ?? { value: null }));
    return found.map((internal, index) => snapshotFrom(internal, () => lists[index]));
  }

  /** The live value of an internal slot: `[[Target]]`, `[[Entries]]`, `[[TargetFunction]]`, ... */
  internal(value: object, ...names: readonly string[]): (unknown | undefined)[] {
    const { internal } = this.#objects.properties(value);
    return this.#objects.live(
      names.map((name) => internal.find((property) => property.name === name)?.value ?? { value: null }),
    );
  }

  /** Returns private fields (not methods or accessors) in creation order. */
  privateFields(value: object): { readonly name: string; readonly value: unknown }[] {
    const fields = this.#objects.properties(value).privates.filter((property) => property.value !== undefined);
    if (fields.length === 0) return [];
    const values = this.#objects.live(fields.map((field) => field.value as RemoteObject));
    return fields.map(({ name }, index) => ({ name, value: values[index] }));
  }

  /** Returns the non-index keys of an array that is too long to enumerate. */
  namedProperties(value: object): OwnKey[] {
    // The protocol reports a symbol by its description.
    const names = this.#objects.properties(value).own.map(({ name }) => name);
    return [...names.filter((name) => Object.hasOwn(value, name)), ...Object.getOwnPropertySymbols(value)];
  }

  #debug(): void {
    if (this.#debugging) return;
    preservePreciseCoverage();
    this.#debugging = true;
    const startedAt = performance.now();
    this.#post("Debugger.enable");
    this.#enableDurationMs = performance.now() - startedAt;
  }

  /** Makes V8 report all scripts, which fills `parsedScripts`. */
  listScripts(): void {
    this.#debug();
  }

  scriptSource(scriptId: string): string {
    this.#debug();
    return this.#post<{ scriptSource: string }>("Debugger.getScriptSource", { scriptId }).scriptSource;
  }

  /**
   * Calls `fn`, evaluates an expression in its frame, and terminates the call before any of its code runs, including
   * default parameter values. Returns undefined for classes, because calling one does not enter its code. `location` is
   * the function's location, if known.
   */
  evaluateInFrame(fn: Function, expression: string, location?: ScriptLocation): unknown[] | undefined {
    const known = functionToFrame.get(fn) ?? new Map<string, unknown[]>();
    const found = known.get(expression) ?? this.#evaluateInFrame(fn, expression, location ?? this.#locationOf(fn));
    if (found !== undefined) functionToFrame.set(fn, known.set(expression, found));
    return found;
  }

  #evaluateInFrame(fn: Function, expression: string, location: ScriptLocation): unknown[] | undefined {
    this.#debug();
    const { args, rest, untilBody } = frameEntry(Function.prototype.toString.call(fn));
    this.#breakpoints.atEntry(fn, location, untilBody, `${SLOT_NAME}.subject.end(()=>[${expression}])`);
    return this.#objects.withGlobalSlot(() => {
      let found: unknown[] | undefined;
      this.#objects.slot.subject = {
        call: () => fn.call(undefined, ...args),
        end: this.#terminator((read: () => unknown[]) => (found = read())),
      };
      try {
        this.#evaluateUntilTerminated(`${SLOT_NAME}.subject.call()${rest};undefined`);
      } finally {
        this.#objects.slot.subject = undefined;
      }
      return found;
    }, fn);
  }

  /**
   * Returns the function that a breakpoint condition calls to terminate the current call. Pausing is avoided because V8
   * would first describe every stack frame and all the variables in its scopes.
   */
  #terminator<T>(take: (value: T) => unknown): (value: T) => boolean {
    return (value) => {
      try {
        take(value);
      } finally {
        // Always terminate, or the user's function would keep running.
        this.#session.post("Runtime.terminateExecution");
      }
      return false;
    };
  }

  #locationOf(fn: Function): ScriptLocation {
    const location = locationFrom(this.#objects.properties(fn).internal);
    assert(location !== undefined, "user code has a source location");
    return location;
  }

  #evaluateUntilTerminated(expression: string): void {
    try {
      this.#post("Runtime.evaluate", { expression, silent: true, objectGroup: GROUP });
    } catch (error) {
      if (!types.isNativeError(error) || !error.message.includes("terminated")) throw error;
    }
  }
}

function scopesIn(internal: readonly RemoteProperty[]): RemoteObject | undefined {
  const scopes = internal.find(({ name }) => name === "[[Scopes]]")?.value;
  return scopes?.objectId === undefined ? undefined : scopes;
}

function snapshotFrom(internal: readonly RemoteProperty[], live: (scopes: RemoteObject) => unknown): FunctionSnapshot {
  const scopes = scopesIn(internal);
  return {
    scopes: scopes === undefined ? [] : Array.from(live(scopes) as ArrayLike<ScopeSnapshot>),
    location: locationFrom(internal),
  };
}

function locationFrom(internal: readonly RemoteProperty[]): ScriptLocation | undefined {
  const location = internal.find(({ name }) => name === "[[FunctionLocation]]")?.value?.value as
    | { scriptId: string; lineNumber: number; columnNumber: number }
    | undefined;
  return location && { scriptId: location.scriptId, line: location.lineNumber, column: location.columnNumber };
}

/** Borrows an inspector for the duration of `use`. */
export function withInspector<T>(use: (inspector: Inspector) => T): T {
  const inspector = Inspector.open();
  try {
    return withoutExceptionPauses(() => use(inspector));
  } finally {
    inspector.close();
  }
}
