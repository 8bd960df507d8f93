/**
 * Compares the hidden classes (V8's "maps") of objects. A hidden class records an object's prototype and all its named
 * properties, so one comparison replaces listing the keys of a row, which takes ten to several hundred times as long.
 *
 * This is only a shortcut: `false` means "unknown", and callers then list the keys. It needs V8's intrinsics, which
 * are parsed only while a process-wide flag is set. The flag is restored at once, and only the versions of V8 that this
 * has been tested with are used.
 */
// biome-ignore-all lint/correctness/noNodejsModules: V8's intrinsics are compiled through Node
// biome-ignore-all lint/style/noRestrictedGlobals: the intrinsics depend on the version and the flags of V8
import { types } from "node:util";
import { setFlagsFromString } from "node:v8";
import { isMainThread } from "node:worker_threads";

/** The V8 of Node 26. Before raising it, run own-properties.slow.test.ts on the newer Node. */
const NEWEST_TESTED_V8 = 14;
/** Another thread may reset the flag just when this thread needs it. */
const COMPILE_ATTEMPTS = 10;

/** One function answers both questions, so that one call compiles both. */
type Intrinsics = (value: object, examples: readonly object[] | undefined) => boolean;
const SOURCE = `
  if (examples === undefined) return %HasFastProperties(value) && !%HasDictionaryElements(value);
  for (let i = 0; i < examples.length; i++) if (%HaveSameMap(value, examples[i])) return true;
  return false;`;

const unknown: Intrinsics = () => false;
let intrinsics = unknown;

/** Turns the comparison on or off for this thread. It is off by default. */
export function useHiddenClasses(isOn: boolean): void {
  intrinsics = isOn && Number.parseInt(process.versions.v8, 10) <= NEWEST_TESTED_V8 ? compileAndCall : unknown;
}

/**
 * Turns the comparison on in the application's own process. It stays off where the flag may not be set, and in a worker
 * thread, where setting it could race with the application's other threads.
 */
export function useHiddenClassesInApplication(): void {
  const isRestricted = process.permission !== undefined || process.execArgv.some((flag) => flag.includes("freeze"));
  if (intrinsics === unknown && isMainThread && !isRestricted) useHiddenClasses(true);
}

/** Whether the hidden class of `value` describes its properties. Objects in dictionary mode share a hidden class. */
export function hasDescriptiveHiddenClass(value: object): boolean {
  // These intrinsics may abort the process if they are given a proxy.
  return !types.isProxy(value) && callIntrinsics(value, undefined);
}

/**
 * Whether `value` is known to have the same prototype and the same named properties, with the same attributes, as one
 * of the examples. Each example must have a descriptive hidden class. Integer-keyed properties are not compared.
 */
export function hasHiddenClassOf(value: object, examples: readonly object[]): boolean {
  return callIntrinsics(value, examples);
}

function callIntrinsics(value: object, examples: readonly object[] | undefined): boolean {
  try {
    return intrinsics(value, examples);
  } catch (error) {
    // V8 discards the bytecode of a function that has not run for a while, and cannot parse it again without the flag.
    if (!(error instanceof SyntaxError)) throw error;
    return compileAndCall(value, examples);
  }
}

/** The flag is reset at once: while it is set, V8 rejects cached code, and threads take twice as long to start. */
function compileAndCall(value: object, examples: readonly object[] | undefined): boolean {
  // The first attempt succeeds if the application has set the flag itself, which must then stay set.
  for (let attempt = 0; attempt <= COMPILE_ATTEMPTS; attempt++) {
    if (attempt > 0) setFlagsFromString("--allow-natives-syntax");
    try {
      intrinsics = new Function("value", "examples", SOURCE) as Intrinsics;
      return intrinsics(value, examples);
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
    } finally {
      if (attempt > 0) setFlagsFromString("--no-allow-natives-syntax");
    }
  }
  intrinsics = unknown;
  return false;
}
