/**
 * Lists script names using V8's coverage counters. Coverage tools switch V8 to precise counting. Those counts are lost,
 * and unexecuted lines are reported as covered, as soon as any session disables the Profiler domain or the last one
 * disables the Debugger domain. One session therefore keeps the Profiler domain enabled for the life of the process,
 * and also the Debugger domain if counting is precise.
 */

import type { Session } from "node:inspector";
import { connectedSession, postSync } from "./inspector-session.js";

export interface CountedScript {
  readonly scriptId: string;
  readonly url: string;
}

interface Counts extends CountedScript {
  readonly functions: readonly {
    readonly functionName: string;
    readonly ranges: readonly { readonly count: number }[];
  }[];
}

let coverageSession: Session | undefined;
let isExact: boolean | undefined;
let isProtected = false;

/** The list may be incomplete. */
export function countedScripts(): readonly CountedScript[] {
  if (coverageSession === undefined) {
    coverageSession = connectedSession();
    postSync(coverageSession, "Profiler.enable");
  }
  const begun = preciseCoverageProbe();
  begun.next();
  const { result } = postSync<{ result: Counts[] }>(coverageSession, "Profiler.getBestEffortCoverage");
  isExact ??= result.some(({ functions }) =>
    functions.some(({ functionName, ranges }) => functionName === preciseCoverageProbe.name && ranges[0]?.count !== 0),
  );
  return result;
}

/** Protects precise counts. Must be called before another session enables, and later disables, the Debugger domain. */
export function preservePreciseCoverage(): void {
  if (isProtected) return;
  isProtected = true;
  if (isExact === undefined) countedScripts();
  if (isExact !== true || coverageSession === undefined) return;
  postSync(coverageSession, "Debugger.enable");
  postSync(coverageSession, "Debugger.setSkipAllPauses", { skip: true });
}

/**
 * A probe for precise counting, in which a call is counted when it starts. Otherwise V8 infers calls from the amount of
 * code that has run to completion, so an unfinished call is not counted. The test does not work with a shorter
 * function.
 */
function* preciseCoverageProbe(): Generator<number, number[]> {
  const n = yield 0;
  return [
    n,
    n + 1,
    n + 2,
    n + 3,
    n + 4,
    n + 5,
    n + 6,
    n + 7,
    n + 8,
    n + 9,
    n + 10,
    n + 11,
    n + 12,
    n + 13,
    n + 14,
    n + 15,
    n + 16,
    n + 17,
  ];
}
