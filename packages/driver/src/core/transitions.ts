/**
 * Transition tables for the core's state machines, and a history of recent transitions. Every state change goes through
 * `move`. A transition that is not in a table is a bug, and throws an error with the object's history.
 */

import { HISTORY_SIZE } from "./limits.js";

/** The allowed target states for each state. */
const TABLES = {
  /** A job is active from submission until it finishes or fails. */
  job: { new: ["active"], active: ["finished", "failed"], finished: [], failed: [] },
  /**
   * A stage is `dormant` when its output is not needed, `waiting` when parent outputs are missing, `running` when tasks
   * can start, and `done` when its output is complete. `done` is not terminal, because outputs can be lost. `gone` is
   * terminal: no job refers to the stage.
   */
  stage: {
    dormant: ["waiting", "running", "done", "gone"],
    waiting: ["running", "done", "dormant"],
    running: ["waiting", "done", "dormant"],
    done: ["waiting", "running", "dormant", "gone"],
    gone: [],
  },
  /** A task attempt. In `killing`, a kill was requested and the attempt's result is ignored. */
  attempt: {
    new: ["launched"],
    launched: ["succeeded", "failed", "lost", "killing"],
    killing: ["killed", "ignored", "lost"],
    succeeded: [],
    failed: [],
    killed: [],
    ignored: [],
    lost: [],
  },
  executor: {
    new: ["alive"],
    alive: ["excluded", "decommissioning", "lost"],
    excluded: ["alive", "decommissioning", "lost"],
    decommissioning: ["lost"],
    lost: [],
  },
} as const satisfies Record<string, Record<string, readonly string[]>>;

export type Machine = keyof typeof TABLES;
export type StateOf<M extends Machine> = keyof (typeof TABLES)[M] & string;

export type JobState = StateOf<"job">;
export type StageState = StateOf<"stage">;
export type AttemptState = StateOf<"attempt">;
export type ExecutorState = StateOf<"executor">;

/** Called on every transition. The simulator uses it to count them. */
export type TransitionProbe = (machine: Machine, from: string, to: string) => void;

/** All transitions of the tables as `machine: from -> to`. */
export function allTransitions(): string[] {
  const all: string[] = [];
  for (const [machine, table] of Object.entries(TABLES)) {
    for (const [from, targets] of Object.entries(table)) {
      for (const to of targets) all.push(`${machine}: ${from} -> ${to}`);
    }
  }
  return all;
}

interface Entry {
  step: number;
  machine: Machine;
  id: number | string;
  from: string;
  to: string;
}

/**
 * Validates transitions and records the most recent ones in a single ring buffer, so memory use does not grow with the
 * number of tasks.
 */
export class Transitions {
  readonly #ring: Entry[] = [];
  #next = 0;
  readonly #probe: TransitionProbe | undefined;

  constructor(probe?: TransitionProbe) {
    this.#probe = probe;
  }

  /** Returns `to`. Throws an error with the object's history if the table does not allow the transition. */
  move<M extends Machine, T extends StateOf<M>>(
    machine: M,
    id: number | string,
    from: StateOf<M>,
    to: T,
    step: number,
  ): T {
    const targets = (TABLES[machine] as Record<string, readonly string[]>)[from];
    if (targets === undefined || !targets.includes(to)) {
      throw new Error(
        `assertion failed: ${machine} ${id} cannot go from ${from} to ${to} (step ${step})\n${this.history(machine, id)}`,
      );
    }
    const entry = this.#ring[this.#next];
    if (entry === undefined) this.#ring.push({ step, machine, id, from, to });
    else {
      entry.step = step;
      entry.machine = machine;
      entry.id = id;
      entry.from = from;
      entry.to = to;
    }
    this.#next = (this.#next + 1) % HISTORY_SIZE;
    this.#probe?.(machine, from, to);
    return to;
  }

  /** Returns the recorded transitions of one object, oldest first, one per line. */
  history(machine: Machine, id: number | string): string {
    const lines: string[] = [];
    for (let offset = 0; offset < this.#ring.length; offset++) {
      const entry = this.#ring[(this.#next + offset) % this.#ring.length]!;
      if (entry.machine === machine && entry.id === id)
        lines.push(`  step ${entry.step}: ${entry.from} -> ${entry.to}`);
    }
    return lines.length === 0 ? "  no transitions recorded" : lines.join("\n");
  }
}
