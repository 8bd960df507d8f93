/** Fails a task that modifies an enum member that its rows share. The task's functions need not capture the member's class. */

import { StateSnapshot } from "../../closure/state-snapshot.js";
import { filledFields, isLazyField } from "../../lib/values/enum-members.js";
import { failAtSharedData } from "./state-watch.js";
import type { TaskIo } from "./task-io.js";

export class EnumWatch {
  readonly #memberToState = new Map<object, { snapshot: StateSnapshot; fields: string[] }>();
  readonly #seen = new Set<object>();

  readonly onMember = (member: object): void => {
    if (this.#memberToState.has(member)) return;
    const snapshot = new StateSnapshot(member, [], this.#seen);
    this.#memberToState.set(member, { snapshot, fields: filledFields(member) });
  };

  /** Call it while the task is still the running one. */
  checkAtEnd(io: TaskIo): void {
    for (const [member, { snapshot, fields }] of this.#memberToState) {
      const hasNewField = filledFields(member).some((key) => !fields.includes(key) && !isLazyField(member, key));
      // `hasNewField` judges the fields that were unset.
      const change = snapshot.findChange(false, () => true);
      if (!hasNewField && (change === undefined || change === "filled")) continue;
      failAtSharedData(
        io,
        `a task modifies a constant of the class ${member.constructor.name}, which all rows that refer to it share. Copy the constant before you change it, or start from a new instance`,
      );
    }
  }
}
