/**
 * Lets the writes, requests and timers that tasks left behind finish before their thread ends. A worker thread that no longer
 * waits for messages exits as soon as its event loop is empty, exactly as a Node script does. What would keep it alive for
 * ever is unreferenced: intervals, idle connections, and the handles of the slot's resources.
 */

import { createHook, executionAsyncResource } from "node:async_hooks";
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers";
import { types } from "node:util";
import type { MessagePort } from "node:worker_threads";
import { membersOf } from "@volley/engine/lib/values/captured-objects.js";
import { isReference } from "@volley/engine/lib/values/plain-object.js";
import {
  releaseSlotResources,
  undisposedResources,
  watchResourceCreation,
} from "@volley/engine/runtime/slot/slot-resources.js";
import { IdleConnections } from "./idle-connections.js";
import { WeakList } from "./weak-list.js";

const POLL_MS = 50;
/** A pool keeps its timers near its root, and the rest of a resource may be a large table. */
const SEARCHED_VALUES_MAX = 5_000;

// User code may replace these in this thread.
const every = setInterval;
const activeResources = process.getActiveResourcesInfo.bind(process);

interface Handle {
  unref(): unknown;
}

export class PendingWork {
  readonly #intervals = new WeakList<Handle>();
  readonly #connections = new IdleConnections();
  readonly #ofResources = new WeakSet<object>();

  /** Create it before any user code runs. */
  constructor() {
    afterEachCall("setInterval", (timer) => this.#intervals.add(timer));
    // A resource's heartbeat or the renewal of its token sets its next timer in the callback of the last.
    afterEachCall(
      "setTimeout",
      (timer) => this.#ofResources.has(executionAsyncResource()) && this.#giveToResources(timer),
    );
    syncBuiltinESMExports();
    watchResourceCreation(() => {
      const created: object[] = [];
      const hook = createHook({
        init: (_id, type, _trigger, handle) => type !== "PROMISE" && created.push(handle),
      }).enable();
      return () => {
        hook.disable();
        for (const handle of created.filter(isHandle)) this.#giveToResources(handle);
      };
    });
  }

  /** Lets the thread end. Until it does, `report` is called again and again with Node's names for what is active. */
  async exitWhenIdle(port: MessagePort, report: (active: string[]) => void): Promise<void> {
    const undisposed = undisposedResources();
    const values: unknown[] = undisposed.filter((value) => !(value instanceof Promise));
    for (const value of undisposed) {
      if (value instanceof Promise) value.then((created) => values.push(created), ignore);
    }
    const release = () => {
      for (const handle of [...this.#intervals, ...handlesIn(values)]) handle.unref();
      this.#connections.referenceOnlyBusy();
    };
    every(() => {
      release();
      report([...new Set(activeResources())]);
    }, POLL_MS).unref();
    port.unref();
    await releaseSlotResources((key, error) => console.error(`Disposing of the slot resource "${key}" failed:`, error));
    release();
  }

  /** The thread's port keeps it alive until the end, so an unreferenced handle works as before. */
  #giveToResources(handle: Handle): void {
    this.#ofResources.add(handle);
    handle.unref();
  }
}

function afterEachCall(name: "setInterval" | "setTimeout", listener: (timer: Handle) => unknown): void {
  const watched = new Proxy(timers[name], {
    apply(start, self, args) {
      const timer: Handle = Reflect.apply(start, self, args);
      listener(timer);
      return timer;
    },
  });
  for (const holder of [globalThis, timers]) Object.assign(holder, { [name]: watched });
}

/** Finds the timers that a resource has set since it was created, such as those after which a pool closes its connections. */
function handlesIn(roots: readonly unknown[]): Handle[] {
  const handles: Handle[] = [];
  const found = new Set(roots);
  for (const value of found) {
    if (!isReference(value) || types.isProxy(value)) continue;
    if (isHandle(value)) {
      if ("refresh" in value) handles.push(value);
      continue;
    }
    for (const member of membersOf(value)) {
      if (found.size >= SEARCHED_VALUES_MAX) break;
      found.add(member);
    }
  }
  return handles;
}

function isHandle(value: object): value is Handle {
  return "unref" in value && typeof value.unref === "function";
}

function ignore(): void {
  // The task that asked for the resource has received this error.
}
