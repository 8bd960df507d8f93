/** The part of the task runtime that reads vectors and finds places for new ones. */

import { constantsOf } from "../closure/captured-values.js";
import { lendingCopy, steadyValue } from "../closure/tuned-copies.js";
import type { BlockWriter } from "../columnar/block-writer.js";
import { type VectorReader, vectorReader } from "../columnar/flat-vectors.js";
import type { BatchView, Element } from "../columnar/types.js";
import { apart } from "../lib/apart.js";
import { vectorLoops } from "../lib/vector-loops.js";
import { type NeedText, needsMet } from "./needs-met.js";
import { hasOwnMethods } from "./own-methods.js";
import { RowChecks } from "./row-checks.js";
import { VectorScratch } from "./vector-scratch.js";
import { VectorViews } from "./vector-views.js";
import { WaitingVectors } from "./waiting-vectors.js";

type Needs = readonly (readonly [Function, readonly NeedText[]])[];

export class TaskVectors extends RowChecks {
  readonly vectorLoops = vectorLoops;

  get hasVectors(): typeof hasVectors {
    return nextHasVectors();
  }

  get vectors(): typeof vectors {
    return nextVectors();
  }

  /** `needs`: what must be so of user functions' captured values for an array to be used again. */
  vectorScratch(reuses: boolean, needs: Needs = []): VectorScratch {
    const isMet = reuses && areMet(needs);
    return new VectorScratch(isMet, isMet && !mustBePlain(needs));
  }

  /** The same for vectors in rows that are made ahead of their reader. */
  vectorViews(needs: Needs = []): VectorScratch {
    return areMet(needs) && !mustBePlain(needs) ? new VectorViews() : new VectorScratch(false);
  }

  /** The same for vectors in rows that wait in a writer. */
  waitingVectors(writer: () => BlockWriter, needs: Needs = []): WaitingVectors {
    return new WaitingVectors(writer, areMet(needs) && !mustBePlain(needs));
  }

  /** What `f` calls by a name; where it can be had, as a function that makes its vector in `scratch`. */
  lending(f: Function, name: string, scratch: VectorScratch | WaitingVectors): unknown {
    const helper = steadyValue(f, name);
    if (typeof helper !== "function") return asWritten(f, name);
    return lendingCopy(helper, scratch, (needs) => needsMet(helper, JSON.parse(needs) as NeedText[])) ?? helper;
  }
}

/** For a name that held a helper when the stage was written, and holds something else in this job. */
function asWritten(f: Function, name: string): unknown {
  const [root = "", member] = name.split(".");
  const value = constantsOf(f, [root])?.[0] as Record<string, Function>;
  return member === undefined ? value : (...args: unknown[]) => (value[member] as Function)(...args);
}

/** Whether every row of a batch is a vector of numbers that is not made yet. */
function hasVectors(batch: BatchView): boolean {
  return batch.vectors() !== undefined;
}

/** Gives the rows' vectors by index (`key`: of an element of the rows), put into what `scratch` has for them. */
function vectors(batch: BatchView, key: Element | undefined, scratch: VectorScratch): VectorReader {
  // Who may change a vector gets the one that its row is made of.
  const flat = scratch.isOnlyRead ? batch.vectors(key) : undefined;
  if (flat !== undefined) return vectorReader(flat, scratch);
  return new ValueReader(batch.column(key));
}

/** Of values that are there. */
class ValueReader implements VectorReader {
  readonly #values: ArrayLike<unknown>;

  constructor(values: ArrayLike<unknown>) {
    this.#values = values;
  }

  at(index: number): unknown {
    return this.#values[index];
  }
}

const [nextHasVectors, nextVectors] = [apart(hasVectors), apart(vectors)];

function areMet(needs: Needs): boolean {
  return hasOwnMethods() && needs.every(([f, list]) => needsMet(f, list));
}

/** Of typed arrays the text might reach the memory. */
function mustBePlain(needs: Needs): boolean {
  return needs.some(([, list]) => list.some(([kind]) => kind === "plain"));
}
