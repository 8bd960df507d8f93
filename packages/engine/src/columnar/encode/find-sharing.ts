/**
 * Detects rows that reference the same object twice. Columnar encoding would duplicate the object, so such a batch is
 * written as kind `any`, which preserves identity. Columns that cannot share an object are skipped, so a typical row of
 * numbers, strings and one object costs nothing to check.
 */
import { keysBesideElements } from "../../lib/values/own-properties.js";
import { isObject } from "../../lib/values/plain-object.js";
import type { ColumnType, StructType } from "../column-type.js";
import type { ColumnPlan } from "./column-plan.js";

/** A column whose values are objects. */
interface ObjectColumn {
  readonly plan: ColumnPlan;
  /** The lists that contain the column, from the outermost one. */
  readonly lists: readonly ColumnPlan[];
}

/** The objects of a row are compared in pairs up to this number, and beyond it put into a Set. */
const COMPARED_MAX = 24;

/** With `elementsApart`, sharing between a row's elements is ignored and only sharing within an element counts. */
export function hasSharing(root: ColumnPlan, elementsApart = false): boolean {
  if (root.children.length === 0) return false;
  if (elementsApart) return root.children.some((child) => hasSharing(child));
  const columns: ObjectColumn[] = [];
  for (const child of root.children) collectObjectColumns(child, root.type.kind === "list" ? [root] : [], columns);
  if (columns.some(({ plan }) => plan.type.kind === "any" && !areFlat(plan))) return anyRowShares(root, () => true);
  const suspects = columns.filter(
    (one) => one.lists.length > 0 || columns.some((other) => other !== one && mayShare(one.plan, other.plan)),
  );
  if (suspects.some(({ lists }) => lists.length > 0)) return anyRowShares(root, duplicateTest(suspects));
  return pairsShare(suspects.map(({ plan }) => plan));
}

function holdsObjects(plan: ColumnPlan): boolean {
  switch (plan.type.kind) {
    case "struct":
    case "list":
    case "vector":
    case "bytes":
    case "date":
    case "time":
      return true;
    case "any":
      return plan.hasObjects;
    default:
      return false;
  }
}

function collectObjectColumns(plan: ColumnPlan, lists: readonly ColumnPlan[], into: ObjectColumn[]): void {
  if (!holdsObjects(plan)) return;
  if (!plan.isNew) into.push({ plan, lists });
  const inner = plan.type.kind === "list" ? [...lists, plan] : lists;
  for (const child of plan.children) collectObjectColumns(child, inner, into);
}

/**
 * Whether the column's objects contain no other objects. Most Maps and Sets do not, so they can only be shared whole.
 */
function areFlat({ values, count }: ColumnPlan): boolean {
  for (let i = 0; i < count; i++) {
    const value = values[i];
    if (isObject(value) && childValuesOf(value).some(isObject)) return false;
  }
  return true;
}

/** For columns with one object per row, compares each pair of columns that could hold the same kind of object. */
function pairsShare(plans: readonly ColumnPlan[]): boolean {
  for (const [index, a] of plans.entries()) {
    for (const b of plans.slice(index + 1)) {
      if (mayShare(a, b) && columnsShare(a.values, b.values, a.count)) return true;
    }
  }
  return false;
}

/** Whether one object could have the types of both columns. */
function mayShare({ type: a }: ColumnPlan, { type: b }: ColumnPlan): boolean {
  if (a.kind === "any" || b.kind === "any") return true;
  if (familyOf(a) !== familyOf(b)) return false;
  return a.kind !== "struct" || b.kind !== "struct" || (hasRequiredFields(a, b) && hasRequiredFields(b, a));
}

/** The same array can be a tuple in one column and a list in another. */
function familyOf(type: ColumnType): string {
  return type.kind === "struct" && type.form === "tuple" ? "list" : type.kind;
}

function hasRequiredFields({ fields }: StructType, of: StructType): boolean {
  return of.fields.every(({ name, type }) => type.nulls === "missing" || fields.some((field) => field.name === name));
}

/**
 * Returns a quick test that passes every row with the same object twice in these columns. It also passes rows with many
 * objects, and rows whose null structs repeat a placeholder.
 */
function duplicateTest(columns: readonly ObjectColumn[]): (row: number) => boolean {
  const found: unknown[] = [];
  return (row) => {
    let count = 0;
    for (const { plan, lists } of columns) {
      let start = row;
      let end = row + 1;
      for (const list of lists) {
        const offsets = list.offsets as Int32Array;
        start = offsets[start]!;
        end = offsets[end]!;
      }
      if (count + end - start > COMPARED_MAX) return true;
      for (let at = start; at < end; at++) {
        const value = plan.values[at];
        if (!isObject(value)) continue;
        for (let earlier = 0; earlier < count; earlier++) {
          if (found[earlier] === value) return true;
        }
        found[count++] = value;
      }
    }
    return false;
  };
}

function columnsShare(a: readonly unknown[], b: readonly unknown[], count: number): boolean {
  for (let i = 0; i < count; i++) {
    if (a[i] === b[i] && isObject(a[i])) return true;
  }
  return false;
}

function anyRowShares(root: ColumnPlan, isSuspect: (row: number) => boolean): boolean {
  const seen = new Set<object>();
  for (let i = 0; i < root.count; i++) {
    if (!isSuspect(i)) continue;
    seen.clear();
    if (visit(root, i, seen)) return true;
  }
  return false;
}

/** Adds a value and its descendants to `seen`. Returns true if any was already there. */
function visit(plan: ColumnPlan, index: number, seen: Set<object>): boolean {
  if (plan.isNew) return plan.children.some((child) => visit(child, index, seen));
  const value = plan.values[index];
  if (!isObject(value) || !holdsObjects(plan)) return false;
  if (plan.type.kind === "any") return graphOverlaps(value, seen);
  if (seen.has(value)) return true;
  seen.add(value);
  if (plan.type.kind === "list") {
    const item = plan.children[0]!;
    if (!holdsObjects(item)) return false;
    const offsets = plan.offsets as Int32Array;
    for (let j = offsets[index]!; j < offsets[index + 1]!; j++) {
      if (visit(item, j, seen)) return true;
    }
    return false;
  }
  for (const child of plan.children) {
    if (visit(child, index, seen)) return true;
  }
  return false;
}

/** The value encoder handles sharing within the graph, so only overlap with objects outside it matters here. */
function graphOverlaps(root: object, seen: Set<object>): boolean {
  const own = new Set<object>([root]);
  for (const one of own) {
    if (seen.has(one)) return true;
    for (const part of childValuesOf(one)) {
      if (isObject(part)) own.add(part);
    }
  }
  for (const one of own) seen.add(one);
  return false;
}

/** The values that the tagged encoding stores for an object. It rejects non-enumerable getters without calling them. */
function childValuesOf(value: object): unknown[] {
  const parts: unknown[] = Array.isArray(value) ? Object.values(value) : [];
  for (const key of keysBesideElements(value)) {
    const property = Object.getOwnPropertyDescriptor(value, key);
    parts.push(property?.enumerable === true ? Reflect.get(value, key) : property?.value);
  }
  if (value instanceof Map) Map.prototype.forEach.call(value, (item, key) => void parts.push(key, item));
  if (value instanceof Set) Set.prototype.forEach.call(value, (item) => void parts.push(item));
  return parts;
}
