/** The types of the values in generated programs. */

import type { Choices } from "./choices.ts";

export type Shape =
  /** A `number` is a small multiple of 0.5, so that sums are exact in any order. A `double` is any number. */
  | { readonly kind: "number" | "double" | "string" | "boolean" | "date" | "numberOrString" }
  | { readonly kind: "vector"; readonly type: "Array" | "Float64Array" | "Int32Array" }
  /** A `group` is a list whose order is unspecified. */
  | { readonly kind: "list" | "group" | "nullable"; readonly of: Shape }
  | Composite;

export interface Composite {
  readonly kind: "tuple" | "object" | "instance";
  readonly fields: readonly Shape[];
}

/** An expression and its type. */
export type Term = readonly [code: string, shape: Shape];

export const NUMBER: Shape = { kind: "number" };
export const DOUBLE: Shape = { kind: "double" };
export const STRING: Shape = { kind: "string" };
export const BOOLEAN: Shape = { kind: "boolean" };
export const FIELD_NAMES = ["x", "y", "z"] as const;

export const tuple = (...fields: Shape[]): Composite => ({ kind: "tuple", fields });
export const isSame = (a: Shape, b: Shape) => JSON.stringify(a) === JSON.stringify(b);
export const hasGroup = (shape: Shape) => JSON.stringify(shape).includes('"group"');
export const isPrimitive = ({ kind }: Shape) =>
  ["number", "double", "string", "boolean", "numberOrString"].includes(kind);

export function fieldAccess(object: string, { kind }: Composite, index: number): string {
  return kind === "tuple" ? `${object}[${index}]` : `${object}.${FIELD_NAMES[index]}`;
}

/** For tuples and objects, the result is also valid as a destructuring pattern. */
export function literal(kind: Composite["kind"], fields: readonly string[]): string {
  if (kind === "object") return `{ ${fields.map((field, index) => `${FIELD_NAMES[index]}: ${field}`).join(", ")} }`;
  return kind === "tuple" ? `[${fields.join(", ")}]` : `new Point(${fields.join(", ")})`;
}

/** A value and all its nested fields. */
export function termsIn(code: string, shape: Shape): Term[] {
  if (!("fields" in shape)) return [[code, shape]];
  return [[code, shape], ...shape.fields.flatMap((field, index) => termsIn(fieldAccess(code, shape, index), field))];
}

export function vectorShape(choices: Choices): Shape {
  const type = choices.pick("Array", "Array", "Float64Array", "Float64Array", "Int32Array");
  return { kind: "vector", type: choices.favors("vectors") ? "Float64Array" : type };
}

function composite(choices: Choices, field: () => Shape): Shape {
  const kind = choices.pick("tuple", "tuple", "tuple", "object", "object", "object", "instance");
  return { kind, fields: Array.from({ length: choices.pick(1, 2, 2, 2, 3, 3) }, field) };
}

/** Often reuses the shapes of the available terms, so that values pass through functions unchanged. */
export function rowShape(choices: Choices, available: readonly Term[], depth = 0): Shape {
  return choices.group(() => {
    const inner = () => rowShape(choices, available, depth + 1);
    const [, known] = choices.pick(...available.slice(0, depth === 0 ? 2 : undefined));
    const isReusable = !hasGroup(known) && JSON.stringify(known).length < 400;
    const isReusableObject = isReusable && !isPrimitive(known);
    if (isReusableObject && choices.favors("passThrough")) return known;
    if (depth < 2 && choices.below(4) > 2 * depth) return composite(choices, inner);
    if (choices.favors("aliases")) return isReusableObject ? known : depth < 2 ? composite(choices, inner) : NUMBER;
    if (isReusable && choices.oneIn(3)) return known;
    if (choices.favors("vectors") && !choices.oneIn(4)) return vectorShape(choices);
    if (choices.favors("strings")) return choices.pick(STRING, STRING, NUMBER, DOUBLE);
    // Nulls at two levels make a column sparse, so that it is stored in another way than its neighbors.
    if (depth < 2 && choices.oneIn(12))
      return { kind: "nullable", of: composite(choices, () => ({ kind: "nullable", of: inner() })) };
    if (depth < 3 && choices.oneIn(8)) return { kind: choices.pick("list", "nullable"), of: inner() };
    if (choices.oneIn(8)) return { kind: choices.pick("boolean", "date", "numberOrString") };
    return choices.pick(NUMBER, STRING, vectorShape(choices));
  });
}

export function keyShape(choices: Choices, depth = 0): Shape {
  if (choices.favors("strings")) return STRING;
  if (depth < 2 && choices.oneIn(6))
    return { kind: choices.pick("tuple", "object"), fields: [0, 1].map(() => keyShape(choices, depth + 1)) };
  if (choices.oneIn(6))
    return choices.pick<Shape>(BOOLEAN, { kind: "numberOrString" }, { kind: "date" }, { kind: "nullable", of: STRING });
  return choices.pick(NUMBER, STRING);
}

/** The shape of a value that can be merged with another one. */
export function aggregateShape(choices: Choices, depth = 0): Shape {
  if (depth < 2 && choices.oneIn(2 + 4 * depth)) return composite(choices, () => aggregateShape(choices, depth + 1));
  return choices.oneIn(8) ? choices.pick(STRING, BOOLEAN) : choices.pick(NUMBER, vectorShape(choices));
}
