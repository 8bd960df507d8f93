/**
 * Warns of the captured state that a task changes. The change is lost with the task's copy, so a counter stays at zero on
 * the driver, and a seeded generator repeats its numbers in every partition.
 */

import { Cell, type OnVariable } from "../../closure/deserialize.js";
import type { WatchedVariable } from "../../closure/envelope-format.js";
import { StateSnapshot } from "../../closure/state-snapshot.js";
import { originOf } from "../../closure/value-origins.js";
import { VolleyError } from "../../lib/errors.js";
import { warnOnce } from "../../lib/task-warnings.js";
import { isPlainObject } from "../../lib/values/plain-object.js";
import { Broadcast } from "../../lineage/broadcast.js";
import { watchedSetupData } from "../slot/slot-setups.js";
import type { CodeHost } from "../stage-runner.js";
import type { BroadcastCopy } from "./task-handles.js";

/** The values that a slot reads for one stage. Small captures are thus watched in many tasks, and large ones in the first. */
const STAGE_VALUES_MAX = 4_000;

/** Each check reads the watched values again, so a task that opens a connection for each row pays only for its first ones. */
const CONNECTIONS_MAX = 32;

/** Reading the variables of a closure takes about as long as reading this many values. */
const CLOSURE_COST = 500;
/** The functions of one value whose variables are read. A generator has one function, or a few that share its state. */
const CLOSURES_MAX = 2;

type Purpose = WatchedVariable["purpose"] | "first" | "package";

const ADVICE: Readonly<Record<Purpose, string>> = {
  first: "Each task keeps its own first value. Compute the value before the job, for example with first()",
  total: "For a count or a list, use longAccumulator or collectionAccumulator",
  generator:
    "A generator repeats its numbers in every partition: create one in mapPartitionsWithIndex, with a seed per partition",
  package:
    "The change is in a package that was copied with the function. Configure the package in vc.setup(() => ...), so that tasks import it instead. If it draws random numbers, use a seed per partition in mapPartitionsWithIndex",
  table:
    "To keep a table of remembered results between tasks, create it with vc.resource. To count, use an accumulator",
};

/** What is left of a stage's allowance, which its tasks in one slot share. */
export class WatchBudget {
  valuesLeft = STAGE_VALUES_MAX;
  /** The results of `vc.setup` have an allowance of their own, so that a large table does not hide a captured counter. */
  setupValuesLeft = STAGE_VALUES_MAX;
}

interface Watch {
  readonly variable: WatchedVariable;
  readonly snapshot: StateSnapshot;
  /** `created` is the value that the task has given to a lazy variable. */
  readonly subject: "captured" | "broadcast" | "created";
  /** Reads variables that no object holds into the stand-ins that the snapshot has for them. */
  readonly refresh?: () => void;
}

/** Watches the variables of one task. */
export class StateWatch {
  readonly #budget: WatchBudget;
  readonly #host: Pick<CodeHost, "closureOf">;
  readonly #watches: Watch[] = [];
  readonly #seen = new Set<object>();
  readonly #broadcastIdToVariable = new Map<number, WatchedVariable>();
  #connectionCount = 0;

  constructor(budget: WatchBudget, host: Pick<CodeHost, "closureOf">) {
    this.#host = host;
    this.#budget = budget;
  }

  /** Call it before any user code has run on the value. */
  readonly onVariable: OnVariable = (variable, valueOf) => {
    if (this.#budget.valuesLeft <= 0) return;
    const value = variable.node === undefined ? undefined : valueOf(variable.node);
    const packageValues = variable.packageNodes.map(valueOf);
    if (variable.globalKey !== undefined) {
      this.#watchGlobal(variable, variable.globalKey);
    } else if (variable.isLazy === true) {
      this.#watchLazy(variable, value, packageValues);
    } else {
      this.#add({ variable, snapshot: new StateSnapshot(value, packageValues, this.#seen), subject: "captured" });
    }
  };

  /** Call it when the task first reads a broadcast. */
  readonly onBroadcast = (id: number, { value, variables, packageVariables }: BroadcastCopy): void => {
    const variable = this.#broadcastIdToVariable.get(id);
    if (variable === undefined || this.#budget.valuesLeft <= 0) return;
    const snapshot = new StateSnapshot([value, ...variables], packageVariables, this.#seen);
    this.#add({ variable, snapshot, subject: "broadcast" });
  };

  /** Call it when a socket has connected. A broadcast or a created value may belong to the slot, and have connections. */
  readonly checkConnection = (socket: object): VolleyError | undefined => {
    this.#connectionCount++;
    if (this.#connectionCount > CONNECTIONS_MAX) return undefined;
    const holder = this.#watches.find(
      ({ snapshot, subject }) => subject === "captured" && snapshot.packagesHold(socket),
    );
    if (holder === undefined) return undefined;
    return new VolleyError(
      "CLOSURE_CAPTURE",
      `a function captures ${holder.variable.label}, which opens connections and cannot be sent to an executor: each task would have a copy with connections of its own. Create it in vc.setup(() => ...), or in vc.resource if the driver must not create it.`,
    );
  };

  #watchGlobal(variable: WatchedVariable, key: string): void {
    const cell = new Cell();
    const refresh = () => {
      cell.v = Object.getOwnPropertyDescriptor(globalThis, key)?.value;
    };
    refresh();
    this.#add({ variable, snapshot: new StateSnapshot(cell, [], this.#seen), subject: "captured", refresh });
  }

  /** Such values are mostly caches, so they are judged like the objects of packages. */
  #watchLazy(variable: WatchedVariable, value: unknown, packageValues: readonly unknown[]): void {
    const content = value instanceof Cell ? value.v : value;
    if (!(value instanceof Cell) || (content !== undefined && content !== null)) {
      const snapshot = new StateSnapshot(undefined, [content, ...packageValues], this.#seen);
      this.#add({ variable, snapshot, subject: "captured" });
      return;
    }
    Object.defineProperty(value, "v", {
      get: () => content,
      set: (created: unknown) => {
        Object.defineProperty(value, "v", { value: created, writable: true });
        if (variable.isFromCall === true && isData(created))
          warnOnce("CAPTURE_MODIFIED", warningOf({ variable, subject: "captured" }, "first"));
        else this.#watchCreated(variable, created);
      },
    });
  }

  #watchCreated(variable: WatchedVariable, created: unknown): void {
    // A table of numbers is often filled after it has been assigned.
    if (Array.isArray(created) || ArrayBuffer.isView(created)) return;
    const own = new StateSnapshot(undefined, [created], new Set(this.#seen));
    const closures = own.functions.filter((fn) => originOf(fn) === undefined).slice(0, CLOSURES_MAX);
    const scopes = closures.map((fn) => ({ ...this.#host.closureOf?.(fn) }));
    const refresh = () => {
      for (const [index, scope] of scopes.entries()) Object.assign(scope, this.#host.closureOf?.(closures[index]!));
    };
    this.#budget.valuesLeft -= closures.length * CLOSURE_COST;
    const snapshot = new StateSnapshot(undefined, [created, ...scopes], this.#seen);
    this.#add({ variable, snapshot, subject: "created", refresh });
  }

  #add(watch: Watch): void {
    for (const object of watch.snapshot.shared) {
      if (object instanceof Broadcast) this.#broadcastIdToVariable.set(object.id, watch.variable);
    }
    this.#watches.push(watch);
    this.#budget.valuesLeft -= watch.snapshot.cost;
  }

  /** Call it while the task is still the running one. */
  warnOfChanges(): void {
    for (const watch of this.#watches) {
      watch.refresh?.();
      const changed = watch.snapshot.findChange(watch.variable.isWritten);
      if (changed === undefined) continue;
      const { purpose } = watch.variable;
      const code = watch.subject === "broadcast" ? "SHARED_DATA_MODIFIED" : "CAPTURE_MODIFIED";
      warnOnce(code, warningOf(watch, changed === "package" && purpose !== "generator" ? "package" : purpose));
    }
    if (this.#budget.setupValuesLeft > 0) this.#warnOfChangedSetups();
  }

  #warnOfChangedSetups(): void {
    for (const data of watchedSetupData) {
      this.#budget.setupValuesLeft -= data.cost;
      const warning = data.findChange();
      if (warning === undefined) continue;
      watchedSetupData.delete(data);
      warnOnce("SHARED_DATA_MODIFIED", warning);
    }
  }
}

function isData(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return typeof value !== "function";
  return Array.isArray(value) || isPlainObject(value);
}

/** The driver maps the place at the end to the original source. */
function warningOf(
  { variable: { label, place }, subject }: Pick<Watch, "variable" | "subject">,
  purpose: Purpose,
): string {
  const problem =
    subject === "broadcast"
      ? `the value of the broadcast ${label}, which only the later tasks of the same slot see, so results depend on where tasks run. Copy the value before you change it`
      : `${label}, which is a copy: every task starts from the driver's value, and the driver does not see the change. ${ADVICE[purpose]}`;
  return `a task modifies ${problem} (${place})`;
}
