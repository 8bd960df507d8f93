/**
 * Warns of the captured state that a task changes. The change is lost with the task's copy, so a counter stays at zero on
 * the driver, and a seeded generator repeats its numbers in every partition.
 */

import type { OnVariable } from "../../closure/deserialize.js";
import type { WatchedVariable } from "../../closure/envelope-format.js";
import { StateSnapshot } from "../../closure/state-snapshot.js";
import { VolleyError } from "../../lib/errors.js";
import { warnOnce } from "../../lib/task-warnings.js";
import { Broadcast } from "../../lineage/broadcast.js";

/** The values that a slot reads for one stage. Small captures are thus watched in many tasks, and large ones in the first. */
const STAGE_VALUES_MAX = 4_000;

/** Each check reads the watched values again, so a task that opens a connection for each row pays only for its first ones. */
const CONNECTIONS_MAX = 32;

const ADVICE: Readonly<Record<WatchedVariable["purpose"], string>> = {
  total: "For a count or a list, use longAccumulator or collectionAccumulator",
  generator:
    "A generator repeats its numbers in every partition: create one in mapPartitionsWithIndex, with a seed per partition",
  table:
    "To keep a table of remembered results between tasks, create it with vc.resource. To count, use an accumulator",
};

/** What is left of a stage's allowance, which its tasks in one slot share. */
export class WatchBudget {
  valuesLeft = STAGE_VALUES_MAX;
}

interface Watch {
  readonly variable: WatchedVariable;
  readonly snapshot: StateSnapshot;
  readonly isBroadcast: boolean;
}

/** Watches the variables of one task. */
export class StateWatch {
  readonly #budget: WatchBudget;
  readonly #watches: Watch[] = [];
  readonly #seen = new Set<object>();
  readonly #broadcastIdToVariable = new Map<number, WatchedVariable>();
  #connectionCount = 0;

  constructor(budget: WatchBudget) {
    this.#budget = budget;
  }

  /** Call it before any user code has run on the value. */
  readonly onVariable: OnVariable = (variable, valueOf) => {
    if (this.#budget.valuesLeft <= 0) return;
    const value = variable.node === undefined ? undefined : valueOf(variable.node);
    const snapshot = new StateSnapshot(value, variable.packageNodes.map(valueOf), this.#seen);
    this.#add({ variable, snapshot, isBroadcast: false });
    for (const object of snapshot.shared) {
      if (object instanceof Broadcast) this.#broadcastIdToVariable.set(object.id, variable);
    }
  };

  /** Call it when the task first reads a broadcast. */
  readonly onBroadcast = (id: number, value: unknown): void => {
    const variable = this.#broadcastIdToVariable.get(id);
    if (variable === undefined || this.#budget.valuesLeft <= 0) return;
    this.#add({ variable, snapshot: new StateSnapshot(value, [], this.#seen), isBroadcast: true });
  };

  /** Call it when a socket has connected. A slot keeps its copy of a broadcast, so that may have connections. */
  readonly checkConnection = (socket: object): VolleyError | undefined => {
    this.#connectionCount++;
    if (this.#connectionCount > CONNECTIONS_MAX) return undefined;
    const holder = this.#watches.find(({ snapshot, isBroadcast }) => !isBroadcast && snapshot.packagesHold(socket));
    if (holder === undefined) return undefined;
    return new VolleyError(
      "CLOSURE_CAPTURE",
      `a function captures ${holder.variable.label}, which opens connections and cannot be sent to an executor: each task would have a copy with connections of its own. Create it in vc.setup(() => ...), or in vc.resource if the driver must not create it.`,
    );
  };

  #add(watch: Watch): void {
    this.#watches.push(watch);
    this.#budget.valuesLeft -= watch.snapshot.cost;
  }

  /** Call it while the task is still the running one. */
  warnOfChanges(): void {
    for (const watch of this.#watches) {
      const changed = watch.snapshot.findChange(watch.variable.isWritten);
      if (changed !== undefined)
        warnOnce(warningOf(watch, changed === "package" ? "generator" : watch.variable.purpose));
    }
  }
}

/** The driver maps the place at the end to the original source. */
function warningOf({ variable: { label, place }, isBroadcast }: Watch, purpose: WatchedVariable["purpose"]): string {
  const problem = isBroadcast
    ? `the value of the broadcast ${label}, which only the later tasks of the same slot see, so results depend on where tasks run. Copy the value before you change it`
    : `${label}, which is a copy: every task starts from the driver's value, and the driver does not see the change. ${ADVICE[purpose]}`;
  return `a task modifies ${problem} (${place})`;
}
