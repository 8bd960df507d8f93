/**
 * V8's inspector as capture uses it: a session in the same thread that answers synchronously. It reads what the language hides from
 * code: a function's scopes and place, private fields, the target of a proxy.
 *
 * A session is used by one capture at a time and kept for the next (connecting costs more than a capture), idle and with no remote
 * objects. The debugger's domain is switched on only for what needs it (an arrow's `this`, sources that a loader made), and off again
 * a moment later. No global stays behind.
 */

import { assert } from "@volley/engine/lib/assert.js";
import type { OwnKey } from "@volley/engine/lib/own-properties.js";
import { Breakpoints, type ScriptPlace } from "./breakpoints.js";
import { frameEntry } from "./frame-entry.js";
import { askNow, connectedSession } from "./inspector-session.js";
import type { PropertyNotice, RemoteObject } from "./remote-objects.js";
import { GROUP, RemoteObjects, SLOT_NAME } from "./remote-objects.js";
import { keepExactCounts } from "./script-counts.js";

export interface ScopeImage {
  /** V8's word for it: "Closure (makeCounter)", "Module", "Block", "Global". */
  readonly description: string;
  /** The variables; a copy, its values are the live ones. */
  readonly object: Readonly<Record<string, unknown>>;
}

export interface FunctionImage {
  readonly scopes: readonly ScopeImage[];
  /** Undefined for native code. */
  readonly location: ScriptPlace | undefined;
}

export interface ScriptNotice {
  readonly scriptId: string;
  readonly url: string;
  readonly sourceMapURL: string;
}

/**
 * What `inFrame` found. All that it is asked for stays as it is for a function's life (`this`, and functions that read a variable), and each look costs 10 ms: V8
 * hashes all scripts when the debugger's domain is switched on.
 */
const functionToFrame = new WeakMap<Function, Map<string, unknown[]>>();

/** Scripts that V8 has told of while the debugger's domain was on: all that there were, and what came since. */
export const scriptNotices = new Map<string, ScriptNotice>();

/**
 * How long the debugger's domain stays on for the next capture of a loop of short jobs. While it is, each `await` of the process takes a microsecond more. Where
 * megabytes of compilers are loaded (ts-node, vite-node), switching it on takes half a second: then it stays for as many times as long.
 */
const DEBUGGING_MS = 50;
const DEBUGGING_TIMES = 10;

/** A capture within a capture (a class's definition) uses another session. */
const IDLE_MAX = 2;
const idle: Inspector[] = [];

export class Inspector {
  readonly #session = connectedSession();
  readonly #objects = new RemoteObjects((method, params) => this.#post(method, params));
  #debugging = false;
  #switchedOnInMs = 0;
  /** Set while the debugger's domain is on and nobody uses it. */
  #rest: NodeJS.Timeout | undefined;
  readonly #breakpoints = new Breakpoints({
    post: (method, params) => this.#post(method, params),
    idOf: (fn) => this.#objects.idOf(fn),
  });

  private constructor() {
    this.#session.on("Debugger.scriptParsed", ({ params }) => {
      const { scriptId, url, sourceMapURL = "" } = params;
      scriptNotices.set(scriptId, { scriptId, url, sourceMapURL });
    });
  }

  static open(): Inspector {
    return idle.pop() ?? new Inspector();
  }

  /** Gives the session back, without remote objects; the debugger's domain goes off a moment later. */
  close(): void {
    this.#objects.release();
    const isKept = idle.length < IDLE_MAX;
    if (!isKept) this.stopDebugging();
    else this.#breakpoints.clear();
    const restMs = Math.max(DEBUGGING_MS, DEBUGGING_TIMES * this.#switchedOnInMs);
    if (this.#debugging) this.#rest ??= setTimeout(() => this.stopDebugging(), restMs).unref();
    if (isKept) idle.push(this);
    else this.#session.disconnect();
  }

  /** Switches the debugger's domain off now, not a moment after the capture. */
  stopDebugging(): void {
    clearTimeout(this.#rest);
    this.#rest = undefined;
    if (this.#debugging) this.#post("Debugger.disable");
    this.#debugging = false;
    this.#breakpoints.forget();
  }

  #post<T>(method: string, params: object = {}): T {
    return askNow<T>(this.#session, method, params);
  }

  functionImage(fn: Function): FunctionImage {
    return imageIn(this.#objects.properties(fn).internal, (scopes) => this.#objects.live([scopes])[0]);
  }

  /** The same of many functions, in less than half the time. */
  functionImages(fns: readonly Function[]): FunctionImage[] {
    const found = this.#objects.propertiesOfEach(fns).map(({ internal }) => internal);
    const lists = this.#objects.live(found.map((internal) => scopesIn(internal) ?? { value: null }));
    return found.map((internal, index) => imageIn(internal, () => lists[index]));
  }

  /** The live value of an internal slot: `[[Target]]`, `[[Entries]]`, `[[TargetFunction]]`, ... */
  internal(value: object, ...names: readonly string[]): (unknown | undefined)[] {
    const { internal } = this.#objects.properties(value);
    return this.#objects.live(
      names.map((name) => internal.find((property) => property.name === name)?.value ?? { value: null }),
    );
  }

  /** Private fields (not methods and accessors), in the order in which they were made. */
  privateFields(value: object): { readonly name: string; readonly value: unknown }[] {
    const fields = this.#objects.properties(value).privates.filter((property) => property.value !== undefined);
    if (fields.length === 0) return [];
    const values = this.#objects.live(fields.map((field) => field.value as RemoteObject));
    return fields.map(({ name }, index) => ({ name, value: values[index] }));
  }

  /** The keys of an array other than its indices, for an array that is too long to list. */
  namedProperties(value: object): OwnKey[] {
    // The protocol reports a symbol by its description.
    const names = this.#objects.properties(value).own.map(({ name }) => name);
    return [...names.filter((name) => Object.hasOwn(value, name)), ...Object.getOwnPropertySymbols(value)];
  }

  #debug(): void {
    if (this.#debugging) return;
    keepExactCounts();
    this.#debugging = true;
    const startedAt = performance.now();
    this.#post("Debugger.enable");
    this.#switchedOnInMs = performance.now() - startedAt;
  }

  /** Makes V8 tell of all scripts: `scriptNotices`. */
  listScripts(): void {
    this.#debug();
  }

  scriptSource(scriptId: string): string {
    this.#debug();
    return this.#post<{ scriptSource: string }>("Debugger.getScriptSource", { scriptId }).scriptSource;
  }

  /**
   * Evaluates an expression in the frame of a call of `fn` that ends before any of its code has run: its arguments' default values
   * included. Undefined for classes, whose call does not enter their code. `place`: where the function is, if that is known.
   */
  inFrame(fn: Function, expression: string, place?: ScriptPlace): unknown[] | undefined {
    const known = functionToFrame.get(fn) ?? new Map<string, unknown[]>();
    const found = known.get(expression) ?? this.#evaluateInFrame(fn, expression, place ?? this.#placeOf(fn));
    if (found !== undefined) functionToFrame.set(fn, known.set(expression, found));
    return found;
  }

  #evaluateInFrame(fn: Function, expression: string, place: ScriptPlace): unknown[] | undefined {
    this.#debug();
    const { args, rest, untilBody } = frameEntry(Function.prototype.toString.call(fn));
    this.#breakpoints.atEntry(fn, place, untilBody, `${SLOT_NAME}.subject.end(()=>[${expression}])`);
    return this.#objects.withGlobalSlot(() => {
      let found: unknown[] | undefined;
      this.#objects.slot.subject = {
        call: () => fn.call(undefined, ...args),
        end: this.#ending((read: () => unknown[]) => (found = read())),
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
   * What a breakpoint's condition calls to end the call that it stands in. Not a pause: that would describe all frames of the stack first, with every
   * variable that they see.
   */
  #ending<T>(take: (value: T) => unknown): (value: T) => boolean {
    return (value) => {
      try {
        take(value);
      } finally {
        // Whatever happens: else the call would go on.
        this.#session.post("Runtime.terminateExecution");
      }
      return false;
    };
  }

  #placeOf(fn: Function): ScriptPlace {
    const place = placeIn(this.#objects.properties(fn).internal);
    assert(place !== undefined, "code of the user's has a place");
    return place;
  }

  #evaluateUntilTerminated(expression: string): void {
    try {
      this.#post("Runtime.evaluate", { expression, silent: true, objectGroup: GROUP });
    } catch (error) {
      if (!(error instanceof Error) || !error.message.includes("terminated")) throw error;
    }
  }
}

function scopesIn(internal: readonly PropertyNotice[]): RemoteObject | undefined {
  const scopes = internal.find(({ name }) => name === "[[Scopes]]")?.value;
  return scopes?.objectId === undefined ? undefined : scopes;
}

function imageIn(internal: readonly PropertyNotice[], live: (scopes: RemoteObject) => unknown): FunctionImage {
  const scopes = scopesIn(internal);
  return {
    scopes: scopes === undefined ? [] : Array.from(live(scopes) as ArrayLike<ScopeImage>),
    location: placeIn(internal),
  };
}

function placeIn(internal: readonly PropertyNotice[]): ScriptPlace | undefined {
  const place = internal.find(({ name }) => name === "[[FunctionLocation]]")?.value?.value as
    | { scriptId: string; lineNumber: number; columnNumber: number }
    | undefined;
  return place && { scriptId: place.scriptId, line: place.lineNumber, column: place.columnNumber };
}

/** An inspector for a few questions: it is given back when they are answered. */
export function withInspector<T>(use: (inspector: Inspector) => T): T {
  const inspector = Inspector.open();
  try {
    return use(inspector);
  } finally {
    inspector.close();
  }
}
