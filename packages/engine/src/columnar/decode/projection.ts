/** Describes a row that is built from only some of a batch's columns, and checks whether a batch has those columns. */

import { builtinsAreUnmodified } from "../../lib/values/builtins.js";
import { ColumnBatch, childOf, isFieldOf } from "../column-batch.js";
import type { ColumnType } from "../column-type.js";
import type { BatchView } from "../types.js";
import { exposesOnlyPrimitives, partsOfChildren, type UsedParts } from "../used-parts.js";
import type { ColumnLocation } from "./column-location.js";

export type Projection =
  /** The value is not decoded; `undefined` takes its place. */
  | { readonly kind: "skip" }
  /** A value with the given parts. With `primitive`, the parts must be immutable. */
  | { readonly kind: "value" | "primitive"; readonly parts: UsedParts }
  /** The complete value, which may be copied into a reused array. */
  | { readonly kind: "vector" }
  | { readonly kind: "object"; readonly fields: Readonly<Record<string, Projection>> }
  | { readonly kind: "array"; readonly elements: readonly Projection[]; readonly isPair: boolean };

/** Whether every row of a batch has the shape that the projection expects. */
export function canProject(batch: BatchView, projection: Projection): boolean {
  return batch instanceof ColumnBatch && matches(batch, [], batch.location, projection);
}

function matches(
  batch: ColumnBatch,
  path: (string | number)[],
  location: ColumnLocation | undefined,
  wanted: Projection,
): boolean {
  if ("parts" in wanted) {
    if (location === undefined) return true;
    // A replaced array method could read any part of the elements.
    if (partsOfChildren(location.type, wanted.parts) !== undefined && !builtinsAreUnmodified()) return false;
    return wanted.kind === "value" || exposesOnlyPrimitives(location.type, wanted.parts);
  }
  if (wanted.kind !== "object" && wanted.kind !== "array") return true;
  if (location === undefined) return false;
  const shape = batch.shapeOf(path);
  const matchesChild = (key: string | number, child: Projection) =>
    matches(batch, [...path, key], childOf(shape, location, key), child);
  if (wanted.kind === "object") {
    const fields = Object.entries(wanted.fields);
    return (
      shape.kind === "object" && fields.every(([name, child]) => isFieldOf(shape, name) && matchesChild(name, child))
    );
  }
  if (shape.kind !== "tuple" || shape.width < wanted.elements.length || (wanted.isPair && shape.width !== 2))
    return false;
  return wanted.elements.every((child, index) => matchesChild(index, child));
}

/** Whether the rows of a batch are plain data: reading them cannot run a getter or any other user code. */
export function holdsPlainData(batch: BatchView): boolean {
  return batch instanceof ColumnBatch && isPlain(batch.location.type);
}

function isPlain(type: ColumnType): boolean {
  if (type.kind === "struct") return type.form !== "instance" && type.fields.every((field) => isPlain(field.type));
  return type.kind === "list" ? isPlain(type.item) : type.kind !== "any";
}
