/**
 * The kinds of faults and their rates for a seed. Each kind draws from its own random stream, so that one can be
 * dropped without changing the others.
 */

import type { AllocationLimits } from "@volley/driver/internal/core/limits.js";
import { mixSeed, Prng } from "@volley/engine/lib/math/prng.js";

export const FAULT_KINDS = [
  "loss",
  "duplication",
  "delay",
  "partition",
  "undelivered",
  "crash",
  "pause",
  "restart",
  "slow",
  "taskFailure",
  "poison",
  "misuse",
  "nondeterminism",
  "blockLoss",
  "deafTask",
  "cancel",
  "startFailure",
  "decommission",
  "memory",
  "clockJump",
  "brokenHost",
] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

/** The sizes and faults of one run. */
export interface SimOptions {
  readonly seed: number;
  readonly executors: number;
  /** The approximate total number of tasks over all jobs. */
  readonly tasks: number;
  /** Ticks of 100 ms in which faults happen. */
  readonly chaosTicks: number;
  /** Ticks after the healing within which all jobs must have ended. */
  readonly healTicks: number;
  /** Local masters replace executors; otherwise lost ones come back by themselves. */
  readonly isLocal: boolean;
  /** Enables dynamic allocation, which needs `isLocal`. */
  readonly allocation?: AllocationLimits | undefined;
  readonly isFair: boolean;
  /** Reports reach the core as one batch or event by event. */
  readonly isBatched: boolean;
  readonly faults: ReadonlySet<FaultKind>;
  /** 0 to 1 for each kind. */
  readonly rates: Readonly<Record<FaultKind, number>>;
  /** Validate after every n-th step. */
  readonly validateEvery: number;
}

export interface SimSize {
  readonly executors: number;
  readonly tasks: number;
  readonly validateEvery?: number;
}

export const SMALL: SimSize = { executors: 5, tasks: 40 };
/** Validation is linear in the size of the state, so at this size validating every step would dominate the run time. */
export const LARGE: SimSize = { executors: 20, tasks: 200, validateEvery: 16 };

/**
 * Each seed enables about half of the fault kinds, each at its own rate. `without` lists kinds to leave out, for
 * shrinking.
 */
export function drawOptions(seed: number, size: SimSize, without: ReadonlySet<FaultKind> = new Set()): SimOptions {
  const random = new Prng(mixSeed(seed, 1));
  const faults = new Set<FaultKind>();
  const rates = {} as Record<FaultKind, number>;
  for (const kind of FAULT_KINDS) {
    const chosen = random.nextDouble() < 0.45;
    rates[kind] = random.nextDouble() ** 2;
    if (chosen && !without.has(kind)) faults.add(kind);
  }
  // A tenth of the seeds have only broken hosts, so that the oracle can require their jobs to finish.
  if (seed % 10 === 9 && !without.has("brokenHost")) {
    faults.clear();
    faults.add("brokenHost");
    rates.brokenHost = 1;
  }
  return {
    seed,
    executors: 2 + random.nextInt(size.executors - 1),
    tasks: size.tasks,
    chaosTicks: 100 + random.nextInt(500),
    healTicks: 6_000,
    isLocal: random.nextDouble() < 0.5,
    isFair: random.nextDouble() < 0.3,
    isBatched: random.nextDouble() < 0.7,
    faults,
    rates,
    validateEvery: size.validateEvery ?? 1,
  };
}

/** One kind of fault in a run. */
interface FaultSource {
  readonly stream: Prng;
  /** 0 if this seed does not enable the kind, and for all kinds after healing. */
  rate: number;
  /** The number of machines to skip before the next fault; undefined until it is first drawn. */
  spared: number | undefined;
  /** Faults that happened. */
  count: number;
}

/** Draws faults. After `heal` none happens any more. */
export class Faults {
  readonly options: SimOptions;
  readonly #sources: Readonly<Record<FaultKind, FaultSource>>;
  #isHealed = false;

  constructor(options: SimOptions) {
    this.options = options;
    const sources = FAULT_KINDS.map((kind, index): [FaultKind, FaultSource] => {
      const rate = options.faults.has(kind) ? options.rates[kind] : 0;
      return [kind, { stream: new Prng(mixSeed(options.seed, 100 + index)), rate, spared: undefined, count: 0 }];
    });
    this.#sources = Object.fromEntries(sources) as Record<FaultKind, FaultSource>;
  }

  /** Faults that happened, by kind. */
  get counts(): Readonly<Record<FaultKind, number>> {
    return Object.fromEntries(FAULT_KINDS.map((kind) => [kind, this.#sources[kind].count])) as Record<
      FaultKind,
      number
    >;
  }

  get isHealed(): boolean {
    return this.#isHealed;
  }

  heal(): void {
    this.#isHealed = true;
    for (const kind of FAULT_KINDS) this.#sources[kind].rate = 0;
  }

  /** Returns whether a fault of this kind happens now. `most` is its probability at the highest rate. */
  occurs(kind: FaultKind, maxProbability: number): boolean {
    const source = this.#sources[kind];
    if (source.rate === 0) return false;
    const happens = source.stream.nextDouble() < maxProbability * source.rate;
    if (happens) source.count++;
    return happens;
  }

  /**
   * Returns which of `count` machines has a fault of this kind in this tick, or -1. `most` is the per-machine
   * probability at the highest rate and must be constant for a kind. The gap to the next fault is drawn in advance, so
   * a tick without a fault is almost free.
   */
  victim(kind: FaultKind, maxProbability: number, count: number): number {
    const source = this.#sources[kind];
    if (source.rate === 0) return -1;
    const spared = source.spared ?? drawSpared(source, maxProbability);
    if (spared >= count) {
      source.spared = spared - count;
      return -1;
    }
    source.count++;
    source.spared = drawSpared(source, maxProbability);
    return spared;
  }

  /** Returns an integer from `low` to `high`, drawn from this kind's random stream. */
  draw(kind: FaultKind, low: number, high: number): number {
    return low + this.#sources[kind].stream.nextInt(high - low + 1);
  }
}

function drawSpared({ stream, rate }: FaultSource, maxProbability: number): number {
  return Math.floor(Math.log1p(-stream.nextDouble()) / Math.log1p(-maxProbability * rate));
}
