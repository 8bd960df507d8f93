/**
 * Fails a task that changes captured state. The change is lost with the task's copy, so a counter stays at zero on the driver,
 * and a seeded generator repeats its numbers in every partition. When it looks depends only on the numbers of rows and of
 * values, and never on the clock. docs/guide/closures.md has the rules.
 */

import { isClient } from "../../closure/clients.js";
import { Cell, type OnVariable } from "../../closure/deserialize.js";
import type { WatchedVariable } from "../../closure/envelope-format.js";
import { type StateChange, StateSnapshot } from "../../closure/state-snapshot.js";
import { VolleyError } from "../../lib/errors.js";
import { warnOnce } from "../../lib/task-warnings.js";
import { Broadcast } from "../../lineage/broadcast.js";
import { watchedSetupData } from "../slot/slot-setups.js";
import { failTask, stopsAt } from "./fail-task.js";
import { createdClient, modifiedBroadcast, modifiedCopy, modifiedSetup } from "./state-messages.js";
import type { BroadcastCopy } from "./task-handles.js";
import type { TaskIo } from "./task-io.js";

/** Each check reads the watched values again, so a task that opens a connection for each row pays only for its first ones. */
const CONNECTIONS_MAX = 32;

/** Between rows, a variable is compared if it has at most this many values, or no more than the task has had rows. */
const SMALL_VALUES_MAX = 2_000;

/** A broadcast belongs to the slot, so one snapshot serves all of its tasks. */
const broadcastToSnapshot = new WeakMap<BroadcastCopy, StateSnapshot>();

interface Watch {
  readonly variable: WatchedVariable;
  readonly snapshot: StateSnapshot;
  readonly subject: "captured" | "broadcast" | "global";
  /** Whether an unset variable or field may get this value. */
  readonly mayFill: (value: unknown) => boolean;
  /** Reads variables that no object holds into the stand-ins that the snapshot has for them. */
  readonly refresh?: () => void;
  readonly onChange?: () => void;
}

/** Watches the variables of one task. */
export class StateWatch {
  /** Set if the task can reach a result of `vc.setup`. */
  usesSetups = false;
  readonly #io: TaskIo;
  readonly #isOnlyPartition: boolean;
  readonly #watches: Watch[] = [];
  #seen = new Set<object>();
  /** In a task that computes several partitions, the index of the current one's first watch. */
  #firstOfPartition: number | undefined;
  readonly #broadcastIdToVariable = new Map<number, WatchedVariable>();
  #connectionCount = 0;
  /** For each variable that the program both writes and reads, whether one row may depend on another through it. */
  readonly #rowLinks: (() => boolean)[] = [];

  constructor(io: TaskIo, isOnlyPartition: boolean) {
    this.#io = io;
    this.#isOnlyPartition = isOnlyPartition;
  }

  /** Call it before any user code has run on the value. */
  readonly onVariable: OnVariable = (variable, valueOf, { isOfProgram }) => {
    const value = variable.node === undefined ? undefined : valueOf(variable.node);
    const mayFill = (created: unknown) => isClient(created, isOfProgram);
    if (variable.linksRows === true) this.#rowLinks.push(() => !(value instanceof Cell && mayFill(value.v)));
    const watch = { variable, subject: "captured", mayFill } as const;
    if (variable.globalKey !== undefined) this.#watchGlobal(watch, variable.globalKey, value === globalThis);
    else this.#add({ ...watch, snapshot: new StateSnapshot(value, variable.packageNodes.map(valueOf), this.#seen) });
  };

  /** Call it when the task first reads a broadcast. */
  readonly onBroadcast = (id: number, copy: BroadcastCopy): void => {
    const variable = this.#broadcastIdToVariable.get(id);
    if (variable === undefined) return;
    this.usesSetups = true;
    const { value, variables, packageVariables } = copy;
    const snapshot =
      broadcastToSnapshot.get(copy) ?? new StateSnapshot([value, ...variables], packageVariables, new Set());
    broadcastToSnapshot.set(copy, snapshot);
    const onChange = () => broadcastToSnapshot.delete(copy);
    // What a broadcast computes on first use stays in the slot, for all of its tasks.
    this.#add({ variable, snapshot, subject: "broadcast", mayFill: () => true, onChange });
  };

  /** Call it when a socket has connected. A broadcast belongs to the slot, and may have connections. */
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

  /** A property that the driver has not sent belongs to the slot once it is set, as it is by `vc.setup` or with a client. */
  #watchGlobal(watch: Omit<Watch, "snapshot">, key: string, isFromDriver: boolean): void {
    if (!isFromDriver && key in globalThis) return;
    const cell = new Cell();
    const refresh = () => {
      cell.v = Object.getOwnPropertyDescriptor(globalThis, key)?.value;
    };
    refresh();
    const subject = isFromDriver ? "captured" : "global";
    this.#add({ ...watch, subject, snapshot: new StateSnapshot(cell, [], this.#seen), refresh });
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

  /** Call it between rows, while no function is running, so that a task stops before most of its side effects. */
  readonly checkEarly = (rows: number): void => {
    for (const watch of this.#watches) {
      if (watch.snapshot.valueCount > Math.max(SMALL_VALUES_MAX, rows) || !stopsAt(codeOf(watch))) continue;
      // The numbers in a package's object, such as a count of pending calls, may return to their first values.
      if (changeOf(watch, false) === "program") this.#report(watch);
    }
  };

  /** Call it while the task is still the running one. */
  checkAtEnd(): void {
    for (const watch of this.#watches) this.#check(watch);
    for (const data of this.usesSetups ? watchedSetupData : []) {
      if (data.hasChanged()) failAtSharedData(this.#io, modifiedSetup(data.site));
    }
  }

  /** Lets the slot's next task use the large tables that this one has left unchanged. Call it last. */
  releaseTables(): void {
    for (const { snapshot } of this.#watches) snapshot.releaseTables();
  }

  /** Call it before a partition gets its own copies. Those of the one before it are checked, and then dropped. */
  enterPartition(): void {
    this.#firstOfPartition ??= this.#watches.length;
    this.#seen = new Set();
    for (const watch of this.#watches.splice(this.#firstOfPartition)) {
      this.#check(watch);
      watch.snapshot.releaseTables();
    }
  }

  #check(watch: Watch): void {
    const change = changeOf(watch);
    if (change === "filled") warnOnce("COSTLY_CAPTURE", createdClient(watch.variable.label, watch.variable.place));
    else if (change !== undefined) this.#report(watch);
  }

  #report({ variable: { label, place }, subject, snapshot, onChange }: Watch): void {
    onChange?.();
    if (subject === "broadcast") return failAtSharedData(this.#io, modifiedBroadcast(label, place));
    if (subject === "global" && stopsAt("CAPTURE_MODIFIED")) this.#io.state.needsNewThread = true;
    failTask("CAPTURE_MODIFIED", modifiedCopy(label, place, snapshot.describeChange()));
  }
}

/** The slot is replaced, so that later actions neither read the changed data nor miss the same change. */
export function failAtSharedData(io: TaskIo, message: string): void {
  if (stopsAt("SHARED_DATA_MODIFIED")) io.state.needsNewThread = true;
  failTask("SHARED_DATA_MODIFIED", message);
}

function codeOf({ subject }: Watch): "SHARED_DATA_MODIFIED" | "CAPTURE_MODIFIED" {
  return subject === "broadcast" ? "SHARED_DATA_MODIFIED" : "CAPTURE_MODIFIED";
}

function changeOf(watch: Watch, isWritten = watch.variable.isWritten): StateChange | undefined {
  watch.refresh?.();
  const change = watch.snapshot.findChange(isWritten, watch.mayFill);
  return change === "filled" && watch.subject !== "captured" ? undefined : change;
}
