/**
 * Finds the host to blame when executors that the driver can reach cannot reach each other. One failed connection does
 * not show which end is at fault, but a host that fails with two others does.
 *
 * The ends of a connection are hosts, so that several executors on a faulty host do not outvote a healthy one. Between
 * executors on the same host, the ends are the executors.
 */

import type { Attempt } from "./attempt.js";
import type { CoreState } from "./core-state.js";
import type { Executor } from "./executors.js";
import type { Stage } from "./stage.js";

/** How long evidence counts once its stage has ended, as a multiple of `excludeMs`. */
const MEMORY_FACTOR = 10;
/** An exclusion doubles with each relapse, up to this multiple of `excludeMs`. */
const EXCLUSION_FACTOR_MAX = 16;

interface FailedConnection {
  readonly from: string;
  readonly to: string;
  readonly holder: Executor;
  readonly stage: Stage;
  readonly at: number;
  /** The step of the first failure, or of the latest one that counted as a repeat. */
  readonly step: number;
  /** How often it has failed again for a task that was launched after the previous failure. */
  readonly repeats: number;
}

export interface Verdict {
  /** Names the host or the executor in messages. */
  readonly name: string;
  readonly executors: readonly Executor[];
  readonly excludedUntil: number;
}

export class UnreachableHosts {
  readonly #state: CoreState;
  #failures: FailedConnection[] = [];
  readonly #blamed = new Map<string, { readonly factor: number; readonly until: number }>();

  constructor(state: CoreState) {
    this.#state = state;
  }

  /**
   * Records that an attempt could not reach a live `holder`. Returns undefined as long as the evidence is ambiguous,
   * which ends after a few failures between the same two ends.
   */
  record({ executor: reader, stage, launchedStep }: Attempt, holder: Executor): Verdict | undefined {
    const { now, executors } = this.#state;
    this.#forgetOld();
    const endOf = ({ host, executorId }: Executor) =>
      reader.host === holder.host ? `executor ${executorId}` : `host ${host}`;
    const from = endOf(reader);
    const to = endOf(holder);
    const previous = this.#failures.find((failure) => failure.from === from && failure.to === to);
    const isRepeat = previous !== undefined && launchedStep > previous.step;
    const repeats = (previous?.repeats ?? 0) + Number(isRepeat);
    const step = previous === undefined || isRepeat ? this.#state.step : previous.step;
    this.#failures = this.#failures.filter((other) => other !== previous);
    this.#failures.push({ from, to, holder, stage, at: now, step, repeats });

    let name =
      [to, from].find((end) => this.#countPeersOf(end) >= 2) ?? [to, from].find((end) => this.#blamed.has(end));
    // These failures are explained, and must not count against their other ends.
    this.#failures = this.#failures.filter((failure) => failure.from !== name && failure.to !== name);
    // If only one pair keeps failing, the job can finish without either end. Where other hosts have had the chance to
    // complain about the holder and have not, the reader is the likelier cause.
    const hasThirdEnd = executors.all.some((other) => other.state === "alive" && ![from, to].includes(endOf(other)));
    if (repeats >= (hasThirdEnd ? 2 : 1)) name ??= hasThirdEnd ? from : to;
    if (name === undefined) return undefined;
    const blamed = executors.all.filter((other) => endOf(other) === name);
    return { name, executors: blamed, excludedUntil: this.#blame(name) };
  }

  #countPeersOf(end: string): number {
    const involved = this.#failures.filter(({ from, to }) => from === end || to === end);
    return new Set(involved.map(({ from, to }) => (from === end ? to : from))).size;
  }

  /** Returns the end of the exclusion. */
  #blame(name: string): number {
    const { now, limits } = this.#state;
    const previous = this.#blamed.get(name);
    if (previous !== undefined && now < previous.until) return previous.until;
    const factor = previous === undefined ? 1 : Math.min(2 * previous.factor, EXCLUSION_FACTOR_MAX);
    const until = now + factor * limits.excludeMs;
    this.#blamed.set(name, { factor, until });
    return until;
  }

  #forgetOld(): void {
    const { now, limits } = this.#state;
    const oldest = now - MEMORY_FACTOR * limits.excludeMs;
    this.#failures = this.#failures.filter(
      ({ at, stage, holder }) => (at > oldest || stage.isActive) && holder.state !== "lost",
    );
    for (const [name, { until }] of this.#blamed) {
      if (until < oldest) this.#blamed.delete(name);
    }
  }
}
