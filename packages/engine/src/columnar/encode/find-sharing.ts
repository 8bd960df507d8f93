/**
 * Detects rows that reference the same object twice. Columnar encoding would duplicate the object, so such a batch is
 * written as kind `any`, which preserves identity. Columns that cannot share an object are skipped, so a typical row of
 * numbers, strings and one object costs nothing to check.
 */
import { keysBesideElements } from "../../lib/own-properties.js";
import type { ColumnPlan } from "./column-plan.js";

/** A column whose values are objects. */
interface ObjectColumn {
  readonly plan: ColumnPlan;
  readonly inList: boolean;
}

/** With `elementsApart`, sharing between a row's elements is ignored and only sharing within an element counts. */
export function hasSharing(root: ColumnPlan, elementsApart = false): boolean {
  if (root.children.length === 0) return false;
  if (elementsApart) return root.children.some((child) => hasSharing(child));
  const columns: ObjectColumn[] = [];
  for (const child of root.children) collectObjectColumns(child, root.type.kind === "list", columns);
  if (columns.length === 0) return false;
  if (columns.some(({ plan, inList }) => inList || (plan.type.kind === "any" && !areFlat(plan))))
    return anyRowShares(root);
  return pairsShare(columns.map(({ plan }) => plan));
}

function holdsObjects(plan: ColumnPlan): boolean {
  switch (plan.type.kind) {
    case "struct":
    case "list":
    case "vector":
    case "bytes":
    case "date":
      return true;
    case "any":
      return plan.hasObjects;
    default:
      return false;
  }
}

function collectObjectColumns(plan: ColumnPlan, inList: boolean, into: ObjectColumn[]): void {
  if (!holdsObjects(plan)) return;
  if (!plan.isNew) into.push({ plan, inList });
  for (const child of plan.children) collectObjectColumns(child, inList || plan.type.kind === "list", into);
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

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

/** For columns with one object per row, compares each pair of columns that could hold the same kind of object. */
function pairsShare(plans: readonly ColumnPlan[]): boolean {
  for (const [index, a] of plans.entries()) {
    for (const b of plans.slice(index + 1)) {
      const mayShare = familyOf(a) === familyOf(b) || a.type.kind === "any" || b.type.kind === "any";
      if (mayShare && columnsShare(a.values, b.values, a.count)) return true;
    }
  }
  return false;
}

/** The same array can be a tuple in one column and a list in another. */
function familyOf({ type }: ColumnPlan): string {
  return type.kind === "list" ? "struct" : type.kind;
}

function columnsShare(a: readonly unknown[], b: readonly unknown[], count: number): boolean {
  for (let i = 0; i < count; i++) {
    if (a[i] === b[i] && isObject(a[i])) return true;
  }
  return false;
}

function anyRowShares(root: ColumnPlan): boolean {
  const seen = new Set<object>();
  for (let i = 0; i < root.count; i++) {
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
