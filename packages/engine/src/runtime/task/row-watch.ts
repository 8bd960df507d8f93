/** Fails a `foreach` that modifies a row of `parallelize`, because the driver's array does not change, or that does nothing but modify its rows. */

import { isClient } from "../../closure/clients.js";
import { StateSnapshot } from "../../closure/state-snapshot.js";
import { originOf } from "../../closure/value-origins.js";
import { warnOnce } from "../../lib/task-warnings.js";
import { nanosecondsOf } from "../../lib/values/exact-dates.js";
import { isPlainObject, isReference } from "../../lib/values/plain-object.js";
import { areSeparateData } from "../../lib/values/separate-elements.js";
import { failTask } from "./fail-task.js";
import { lostEdit, modifiedRow } from "./state-messages.js";
import { TaskContext } from "./task-context.js";

/** Whether a value is the driver's own object. For an array that Volley has made, it says so of each member, or of all. */
export type DriverParts = boolean | readonly DriverParts[] | { readonly each: DriverParts };

export interface DriverRows {
  readonly parts: DriverParts;
  /** That of the action, as `file:line`. */
  readonly place: string;
  /** Set if the rows are watched wherever they come from, because the edit is all that the function does. */
  readonly isAnyRow?: boolean;
  /** The analysis takes a method such as `push` for the built-in one, but that of a class may do anything. */
  readonly callsMethods?: boolean;
}

/** Plain data beyond these limits, which may have a cycle or be sparse, gets a general snapshot. */
const DEPTH_MAX = 8;
const VALUES_MAX = 10_000;
/** The function of a partition may edit a row long after it has read it. Beyond this many, as after a join, earlier ones are dropped. */
const HELD_ROWS_MAX = 1_000_000;

type RowFunction = (row: unknown, ...others: never[]) => unknown;

/** Returns a function that calls `f`, and compares each row before and after the call. */
export function watchRows<F extends RowFunction>(f: F, { parts, place, isAnyRow, callsMethods }: DriverRows): F {
  const message = isAnyRow ? lostEdit(place) : modifiedRow(place);
  const check = (snapshot: RowSnapshot) => snapshot.hasChanged() && failTask("CAPTURE_MODIFIED", message);
  const watched: RowFunction = (row, ...others) => {
    if (!isReference(row) || (callsMethods && !areSeparateData([row]))) return f(row, ...others);
    const snapshot = new RowSnapshot(row, parts);
    const result = f(row, ...others);
    // `onError` may let the job go on with a row that was modified before its call failed.
    if (result instanceof Promise) return result.finally(() => check(snapshot));
    check(snapshot);
    return result;
  };
  return watched as F;
}

/** Returns a function to call with each row of a partition. The rows are compared when the task ends. */
export function watchPartition({ parts, place }: DriverRows): (row: unknown) => void {
  const held: RowSnapshot[] = [];
  const check = () => {
    if (held.splice(0).some((snapshot) => snapshot.hasChanged())) warnOnce("CAPTURE_MODIFIED", modifiedRow(place));
  };
  TaskContext.get()?.addTaskCompletionListener(check);
  return (row) => {
    if (held.length >= HELD_ROWS_MAX) check();
    if (isReference(row)) held.push(new RowSnapshot(row, parts));
  };
}

/** Every row gets one, so plain data is only listed. */
class RowSnapshot {
  /** Each object is followed by the number of its values, and by those. */
  readonly #values: unknown[] = [];
  /** One snapshot has all other objects, so that it reads those only once that several of them refer to. */
  #otherObjects: object[] | undefined;
  readonly #others: StateSnapshot | undefined;

  constructor(row: object, parts: DriverParts) {
    this.#addParts(row, parts);
    this.#others = this.#otherObjects && new StateSnapshot(this.#otherObjects, [], new Set());
  }

  hasChanged(): boolean {
    const values = this.#values;
    for (let at = 0; at < values.length;) {
      const members = membersOf(values[at++] as object);
      if (members.length !== values[at++]) return true;
      for (const member of members) {
        if (!Object.is(member, values[at++])) return true;
      }
    }
    return this.#others?.findChange(false, mayFill) === "program";
  }

  #addParts(value: unknown, parts: DriverParts): void {
    if (parts === true && isReference(value)) this.#add(value, 0);
    if (typeof parts === "boolean" || !Array.isArray(value)) return;
    for (const [index, member] of value.entries())
      this.#addParts(member, "each" in parts ? parts.each : (parts[index] ?? false));
  }

  #add(object: object, depth: number): void {
    const isPlain = Array.isArray(object)
      ? object.length <= VALUES_MAX
      : isPlainObject(object) || object instanceof Date;
    if (!isPlain || depth > DEPTH_MAX || (depth > 0 && this.#values.length > VALUES_MAX)) {
      this.#otherObjects ??= [];
      this.#otherObjects.push(object);
      return;
    }
    const members = membersOf(object);
    this.#values.push(object, members.length);
    for (const member of members) this.#values.push(member);
    for (const member of members) {
      if (isReference(member)) this.#add(member, depth + 1);
    }
  }
}

function membersOf(object: object): readonly unknown[] {
  if (Array.isArray(object)) return object;
  return object instanceof Date ? [object.getTime(), nanosecondsOf(object)] : Object.values(object);
}

function mayFill(value: unknown): boolean {
  return isClient(value, (code) => originOf(code) === "program");
}
