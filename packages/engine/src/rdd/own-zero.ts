import { FunctionInfo } from "../analysis/function-info.js";
import { writtenPaths } from "../analysis/written-paths.js";
import { withOwnMembers } from "../runtime/rows/with-own-members.js";

/** Returns a zero value whose copies share no enum member that the reducers visibly modify. */
export function ownZero<T>(zero: T, reducers: readonly Function[]): T {
  if (typeof zero !== "object") return zero;
  const infos = reducers.map((f) => FunctionInfo.of(Function.prototype.toString.call(f), new Map()));
  return withOwnMembers(zero, writtenPaths(infos));
}
