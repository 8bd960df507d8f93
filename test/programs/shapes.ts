/** What rows and their parts look like: the types of random programs. */

import type { Dice } from "./dice.ts";

export type Shape =
  /** `mixed`: a number or a text. */
  | { readonly kind: "number" | "text" | "boolean" | "date" | "mixed" }
  | { readonly kind: "vector"; readonly made: "Array" | "Float64Array" | "Int32Array" }
  /** The order of a `group` is not defined. */
  | { readonly kind: "list" | "group" | "nullable"; readonly of: Shape }
  | Composite;

export interface Composite {
  readonly kind: "tuple" | "object" | "instance";
  readonly parts: readonly Shape[];
}

/** An expression, and what it gives. */
export type Term = readonly [text: string, shape: Shape];

export const NUMBER: Shape = { kind: "number" };
export const TEXT: Shape = { kind: "text" };
export const BOOLEAN: Shape = { kind: "boolean" };
export const FIELDS = ["x", "y", "z"] as const;

export const tuple = (...parts: Shape[]): Composite => ({ kind: "tuple", parts });
export const isSame = (a: Shape, b: Shape) => JSON.stringify(a) === JSON.stringify(b);
export const isPrimitive = ({ kind }: Shape) => ["number", "text", "boolean", "mixed"].includes(kind);

export function partText(whole: string, { kind }: Composite, index: number): string {
  return kind === "tuple" ? `${whole}[${index}]` : `${whole}.${FIELDS[index]}`;
}

/** Also a pattern, unless it is of an instance. */
export function literal(kind: Composite["kind"], parts: readonly string[]): string {
  if (kind === "object") return `{ ${parts.map((part, index) => `${FIELDS[index]}: ${part}`).join(", ")} }`;
  return kind === "tuple" ? `[${parts.join(", ")}]` : `new Point(${parts.join(", ")})`;
}

/** The value, and all that is surely in it. */
export function termsIn(text: string, shape: Shape): Term[] {
  const inside = "parts" in shape ? shape.parts.flatMap((part, at) => termsIn(partText(text, shape, at), part)) : [];
  return [[text, shape], ...inside];
}

export function vectorShape(dice: Dice): Shape {
  return {
    kind: "vector",
    made: dice.likes("vectors")
      ? "Float64Array"
      : dice.pick("Array", "Array", "Float64Array", "Float64Array", "Int32Array"),
  };
}

function composite(dice: Dice, part: () => Shape): Shape {
  const kind = dice.pick("tuple", "tuple", "tuple", "object", "object", "object", "instance");
  return { kind, parts: Array.from({ length: dice.pick(1, 2, 2, 2, 3, 3) }, part) };
}

/** Often made of shapes that are at hand, so that values are handed on. */
export function rowShape(dice: Dice, atHand: readonly Term[], depth = 0): Shape {
  const inner = () => rowShape(dice, atHand, depth + 1);
  const [, known] = dice.pick(...atHand.slice(0, depth === 0 ? 2 : undefined));
  const isFit = !/"group"|.{400}/.test(JSON.stringify(known));
  if (isFit && !isPrimitive(known) && dice.likes("handsOn")) return known;
  if (depth < 2 && dice.below(4) < 3 - 2 * depth) return composite(dice, inner);
  if (dice.likes("aliases")) return isFit && !isPrimitive(known) ? known : depth < 2 ? composite(dice, inner) : NUMBER;
  if (isFit && dice.oneIn(3)) return known;
  if (dice.likes("vectors") && !dice.oneIn(4)) return vectorShape(dice);
  if (dice.likes("texts")) return dice.pick(TEXT, TEXT, NUMBER);
  if (depth < 3 && dice.oneIn(8)) return { kind: dice.pick("list", "nullable"), of: inner() };
  return dice.oneIn(8) ? { kind: dice.pick("boolean", "date", "mixed") } : dice.pick(NUMBER, TEXT, vectorShape(dice));
}

export function keyShape(dice: Dice): Shape {
  if (dice.likes("texts")) return TEXT;
  if (dice.oneIn(6)) return { kind: dice.pick("tuple", "object"), parts: [keyShape(dice), keyShape(dice)] };
  if (dice.oneIn(6))
    return dice.pick<Shape>(BOOLEAN, { kind: "mixed" }, { kind: "date" }, { kind: "nullable", of: TEXT });
  return dice.pick(NUMBER, TEXT);
}

/** Of values that can be merged. */
export function totalShape(dice: Dice, depth = 0): Shape {
  if (depth < 2 && dice.oneIn(2 + 4 * depth)) return composite(dice, () => totalShape(dice, depth + 1));
  return dice.oneIn(8) ? dice.pick(TEXT, BOOLEAN) : dice.pick(NUMBER, vectorShape(dice));
}
