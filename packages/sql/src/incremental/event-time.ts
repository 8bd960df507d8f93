/** Follows the event time and the time windows of a stream through the nodes of its frame. */

import type { Analyzer } from "../analysis/analyzer.js";
import { footprintOf, hasTrait } from "../expression/footprint.js";
import type { Bound } from "../expression/node.js";
import { itemsOf, sameName } from "../frame/columns.js";
import { type Frame, ownFootprint, type TextFrame, type WatermarkFrame } from "../frame/node.js";
import { isSelect } from "../logical/syntax-tree.js";

/** What a column means to the state of a stream. */
export interface TimeRole {
  /** Whether it is the column of the watermark, or a window of that column. */
  readonly isEventTime: boolean;
  /** Set for a window: its duration and its slide, as text. */
  readonly window?: string | undefined;
}

/** By the ids of the columns. */
export type TimeRoles = ReadonlyMap<string, TimeRole>;

/** Returns the roles of a node's columns. As in Spark, a column keeps its role only as long as it is passed on unchanged. */
export async function rolesAfter(frame: Frame, before: TimeRoles, analyzer: Analyzer): Promise<TimeRoles> {
  if (frame.kind === "watermark") return new Map(before).set(frame.time, { isEventTime: true });
  if (frame.kind === "distinct") return before;
  let values: readonly (Bound | undefined)[] = "values" in frame ? frame.values : [];
  if (frame.kind === "text") values = await passedColumns(frame, analyzer);
  const roles = new Map<string, TimeRole>();
  for (const [index, { id }] of frame.columns.entries()) {
    const role = roleOf(values[index], before);
    if (role !== undefined) roles.set(id, role);
  }
  return roles;
}

function roleOf(value: Bound | undefined, roles: TimeRoles): TimeRole | undefined {
  if (value?.kind === "column") return value.side === "right" ? undefined : roles.get(value.id);
  if (value?.kind !== "call" || value.name !== "time_window") return undefined;
  const [time, ...lengths] = value.operands;
  const window = lengths.map((length) => (length.kind === "literal" ? `${Number(length.sql) / 1000} ms` : ""));
  return { isEventTime: roleOf(time, roles)?.isEventTime ?? false, window: window.join(" every ") };
}

/** Returns, for each column of `selectExpr`, the column of its input that it is, if any. */
async function passedColumns({ sql, inputs, columns }: TextFrame, analyzer: Analyzer): Promise<(Bound | undefined)[]> {
  const tree = await analyzer.parse(sql);
  const items = isSelect(tree) && tree.from_table.type === "BASE_TABLE" ? tree.select_list : [];
  const passed = inputs.flatMap(({ frame }) => itemsOf(frame));
  return columns.map(({ name }) => {
    const item = items.find(({ alias, column_names: path }) => sameName(alias || path?.at(-1), name));
    const isStarred = item === undefined && items.some((each) => each.class === "STAR");
    const source = isStarred ? name : item?.column_names?.join(".");
    return passed.find(({ value }) => value.kind === "column" && sameName(source, value.id))?.value;
  });
}

/**
 * Spark evaluates a filter before the watermark if it does not read the event time, so the rows that it removes do not move
 * the watermark. This returns the nodes of a stream in that order. Each still has its old input.
 */
export async function withLateWatermark(path: readonly Frame[], analyzer: Analyzer): Promise<Frame[]> {
  const position = path.findIndex(({ kind }) => kind === "watermark");
  let watermark = path[position] as WatermarkFrame | undefined;
  if (watermark === undefined) return [...path];
  const before = path.slice(0, position);
  const after = path.slice(position + 1);
  for (let next = after[0]; next?.kind === "select" || next?.kind === "text"; next = after[0]) {
    const { time, columns }: WatermarkFrame = watermark;
    const conditions = next.kind === "select" ? next.conditions : [];
    const mustFollow = (node: Bound) =>
      footprintOf(node).columns.has(time.toLowerCase()) || hasTrait(footprintOf(node), "random");
    const roles = await rolesAfter(next, new Map([[time, { isEventTime: true }]]), analyzer);
    const [newTime] = roles.keys();
    // The watermark can follow the whole node if it has the same event times, in exactly one column.
    if (
      newTime !== undefined &&
      roles.size === 1 &&
      !conditions.some(mustFollow) &&
      !hasTrait(ownFootprint(next), "generator")
    ) {
      before.push(next);
      after.shift();
      watermark = { ...watermark, time: newTime, columns: next.columns };
      continue;
    }
    if (next.kind === "select") {
      const values = itemsOf(watermark).map(({ value }) => value);
      before.push({ ...next, columns, values, conditions: conditions.filter((node) => !mustFollow(node)) });
      after[0] = { ...next, conditions: conditions.filter(mustFollow) };
    }
    break;
  }
  return [...before, watermark, ...after];
}
