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
import { Broadcast } from "../../lineage/broadcast.js";
import { watchedSetupData } from "../slot/slot-setups.js";
import type { CodeHost } from "../stage-runner.js";
import { CheckBudget } from "./check-budget.js";
import { isCarriedField, isData, isStoredArgument } from "./first-values.js";
import type { BroadcastCopy } from "./task-handles.js";

/** Each check reads the watched values again, so a task that opens a connection for each row pays only for its first ones. */
const CONNECTIONS_MAX = 32;

/** The functions of one value whose variables are read. A generator has one function, or a few that share its state. */
const CLOSURES_MAX = 2;

type Purpose = WatchedVariable["purpose"] | "package" | "names";

const ADVICE: Readonly<Record<Purpose, string>> = {
  first:
    "Each task keeps its own first value. Compute the value before the job, for example with first(). To skip or to number rows, use zipWithIndex",
  total: "For a count or a list, use longAccumulator or collectionAccumulator",
  generator:
    "A generator repeats its numbers in every partition: create one in mapPartitionsWithIndex, with a seed per partition",
  package:
    "The change is in a package that was copied with the function. Configure the package in vc.setup(() => ...), so that tasks import it instead. If it draws random numbers, use a seed per partition in mapPartitionsWithIndex",
  names:
    "Names that it makes unique can repeat between tasks. Call coalesce(1) first, or create it inside the function",
  table:
    "To keep a table of remembered results between tasks, create it with vc.resource. To count, use an accumulator",
};

/** A broadcast belongs to the slot, so one snapshot serves all of its tasks. */
const broadcastToSnapshot = new WeakMap<BroadcastCopy, StateSnapshot>();

interface Watch {
  readonly variable: WatchedVariable;
  readonly snapshot: StateSnapshot;
  /** `created` is the value that the task has given to a lazy variable. */
  readonly subject: "captured" | "broadcast" | "created";
  /** Reads variables that no object holds into the stand-ins that the snapshot has for them. */
  readonly refresh?: () => void;
  readonly onChange?: () => void;
}

/** Watches the variables of one task. */
export class StateWatch {
  readonly #now: () => number;
  readonly #host: Pick<CodeHost, "closureOf">;
  readonly #watches: Watch[] = [];
  readonly #seen = new Set<object>();
  readonly #broadcastIdToVariable = new Map<number, WatchedVariable>();
  /** The places of all variables, which tell the code of this task from other code. */
  #places = "";
  #connectionCount = 0;
  #linksRows = false;
  #hasCreatedFromCall = false;

  constructor(now: () => number, host: Pick<CodeHost, "closureOf">) {
    this.#host = host;
    this.#now = now;
  }

  /** Call it before any user code has run on the value. */
  readonly onVariable: OnVariable = (variable, valueOf) => {
    this.#places += variable.place;
    this.#linksRows ||= variable.linksRows === true;
    const budget = this.#budgetOf({ variable, subject: "captured" });
    if (budget.allowsCheck) budget.spend(() => this.#watchVariable(variable, valueOf));
  };

  #watchVariable(...[variable, valueOf]: Parameters<OnVariable>): void {
    const value = variable.node === undefined ? undefined : valueOf(variable.node);
    const packageValues = variable.packageNodes.map(valueOf);
    if (variable.globalKey !== undefined) {
      this.#watchGlobal(variable, variable.globalKey);
    } else if (variable.isLazy === true) {
      this.#watchLazy(variable, value, packageValues);
    } else {
      this.#add({ variable, snapshot: new StateSnapshot(value, packageValues, this.#seen), subject: "captured" });
    }
  }

  /** Call it when the task first reads a broadcast. */
  readonly onBroadcast = (id: number, copy: BroadcastCopy): void => {
    const variable = this.#broadcastIdToVariable.get(id);
    if (variable === undefined) return;
    const { value, variables, packageVariables } = copy;
    const snapshot =
      broadcastToSnapshot.get(copy) ?? new StateSnapshot([value, ...variables], packageVariables, new Set());
    broadcastToSnapshot.set(copy, snapshot);
    const watch: Watch = { variable, snapshot, subject: "broadcast", onChange: () => broadcastToSnapshot.delete(copy) };
    if (this.#budgetOf(watch).allowsCheck) this.#add(watch);
  };

  /** Call it when a socket has connected. A broadcast or a created value may belong to the slot, and have connections. */
  readonly checkConnection = (socket: object): VolleyError | undefined => {
    this.#connectionCount++;
    if (this.#connectionCount > CONNECTIONS_MAX) return undefined;
    const holder = this.#watches.find(
      ({ snapshot, subject }) => subject === "captured" && snapshot.packagesHold(socket),
    );
    if (holder === undefined) return undefined;
    this.#budgetOf(holder).renew();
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
    if (!(value instanceof Cell) || content) {
      const snapshot = new StateSnapshot(undefined, [content, ...packageValues], this.#seen);
      this.#add({ variable, snapshot, subject: "captured" });
      return;
    }
    Object.defineProperty(value, "v", {
      get: () => content,
      set: (created: unknown) => {
        if (Object.is(created, content)) return;
        Object.defineProperty(value, "v", { value: created, writable: true });
        this.#hasCreatedFromCall ||= variable.isFromCall === true;
        if (variable.isFromCall !== true || !isData(created)) return this.#watchCreated(variable, created);
        this.#linksRows = true;
        warnOnce("CAPTURE_MODIFIED", warningOf({ variable, subject: "captured" }, "first"));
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
    const snapshot = new StateSnapshot(undefined, [created, ...scopes], this.#seen);
    this.#add({ variable, snapshot, subject: "created", refresh });
  }

  #add(watch: Watch): void {
    for (const object of watch.snapshot.shared) {
      if (object instanceof Broadcast) this.#broadcastIdToVariable.set(object.id, watch.variable);
    }
    this.#watches.push(watch);
  }

  /** Whether the task has changed its own copy of a variable so far, or has code that will. A doubt counts as a change. */
  hasChanges(): boolean {
    return (
      this.#linksRows ||
      this.#watches.some((watch) => {
        watch.refresh?.();
        return changeOf(watch) !== undefined || (watch.subject === "captured" && watch.snapshot.hasNewEntries());
      })
    );
  }

  /** Whether a field or a variable that was set on first use may depend on a row. A warning needs more evidence. */
  mayKeepFirstRow(): boolean {
    const mayBeFromRow = (holder: object, value: unknown) =>
      typeof holder !== "function" && (isData(value) || isStoredArgument(holder, value));
    return (
      this.#hasCreatedFromCall ||
      this.#watches.some(({ snapshot, subject }) => subject === "captured" && snapshot.hasFilledField(mayBeFromRow))
    );
  }

  /** Call it while the task is still the running one. */
  warnOfChanges(): void {
    for (const watch of this.#watches) {
      const budget = this.#budgetOf(watch);
      const changed = budget.spend(() => {
        watch.refresh?.();
        return changeOf(watch);
      });
      if (changed === undefined) continue;
      budget.renew();
      watch.onChange?.();
      const { purpose } = watch.variable;
      const code = watch.subject === "broadcast" ? "SHARED_DATA_MODIFIED" : "CAPTURE_MODIFIED";
      warnOnce(code, warningOf(watch, changed !== "program" && purpose !== "generator" ? changed : purpose));
    }
    for (const data of watchedSetupData) {
      const budget = CheckBudget.of(data.site + this.#places, this.#now);
      if (!budget.allowsCheck || !budget.spend(() => data.hasChanged())) continue;
      budget.renew();
      warnOnce(
        "SHARED_DATA_MODIFIED",
        `a task modifies data in the result of ${data.site}, which other rows and the later tasks of the same slot share, so results depend on where tasks run. Copy the data before you change it. Keep state that is meant to change in vc.resource, and a count in an accumulator`,
      );
    }
  }

  #budgetOf({ variable, subject }: Pick<Watch, "variable" | "subject">): CheckBudget {
    return CheckBudget.of(`${subject === "broadcast"} ${variable.label} ${variable.place}`, this.#now);
  }
}

function changeOf({ snapshot, variable }: Watch): ReturnType<StateSnapshot["findChange"]> | "first" {
  const change = snapshot.findChange(variable.isWritten);
  if (change !== undefined) return change;
  const isFromRow = (holder: object, value: unknown) => {
    if (isCarriedField(holder, value)) return true;
    // A static field that is made from an argument is usually a singleton.
    return typeof holder !== "function" && isData(value) && (variable.isWritten || isStoredArgument(holder, value));
  };
  return snapshot.hasFilledField(isFromRow) ? "first" : undefined;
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
