/**
 * Notices connections, child processes and timers that tasks leave open, as a client that is created in each task does. A pool
 * that lives in the slot also opens connections during tasks, but stops growing. So only repeated growth counts as a leak.
 */

import { hasSlotResources } from "@volley/engine/runtime/slot/slot-resources.js";

interface Kind {
  readonly what: string;
  /** Node's names for the handles. */
  readonly types: readonly string[];
  /** A leak is reported when this many tasks have each left more open than any before. */
  readonly growthsMax: number;
  /** With this many open after a leak, the thread is replaced. A database often allows only 100 connections in all. */
  readonly openMax: number;
}

const KINDS: readonly Kind[] = [
  { what: "child processes", types: ["ProcessWrap"], growthsMax: 3, openMax: 8 },
  { what: "connections", types: ["TCPSocketWrap", "PipeWrap", "UDPWrap"], growthsMax: 3, openMax: 8 },
  { what: "timers", types: ["Timeout"], growthsMax: 4, openMax: 1000 },
];
const OWN_TYPES = ["MessagePort", "Immediate"];
/** The pools of `vc.setup` and `vc.resource` may grow with each task until they are full, by default at about ten. */
const POOL_GROWTHS_MAX = 12;

// User code may replace this in its thread.
const activeResources = process.getActiveResourcesInfo.bind(process);

export class OpenHandles {
  readonly #states = KINDS.map((kind) => ({ kind, most: 0, growths: 0 }));
  /** Set once tasks have leaked handles. */
  warning: string | undefined;
  /** Whether anything but the slot's own ports was active after the last task. */
  hasAny = false;

  /** Called after each task. Returns whether so many handles have leaked that the thread should be replaced. */
  afterTask(): boolean {
    const active = activeResources();
    let hasPiledUp = false;
    this.hasAny = countOf(OWN_TYPES, active) < active.length;
    // A task may have modified iterators and the methods of arrays.
    for (let index = 0; index < this.#states.length; index++) {
      const state = this.#states[index]!;
      const { what, growthsMax, openMax } = state.kind;
      const open = countOf(state.kind.types, active);
      if (open > state.most) {
        state.most = open;
        state.growths++;
      }
      if (state.growths < growthsMax + (hasSlotResources() ? POOL_GROWTHS_MAX : 0)) continue;
      this.warning ??= `tasks leave ${what} open. Each task has its own copy of a captured pool or client, so create it once per slot in \`await vc.setup(() => ...)\`, or close it in the task. When they pile up, Volley replaces the thread`;
      hasPiledUp ||= open >= openMax;
    }
    return hasPiledUp;
  }
}

function countOf(types: readonly string[], active: readonly string[]): number {
  let count = 0;
  for (let index = 0; index < active.length; index++) {
    for (let at = 0; at < types.length; at++) count += Number(active[index] === types[at]);
  }
  return count;
}
