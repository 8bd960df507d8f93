/**
 * Warns of the captured state that a task changes. The change is lost with the task's copy, so a counter stays at zero on
 * the driver, and a seeded generator repeats its numbers in every partition. docs/guide/closures.md has the rules.
 */

import { isClient } from "../../closure/clients.js";
import { Cell, type OnVariable } from "../../closure/deserialize.js";
import type { WatchedVariable } from "../../closure/envelope-format.js";
import { type StateChange, StateSnapshot } from "../../closure/state-snapshot.js";
import { VolleyError } from "../../lib/errors.js";
import { warnOnce } from "../../lib/task-warnings.js";
import { Broadcast } from "../../lineage/broadcast.js";
import { watchedSetupData } from "../slot/slot-setups.js";
import { warnOfModifiedCopy } from "./capture-modified.js";
import { CheckBudget } from "./check-budget.js";
import type { BroadcastCopy } from "./task-handles.js";

/** Each check reads the watched values again, so a task that opens a connection for each row pays only for its first ones. */
const CONNECTIONS_MAX = 32;

/** A running task looks for changes this often, unless that would take more than this share of its time. */
const LOOK_INTERVAL_MS = 1_000;
const LOOK_TIME_SHARE = 0.01;

/** A broadcast belongs to the slot, so one snapshot serves all of its tasks. */
const broadcastToSnapshot = new WeakMap<BroadcastCopy, StateSnapshot>();

interface Watch {
  readonly variable: WatchedVariable;
  readonly snapshot: StateSnapshot;
  readonly subject: "captured" | "broadcast";
  /** Whether an unset variable or field may get this value. */
  readonly mayFill: (value: unknown) => boolean;
  /** Reads variables that no object holds into the stand-ins that the snapshot has for them. */
  readonly refresh?: () => void;
  readonly onChange?: () => void;
}

/** Watches the variables of one task. */
export class StateWatch {
  readonly #now: () => number;
  readonly #isOnlyPartition: boolean;
  readonly #watches: Watch[] = [];
  readonly #seen = new Set<object>();
  readonly #broadcastIdToVariable = new Map<number, WatchedVariable>();
  /** The places of all variables, which tell the code of this task from other code. */
  #places = "";
  #connectionCount = 0;
  /** For each variable that the program both writes and reads, whether one row may depend on another through it. */
  readonly #rowLinks: (() => boolean)[] = [];
  #nextLookMs: number;

  constructor(now: () => number, isOnlyPartition: boolean) {
    this.#now = now;
    this.#isOnlyPartition = isOnlyPartition;
    this.#nextLookMs = now() + LOOK_INTERVAL_MS;
  }

  /** Call it before any user code has run on the value. */
  readonly onVariable: OnVariable = (variable, valueOf, { isOfProgram }) => {
    this.#places += variable.place;
    const value = variable.node === undefined ? undefined : valueOf(variable.node);
    const mayFill = (created: unknown) => isClient(created, isOfProgram);
    if (variable.linksRows === true) this.#rowLinks.push(() => !(value instanceof Cell && mayFill(value.v)));
    const watch = { variable, subject: "captured", mayFill } as const;
    const budget = this.#budgetOf(watch);
    if (!budget.allowsCheck) return;
    budget.spend(() => {
      if (variable.globalKey !== undefined) return this.#watchGlobal(watch, variable.globalKey);
      this.#add({ ...watch, snapshot: new StateSnapshot(value, variable.packageNodes.map(valueOf), this.#seen) });
    });
  };

  /** Call it when the task first reads a broadcast. */
  readonly onBroadcast = (id: number, copy: BroadcastCopy): void => {
    const variable = this.#broadcastIdToVariable.get(id);
    if (variable === undefined) return;
    const { value, variables, packageVariables } = copy;
    const snapshot =
      broadcastToSnapshot.get(copy) ?? new StateSnapshot([value, ...variables], packageVariables, new Set());
    broadcastToSnapshot.set(copy, snapshot);
    const onChange = () => broadcastToSnapshot.delete(copy);
    // What a broadcast computes on first use stays in the slot, for all of its tasks.
    const watch: Watch = { variable, snapshot, subject: "broadcast", mayFill: () => true, onChange };
    if (this.#budgetOf(watch).allowsCheck) this.#add(watch);
  };

  /** Call it when a socket has connected. A broadcast belongs to the slot, and may have connections. */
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

  #watchGlobal(watch: Omit<Watch, "snapshot">, key: string): void {
    const cell = new Cell();
    const refresh = () => {
      cell.v = Object.getOwnPropertyDescriptor(globalThis, key)?.value;
    };
    refresh();
    this.#add({ ...watch, snapshot: new StateSnapshot(cell, [], this.#seen), refresh });
  }

  #add(watch: Watch): void {
    for (const object of watch.snapshot.shared) {
      if (object instanceof Broadcast) this.#broadcastIdToVariable.set(object.id, watch.variable);
    }
    this.#watches.push(watch);
  }

  /** Whether the task has changed its own copy of a variable so far, or has code that will. A doubt counts as a change. */
  hasChanges(): boolean {
    if (this.#rowLinks.some((linksRows) => linksRows())) return true;
    return this.#watches.some((watch) => {
      const change = changeOf(watch);
      if (change === "program" || change === "package") return true;
      // Where there are several partitions, they have split the tables of a package already.
      return this.#isOnlyPartition && watch.subject === "captured" && watch.snapshot.hasNewEntries();
    });
  }

  /** Call it often, between rows, so that a slow task warns long before it ends. */
  readonly onTick = (): void => {
    const startMs = this.#now();
    if (startMs < this.#nextLookMs) return;
    for (const watch of this.#watches) {
      // The numbers in a package's object, such as a count of pending calls, may return to their first values.
      if (watch.subject === "captured" && changeOf(watch, false) === "program") warnOfChange(watch, "program");
    }
    const endMs = this.#now();
    this.#nextLookMs = endMs + Math.max(LOOK_INTERVAL_MS, (endMs - startMs) / LOOK_TIME_SHARE);
  };

  /** Call it while the task is still the running one. */
  warnOfChanges(): void {
    for (const watch of this.#watches) {
      const budget = this.#budgetOf(watch);
      const change = budget.spend(() => changeOf(watch));
      if (change === undefined) continue;
      warnOfChange(watch, change);
      if (change === "filled") continue;
      budget.renew();
      watch.onChange?.();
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

function changeOf(watch: Watch, isWritten = watch.variable.isWritten): StateChange | undefined {
  watch.refresh?.();
  const change = watch.snapshot.findChange(isWritten, watch.mayFill);
  return change === "filled" && watch.subject === "broadcast" ? undefined : change;
}

/** The driver maps the place at the end of a message to the original source. */
function warnOfChange({ variable: { label, place }, subject }: Watch, change: StateChange): void {
  if (subject === "broadcast") {
    warnOnce(
      "SHARED_DATA_MODIFIED",
      `a task modifies the value of the broadcast ${label}, which only the later tasks of the same slot see, so results depend on where tasks run. Copy the value before you change it (${place})`,
    );
  } else if (change === "filled") {
    warnOnce(
      "COSTLY_CAPTURE",
      `a task creates a client in ${label}, and every other task creates its own. To create it once in each slot, use vc.setup (${place})`,
    );
  } else {
    warnOfModifiedCopy(label, place);
  }
}
