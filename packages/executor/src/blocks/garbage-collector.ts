/**
 * V8's collector, which only a flag lays open. The flag is set for a moment, when a thread first needs it: under other flags than those that Node was built with,
 * V8 refuses the compiled code of Node's own modules, and each thread takes twice as long to start.
 */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { assert } from "@volley/engine/lib/assert.js";
import { keepingHiddenClasses } from "./hidden-classes.js";

type Collector = (options?: { type: "minor" }) => void;

/** Flags are the process's: each other thread may take this one back once, just when it is needed here. */
const TRIES_MAX = 10_000;

let collector: Collector | undefined;

/** Of this thread's young generation: about a millisecond. */
export function collectYoung(): void {
  keepingHiddenClasses(() => exposed()({ type: "minor" }));
}

/** Of this thread's whole heap. */
export function collectWhole(): void {
  // Without options: "major" is not understood by the V8 of Node 20, which then makes a young one.
  keepingHiddenClasses(() => exposed()());
}

function exposed(): Collector {
  for (let tries = 0; collector === undefined; tries++) {
    assert(tries < TRIES_MAX, "V8 lays its collector open");
    setFlagsFromString("--expose-gc");
    collector = runInNewContext("globalThis.gc") as Collector | undefined;
    if (collector !== undefined) setFlagsFromString("--no-expose-gc");
  }
  return collector;
}
