/** Generates associative and commutative functions that merge two aggregates. */

import type { Choices } from "./choices.ts";
import { helperCall } from "./expressions.ts";
import { fieldAccess, literal, type Shape } from "./shapes.ts";

export function zeroOf(shape: Shape): string {
  if ("fields" in shape) return literal(shape.kind, shape.fields.map(zeroOf));
  if (shape.kind === "vector") return `new ${shape.type}(D).fill(0)`;
  return shape.kind === "string" ? '""' : shape.kind === "boolean" ? "false" : "0";
}

/** Statements that merge `b` into `a` and return the result. */
export function mergeBody(choices: Choices, shape: Shape, mayMutate: boolean): string {
  if (mayMutate && choices.oneIn(2)) return `${inPlace(choices, shape, "a", "b")} return a;`;
  if (shape.kind === "vector" && choices.oneIn(2))
    return `const out = new ${shape.type}(${choices.pick("D", "a.length")}); for (let d = 0; d < D; d++) out[d] = a[d] + b[d]; return out;`;
  return `return ${merged(choices, shape, "a", "b")};`;
}

export function mergeFunction(choices: Choices, shape: Shape, mayMutate: boolean): string {
  if (choices.oneIn(3)) return `(a, b) => { ${mergeBody(choices, shape, mayMutate)} }`;
  if (!("fields" in shape) || choices.oneIn(2)) return `(a, b) => (${merged(choices, shape, "a", "b")})`;
  const pattern = (name: string) =>
    literal(
      shape.kind === "tuple" ? "tuple" : "object",
      shape.fields.map((_, index) => name + index),
    );
  const fields = shape.fields.map((field, index) => merged(choices, field, `a${index}`, `b${index}`, index));
  return `(${pattern("a")}, ${pattern("b")}) => (${literal(shape.kind, fields)})`;
}

/** A field's index decides whether it holds a sum or a maximum, so that all functions for one shape agree. */
export function merged(choices: Choices, shape: Shape, aggregate: string, value: string, position = 0): string {
  if ("fields" in shape)
    return literal(
      shape.kind,
      shape.fields.map((field, index) =>
        merged(choices, field, fieldAccess(aggregate, shape, index), fieldAccess(value, shape, index), index),
      ),
    );
  const [a, b] = choices.oneIn(4) ? [value, aggregate] : [aggregate, value];
  const larger = `(${a} > ${b} ? ${a} : ${b})`;
  if (shape.kind === "number") return position === 2 ? choices.pick(`Math.max(${a}, ${b})`, larger) : `${a} + ${b}`;
  if (shape.kind !== "vector") return shape.kind === "string" ? larger : `${a} || ${b}`;
  return choices.pick(
    `${a}.map((v, d) => v + ${b}[d])`,
    helperCall(choices, "add", a, b),
    `${shape.type}.from(${a}, (v, d) => v + ${b}[d])`,
  );
}

function inPlace(choices: Choices, shape: Shape, a: string, b: string, position = 0): string {
  if ("fields" in shape)
    return shape.fields
      .map((field, index) => inPlace(choices, field, fieldAccess(a, shape, index), fieldAccess(b, shape, index), index))
      .join(" ");
  const assigned = `${a} = ${merged(choices, shape, a, b, position)};`;
  if (shape.kind !== "vector") return assigned;
  return choices.pick(
    assigned,
    `for (let d = 0; d < ${a}.length; d++) ${a}[d] += ${b}[d];`,
    `${b}.forEach((v, d) => { ${a}[d] += v; });`,
    `${helperCall(choices, "addTo", a, b)};`,
  );
}
