/** Rows share the members of enums. A reducer that adds to a constant such as `Color.BLACK` needs a copy instead. */

import type { KeyPath } from "../../analysis/written-paths.js";
import type { ClassRegistry } from "../../columnar/types.js";
import { RowCopier } from "../../columnar/values/row-copier.js";
import { NO_CLASSES } from "../../columnar/values/value-codec.js";
import { enumNameOf } from "../../lib/values/enum-members.js";

/** Returns the state itself, or a copy in which the enum members on the written paths are copies too. */
export function withOwnMembers<T>(state: T, paths: readonly KeyPath[], classes: ClassRegistry = NO_CLASSES): T {
  let members: Set<object> | undefined;
  for (const path of paths) {
    let part: unknown = state;
    for (let depth = 0; typeof part === "object" && part !== null; depth++) {
      if (enumNameOf(part, Object.getPrototypeOf(part)) !== undefined) {
        members ??= new Set();
        members.add(part);
      }
      const key = path[depth];
      part = key === undefined ? undefined : Object.getOwnPropertyDescriptor(part, key)?.value;
    }
  }
  return members === undefined ? state : (new RowCopier(classes, undefined, members).copy(state) as T);
}
