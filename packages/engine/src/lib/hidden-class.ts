/**
 * Compares the hidden classes (V8's "maps") of objects. A hidden class records an object's prototype and all its named
 * properties, so one comparison replaces listing the keys of a row, which takes ten to several hundred times as long.
 *
 * This is only a shortcut: `false` means "unknown", and callers then list the keys. It needs V8's intrinsics, which
 * are parsed only while a process-wide flag is set. It is therefore used in executors, never in the application's own
 * process, and only with the versions of V8 that it has been tested with.
 */
import { setFlagsFromString } from "node:v8";

/** The V8 of Node 24. Before raising it, run own-properties.test.ts with the newer Node. */
const NEWEST_TESTED_V8 = 13;
/** Another thread may reset the flag just when this thread needs it. */
const COMPILE_ATTEMPTS = 10;

/** One function for both questions, so that one call compiles both. */
type Intrinsics = (a: object, b: object | undefined) => boolean;
const SOURCE = "return b === undefined ? %HasFastProperties(a) && !%HasDictionaryElements(a) : %HaveSameMap(a, b)";

const unknown: Intrinsics = () => false;
let intrinsics = unknown;

/** Turns the comparison on or off for this thread. It is off by default. */
export function useHiddenClasses(isOn: boolean): void {
  intrinsics = isOn && Number.parseInt(process.versions.v8, 10) <= NEWEST_TESTED_V8 ? compileAndAsk : unknown;
}

/** Whether the hidden class of `value` describes its properties. Objects in dictionary mode share a hidden class. */
export function hasDescriptiveHiddenClass(value: object): boolean {
  return ask(value, undefined);
}

/**
 * Whether two objects are known to have the same prototype and the same named properties with the same attributes.
 * `example` must have a descriptive hidden class. Integer-keyed properties are not compared.
 */
export function hasHiddenClassOf(value: object, example: object): boolean {
  return ask(value, example);
}

function ask(a: object, b: object | undefined): boolean {
  try {
    return intrinsics(a, b);
  } catch (error) {
    // V8 discards the bytecode of a function that has not run for a while, and cannot parse it again without the flag.
    if (!(error instanceof SyntaxError)) throw error;
    return compileAndAsk(a, b);
  }
}

/** The flag is reset at once: while it is set, V8 rejects cached code, and threads take twice as long to start. */
function compileAndAsk(a: object, b: object | undefined): boolean {
  for (let attempt = 0; attempt < COMPILE_ATTEMPTS; attempt++) {
    setFlagsFromString("--allow-natives-syntax");
    try {
      intrinsics = new Function("a", "b", SOURCE) as Intrinsics;
      return intrinsics(a, b);
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
    } finally {
      setFlagsFromString("--no-allow-natives-syntax");
    }
  }
  intrinsics = unknown;
  return false;
}
