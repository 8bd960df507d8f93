/** The frames of `join` and `crossJoin`. */

import { type Bound, call } from "../expression/node.js";
import { columnNode, findColumn, itemOf, qualifiersOf, sameName, spelledAs, withIds } from "../frame/columns.js";
import type { Frame, FrameColumn, Item, JoinFrame } from "../frame/node.js";
import { invalidArgument } from "./arguments.js";
import { type Names, withoutNames } from "./projections.js";

type Kind = JoinFrame["how"];

/** @throws INVALID_ARGUMENT */
export function joinKind(how: unknown): Kind {
  const name = String(how).toLowerCase().replaceAll("_", "");
  if (name === "inner" || name === "cross") return "inner";
  const [, side, filter] =
    /^(?:(left|right|full)(?:outer)?|(?:left)?(semi|anti))$/.exec(name === "outer" ? "full" : name) ?? [];
  if (side !== undefined || filter !== undefined) return (side ?? filter) as Kind;
  throw invalidArgument("join", "one of inner, left, right, full, semi, anti", how);
}

const onlyFilters = (how: Kind) => how === "semi" || how === "anti";

/** `conditions` read the sides "left" and "right". `first` are the columns that replace those in `replaced`. */
export function join(
  left: Frame,
  right: Frame,
  how: Kind,
  conditions: readonly Bound[],
  { first = [], replaced = [] }: { first?: readonly Item[]; replaced?: readonly Item[] } = {},
): Frame {
  const others = (frame: Frame, side: string) =>
    frame.columns
      .filter(
        ({ id }) => !replaced.some(({ value }) => value.kind === "column" && value.id === id && value.side === side),
      )
      .map((column) => itemOf(column, side));
  const items = [...first, ...others(left, "left"), ...(onlyFilters(how) ? [] : others(right, "right"))];
  return {
    kind: "join",
    left,
    right,
    how,
    conditions,
    values: items.map(({ value }) => value),
    columns: withIds(items),
  };
}

/** Each key appears once. As in Spark, a side's own key can still be read by its qualified name. */
export function joinOnKeys(left: Frame, right: Frame, how: Kind, names: readonly string[]): Frame {
  const conditions: Bound[] = [];
  const keys: Item[] = [];
  const replaced: Item[] = [];
  for (const name of names) {
    const [one, other] = [left, right].map(({ columns }) => findColumn(columns, name)) as [FrameColumn, FrameColumn];
    const values = [columnNode(one, "left"), columnNode(other, "right")];
    const sides = [itemOf(one, "left"), itemOf(other, "right")] as const;
    const kept = sides[how === "right" ? 1 : 0];
    conditions.push(call("=", ...values));
    replaced.push(...sides);
    const key = { ...kept, name: spelledAs(name, how === "right" ? other : one), isHidden: false };
    keys.push(how === "full" ? { ...key, value: call("coalesce", ...values), qualifier: undefined } : key);
    const hidden = sides.filter((side) => qualifiersOf(side).length > 0 && (how === "full" || side !== kept));
    if (!onlyFilters(how)) keys.push(...hidden.map((side) => ({ ...side, isHidden: true })));
  }
  return join(left, right, how, conditions, { first: keys, replaced });
}

/** Returns the names of the result of a join, from those of its sides. */
export function joinedNames(left: Names, right: Names, keys: readonly string[], how: Kind): Names {
  const hasKeys = (names: Names) => keys.every((key) => names?.some((name) => sameName(name, key)) ?? true);
  const others = withoutNames(onlyFilters(how) ? left : left && right && [...left, ...right], keys);
  return others && hasKeys(left) && hasKeys(right) ? [...keys, ...others] : undefined;
}
