/**
 * Programs with recorded answers from Apache Spark. Each is written twice: as a Scala expression over `sc` and `t`, and
 * for Volley. `npm run record spark` runs Spark and writes `answers/<area>.json`, and the test compares Volley's
 * result with that file.
 */

import { createHash } from "node:crypto";
import type { VolleyContext } from "volley";
import type { Toolbox } from "./toolbox.ts";

/**
 * How two answers are compared. `exact`: equal, including order. `multiset`: the outer array in any order, where Spark
 * guarantees none. `near`: numbers within 1e-9 of each other.
 */
export type Mode = "exact" | "multiset" | "near";

export interface Program {
  readonly area: string;
  readonly name: string;
  /** The Scala expression whose value is the answer; an exception is an answer too. */
  readonly scala: string;
  readonly volley: (vc: VolleyContext, t: Toolbox) => unknown;
  readonly mode: Mode;
}

export type AddProgram = (name: string, scala: string, volley: Program["volley"], mode?: Mode) => void;

/** Returns an area's programs and a function that adds one. Names are unique within an area. */
export function area(name: string): { readonly programs: readonly Program[]; readonly program: AddProgram } {
  const programs: Program[] = [];
  return {
    programs,
    program(title, scala, volley, mode = "exact") {
      if (programs.some((other) => other.name === title)) throw new Error(`${name}: two programs are named ${title}`);
      programs.push({ area: name, name: title, scala: scala.trim(), volley, mode });
    },
  };
}

/** A hash of the Scala source, to detect answers that were recorded for a different version. */
export function sourceHash(program: Program): string {
  return createHash("sha256").update(program.scala).digest("hex").slice(0, 12);
}
