/**
 * Access to V8's garbage collector, which requires `--expose-gc`. The flag is set only briefly, when a thread first
 * needs the collector. While flags differ from those Node was built with, V8 rejects the code cache of Node's built-in
 * modules, and threads take twice as long to start.
 */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { assert } from "@volley/engine/lib/assert.js";

type Collector = (options?: { type: "minor" } | { type: "major"; flavor: "last-resort" }) => void;

/** V8 flags are process-wide, so each other thread may reset the flag once, just as this thread needs it. */
const TRIES_MAX = 10_000;

let collector: Collector | undefined;

/** Runs a minor GC in this thread, which takes about a millisecond. */
export function collectYoung(): void {
  getCollector()({ type: "minor" });
}

/** Runs a full GC in this thread. V8 keeps the freed pages, unless `releasePages` is set, which takes about twice as long. */
export function collectFull({ releasePages = false } = {}): void {
  if (releasePages) getCollector()({ type: "major", flavor: "last-resort" });
  else getCollector()();
}

function getCollector(): Collector {
  for (let tries = 0; collector === undefined; tries++) {
    assert(tries < TRIES_MAX, "V8 exposes its garbage collector");
    setFlagsFromString("--expose-gc");
    collector = runInNewContext("globalThis.gc") as Collector | undefined;
    if (collector !== undefined) setFlagsFromString("--no-expose-gc");
  }
  return collector;
}
