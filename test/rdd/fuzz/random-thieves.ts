/**
 * Steals rows at random, within one thread. It uses the executor's own `RowOffer`, and a clock that jumps, so that tasks
 * begin and cease to offer at random rows. A thief is a second run of the task, with its own copy of the functions.
 */

import { Prng } from "@volley/engine/lib/math/prng.js";
import type { StageRunner } from "@volley/engine/runtime/stage-runner.js";
import type { Chunk, OwnerStep, StealingHost } from "@volley/engine/runtime/stealing/stealing-host.js";
import { setRunningTask, TaskContext } from "@volley/engine/runtime/task/task-context.js";
import type { TaskIo } from "@volley/engine/runtime/task/task-io.js";
import { PROGRESS } from "@volley/engine/runtime/task/task-progress.js";
import { useGenerator } from "@volley/engine/runtime/task/task-random.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import { type Limits, RowOffer } from "@volley/executor/internal/core/row-offer.js";

const OWNER = 0;
const THIEVES = 3;

/** Damages the order in which the owner receives results, to show that the fuzzer notices. */
export type Fault = "lost" | "doubled" | "swapped";

export class RandomThieves {
  hasWarnedOfState = false;
  hasRepeatedRows = false;
  stolenRows = 0;
  readonly #random: Prng;
  readonly #fault: Fault | undefined;
  #nowMs = 0;
  #readings = 0;

  constructor(seed: number, fault?: Fault) {
    this.#random = new Prng(seed);
    this.#fault = fault;
  }

  /** Like rows that prove cheap, a lost block makes the next job compute its partition again. */
  readonly losesKeptRows = () => this.#random.nextInt(3) === 0;

  readonly run = async (runner: StageRunner, task: TaskSpec, newIo: () => TaskIo) => {
    const offers: { rows: RowOffer; held: Map<number, Chunk>; delayed: OwnerStep[] }[] = [];
    const ios: TaskIo[] = [];
    let isAsync = false;
    this.#readings = 0;
    const ioOf = (slotId: number): TaskIo => {
      const io: TaskIo = { ...newIo(), stealing: hostOf(slotId), now: () => this.#advance(io) };
      // Only the owner can wait for a promise here, so thieves give such rows back, and it computes them out of order.
      Object.defineProperty(io, "startCalls", {
        value: () => {
          isAsync = true;
        },
      });
      ios.push(io);
      return io;
    };
    const finishThief = (offerId: number, slotId: number) => {
      const { rows, held } = offers[offerId]!;
      if (isAsync) {
        held.delete(slotId);
        return rows.finish(slotId, NOTHING, this.#nowMs);
      }
      const context = TaskContext.get();
      const generator = useGenerator(undefined);
      runner.run(task, ioOf(slotId), { offerId, work: rows.offer.work });
      useGenerator(generator);
      setRunningTask(context, ios[0]);
    };
    const nextStep: StealingHost["next"] = (offerId, rowsMax, reading) => {
      const { rows, held } = offers[offerId]!;
      for (;;) {
        const slotId = 1 + this.#random.nextInt(THIEVES);
        const chunk = held.has(slotId) ? undefined : rows.claim(slotId, 1 + this.#random.nextInt(60), this.#limits());
        if (chunk !== undefined) held.set(slotId, chunk);
        else if (held.has(slotId)) finishThief(offerId, slotId);
        const step = this.#random.nextInt(2) === 0 ? rows.next(rowsMax, reading, this.#limits()) : undefined;
        if (step !== undefined) return step;
      }
    };
    const hostOf = (slotId: number): StealingHost => ({
      idleMs: () => 0,
      runQueueMs: () => 0,
      open: (offer) => offers.push({ rows: new RowOffer(offer, OWNER, 0), held: new Map(), delayed: [] }) - 1,
      add(offerId, batches) {
        for (const batch of batches) offers[offerId]?.rows.add(batch);
      },
      next: (offerId, ...rest) => this.#withFault(offers[offerId]!.delayed, () => nextStep(offerId, ...rest)),
      claim(offerId) {
        const chunk = offers[offerId]?.held.get(slotId);
        offers[offerId]?.held.delete(slotId);
        return chunk;
      },
      finish: (offerId, result) => {
        if (result.kind !== "consumed") this.stolenRows += result.rows;
        offers[offerId]?.rows.finish(slotId, result, this.#nowMs);
      },
      close: () => [],
    });
    try {
      return await runner.run(task, ioOf(OWNER));
    } finally {
      const codes = ios.flatMap(({ state }) => [...state.warnings.values()]);
      this.hasWarnedOfState ||= offers.length > 0 && codes.includes("CAPTURE_MODIFIED");
      this.hasRepeatedRows ||= codes.includes("RETRYING");
    }
  };

  #withFault(delayed: OwnerStep[], next: () => OwnerStep): OwnerStep {
    if (delayed.length > 0) return delayed.pop()!;
    const step = next();
    if (this.#fault === undefined || step.kind !== "result") return step;
    if (this.#fault !== "lost") delayed.push(step);
    if (this.#fault === "doubled") return step;
    const following = next();
    // A swap must not lose the result at the end of the rows.
    if (this.#fault === "swapped" && following.kind === "read") return delayed.pop()!;
    return following;
  }

  #limits(): Limits {
    return { nowMs: this.#nowMs, bytes: 2 ** this.#random.nextInt(20), thieves: THIEVES };
  }

  #advance({ progress: { cells } }: TaskIo): number {
    // Most partitions are short, so the first jump must come early.
    this.#readings++;
    if (this.#random.nextInt(this.#readings < 4 ? 2 : 40) === 0) this.#nowMs += 50 * 4 ** this.#random.nextInt(5);
    cells[PROGRESS.tick] = this.#random.nextDouble();
    cells[PROGRESS.freeSlots] = THIEVES;
    return this.#nowMs;
  }
}

const NOTHING = {
  kind: "computed",
  rows: 0,
  bytes: new Uint8Array(),
  calls: { rows: 0, hasSucceeded: false, failures: [] },
  workMs: 0,
  transferMs: 0,
} satisfies Parameters<StealingHost["finish"]>[1];
