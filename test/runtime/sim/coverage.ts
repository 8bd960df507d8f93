/** Which transitions of the core's state machines happened in runs with which kinds of faults. */

import { allTransitions, type TransitionProbe } from "@volley/driver/internal/core/transitions.js";
import { FAULT_KINDS, type FaultKind } from "./faults.js";

export class Coverage {
  readonly #covered = new Map<string, Set<FaultKind>>();

  /** Starts recording a run. Pass the result to `add` when the run is over. */
  start(): RunCoverage {
    return new RunCoverage();
  }

  add(run: RunCoverage, faults: ReadonlySet<FaultKind>): void {
    for (const transition of run.transitions()) {
      const met = this.#covered.get(transition);
      if (met === undefined) this.#covered.set(transition, new Set(faults));
      else for (const kind of faults) met.add(kind);
    }
  }

  get met(): ReadonlySet<string> {
    return new Set(
      [...this.#covered].flatMap(([transition, kinds]) => [...kinds].map((kind) => pair(transition, kind))),
    );
  }
}

/** Returns the (transition, fault) pairs that are not in the given set. */
export function uncoveredPairs(met: ReadonlySet<string>): string[] {
  return allTransitions().flatMap((transition) =>
    FAULT_KINDS.map((kind) => pair(transition, kind)).filter((one) => !met.has(one)),
  );
}

function pair(transition: string, kind: FaultKind): string {
  return `${transition} under ${kind}`;
}

/** The transitions of one run. */
export class RunCoverage {
  /** Keyed by machine, source state and target state. The maps are nested because this is updated at every step. */
  readonly #seen = new Map<string, Map<string, Set<string>>>();

  readonly probe: TransitionProbe = (machine, from, to) => {
    let machines = this.#seen.get(machine);
    if (machines === undefined) {
      machines = new Map();
      this.#seen.set(machine, machines);
    }
    const targets = machines.get(from);
    if (targets === undefined) machines.set(from, new Set([to]));
    else targets.add(to);
  };

  *transitions(): Generator<string> {
    for (const [machine, states] of this.#seen) {
      for (const [from, targets] of states) for (const to of targets) yield `${machine}: ${from} -> ${to}`;
    }
  }
}
