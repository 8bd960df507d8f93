/** Functions that merge two totals, and give the same in every order. */

import type { Dice } from "./dice.ts";
import { Expressions } from "./expressions.ts";
import { literal, partText, type Shape } from "./shapes.ts";

export function zeroOf(shape: Shape): string {
  if ("parts" in shape) return literal(shape.kind, shape.parts.map(zeroOf));
  if (shape.kind === "vector") return `new ${shape.made}(D).fill(0)`;
  return shape.kind === "text" ? '""' : shape.kind === "boolean" ? "false" : "0";
}

/** Statements that merge `b` into a total `a`, and return it. */
export function mergeBody(dice: Dice, shape: Shape, mayChange: boolean): string {
  if (mayChange && dice.oneIn(2)) return `${inPlace(dice, shape, "a", "b")} return a;`;
  if (shape.kind === "vector" && dice.oneIn(2))
    return `const out = new ${shape.made}(${dice.pick("D", "a.length")}); for (let d = 0; d < D; d++) out[d] = a[d] + b[d]; return out;`;
  return `return ${merged(dice, shape, "a", "b")};`;
}

export function mergeFunction(dice: Dice, shape: Shape, mayChange: boolean): string {
  if (dice.oneIn(3)) return `(a, b) => { ${mergeBody(dice, shape, mayChange)} }`;
  if (!("parts" in shape) || dice.oneIn(2)) return `(a, b) => (${merged(dice, shape, "a", "b")})`;
  const pattern = (name: string) =>
    literal(
      shape.kind === "tuple" ? "tuple" : "object",
      shape.parts.map((_, at) => name + at),
    );
  const parts = shape.parts.map((part, at) => merged(dice, part, `a${at}`, `b${at}`, at));
  return `(${pattern("a")}, ${pattern("b")}) => (${literal(shape.kind, parts)})`;
}

/** The place says whether numbers are added or compared, so that all functions of one shape agree. */
export function merged(dice: Dice, shape: Shape, total: string, value: string, place = 0): string {
  if ("parts" in shape)
    return literal(
      shape.kind,
      shape.parts.map((part, at) => merged(dice, part, partText(total, shape, at), partText(value, shape, at), at)),
    );
  const [a, b] = dice.oneIn(4) ? [value, total] : [total, value];
  const larger = `(${a} > ${b} ? ${a} : ${b})`;
  if (shape.kind === "number") return place === 2 ? dice.pick(`Math.max(${a}, ${b})`, larger) : `${a} + ${b}`;
  if (shape.kind !== "vector") return shape.kind === "text" ? larger : `${a} || ${b}`;
  return dice.pick(
    `${a}.map((v, d) => v + ${b}[d])`,
    new Expressions(dice, []).call("add", a, b),
    `${shape.made}.from(${a}, (v, d) => v + ${b}[d])`,
  );
}

function inPlace(dice: Dice, shape: Shape, a: string, b: string, place = 0): string {
  if ("parts" in shape)
    return shape.parts
      .map((part, at) => inPlace(dice, part, partText(a, shape, at), partText(b, shape, at), at))
      .join(" ");
  const assigned = `${a} = ${merged(dice, shape, a, b, place)};`;
  if (shape.kind !== "vector") return assigned;
  return dice.pick(
    assigned,
    `for (let d = 0; d < ${a}.length; d++) ${a}[d] += ${b}[d];`,
    `${b}.forEach((v, d) => { ${a}[d] += v; });`,
    `${new Expressions(dice, []).call("addTo", a, b)};`,
  );
}
