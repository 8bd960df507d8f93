/** Samples the tasks of a slot with V8's CPU profiler. */

import type * as Inspector from "node:inspector";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { setFlagsFromString } from "node:v8";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { type CallNode, CallTree, FRAME_TEXT_MAX, type FrameKind } from "@volley/engine/lib/call-tree.js";

const SAMPLING_INTERVAL_MICROSECONDS = 2_000;
/** The sampling thread stops when the slot has been idle for this long. */
const STOP_AFTER_MS = 1_000;
/** In the bundle, this is the `dist` directory of the package. */
const OWN_DIRECTORY = fileURLToPath(new URL("../", import.meta.url));
/** The file name of a stage's generated code. */
export const STAGE_FILE = "volley:stage";
/** The global function through which the inspector takes the profile of a task that does not end. */
export const TAKE_PROFILE = Symbol.for("volley.takeProfile");
const KINDS_OF_V8: Readonly<Record<string, FrameKind>> = {
  "(garbage collector)": "gc",
  "(idle)": "waiting",
  "(program)": "volley",
};

/**
 * Starting V8's profiler takes tens of milliseconds, because it lists all compiled code. A profile that starts while
 * another is running costs almost nothing, so a discarded profile bridges the gap between two tasks.
 */
export class TaskProfiler {
  // Node can be built without the inspector, so it is loaded only when profiling is on.
  readonly #inspector = createRequire(import.meta.url)("node:inspector") as typeof Inspector;
  readonly #session = new this.#inspector.Session();
  readonly #setTimeout = setTimeout;
  readonly #clearTimeout = clearTimeout;
  #finished: Inspector.Profiler.Profile | undefined;
  #stopTimer: NodeJS.Timeout | undefined;
  #current: string | undefined;
  #count = 0;
  #isInTask = false;

  constructor() {
    // V8 charges the samples of an inlined function to its caller, which would turn the user's loops into Volley's time.
    // The flag takes effect for code that is optimized from now on, which includes every stage.
    setFlagsFromString("--no-turbo-inlining");
    setFlagsFromString("--no-maglev-inlining");
    this.#session.connect();
    this.#session.on("Profiler.consoleProfileFinished", ({ params }) => {
      this.#finished = params.profile;
    });
    this.#session.post("Profiler.enable");
    this.#session.post("Profiler.setSamplingInterval", { interval: SAMPLING_INTERVAL_MICROSECONDS });
    Object.defineProperty(globalThis, TAKE_PROFILE, {
      value: () => (this.#isInTask ? this.#switchTo(`volley ${this.#count++}`) : undefined),
    });
  }

  beginTask(): void {
    this.#clearTimeout(this.#stopTimer);
    this.#switchTo(`volley ${this.#count++}`);
    this.#isInTask = true;
  }

  /** Returns the profile since `beginTask`. */
  endTask(): CallNode[] {
    this.#isInTask = false;
    const profile = this.#switchTo(`volley ${this.#count++}`);
    this.#stopTimer = this.#setTimeout(() => this.#switchTo(undefined), STOP_AFTER_MS).unref();
    return profile === undefined ? [] : callNodesOf(profile);
  }

  /** Starts the next profile, and then ends the current one. A session on its own thread is notified synchronously. */
  #switchTo(title: string | undefined): Inspector.Profiler.Profile | undefined {
    const { profile, profileEnd } = this.#inspector.console;
    this.#finished = undefined;
    if (title !== undefined) profile(title);
    if (this.#current !== undefined) profileEnd(this.#current);
    this.#current = title;
    return this.#finished;
  }
}

export function callNodesOf({ nodes, samples = [], timeDeltas = [] }: Inspector.Profiler.Profile): CallNode[] {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const selfMs = new Map<number, number>();
  for (const [at, id] of samples.entries()) selfMs.set(id, (selfMs.get(id) ?? 0) + Math.max(0, timeDeltas[at]!) / 1000);

  const calls: CallNode[] = [];
  const pending = (nodes[0]?.children ?? []).map((id) => ({ id, parent: -1 }));
  for (const { id, parent } of pending) {
    const { callFrame, children = [] } = byId.get(id)!;
    const { functionName, url, lineNumber, columnNumber } = callFrame;
    const file = url.startsWith("file:") ? fileURLToPath(url) : url;
    // Starting and ending the profile is not part of the task.
    if (functionName === "#switchTo" && file.startsWith(OWN_DIRECTORY)) continue;
    const kind = kindOf(functionName, file, calls[parent]);
    // A position in Volley's bundle means nothing to a user.
    const hasSource = kind === "user" && file !== "";
    calls.push({
      parent,
      name: (functionName || (file === STAGE_FILE ? "(stage)" : "(anonymous)")).slice(0, FRAME_TEXT_MAX),
      file: hasSource || file === STAGE_FILE ? file.slice(-FRAME_TEXT_MAX) : "",
      line: hasSource ? Math.max(0, lineNumber + 1) : 0,
      column: hasSource ? Math.max(0, columnNumber + 1) : 0,
      kind,
      selfMs: selfMs.get(id) ?? 0,
    });
    for (const child of children) pending.push({ id: child, parent: calls.length - 1 });
  }
  return new CallTree().merge(calls).nodes;
}

/** Built-in functions, Node's modules and npm packages count as the code that called them. */
function kindOf(name: string, file: string, caller: CallNode | undefined): FrameKind {
  if (file === "" && Object.hasOwn(KINDS_OF_V8, name)) return KINDS_OF_V8[name]!;
  // `SlotChannel.ask` blocks until the main thread has read or written something.
  if (file.startsWith(OWN_DIRECTORY)) return name === "ask" ? "waiting" : "volley";
  if (file === STAGE_FILE) return "volley";
  if (file === "" || /^(?:node|wasm):|@duckdb/.test(file)) return caller?.kind ?? "volley";
  if (!isPackageFile(file)) return "user";
  // A package's function can be passed to an operator, or be the continuation of an asynchronous call.
  return caller === undefined || caller.file === STAGE_FILE ? "user" : caller.kind;
}
