/**
 * Generates the simple checks of a zod schema. A value that passes them is valid, and the schema would not change it. Any other value
 * is only suspect: zod judges it, and describes the problem.
 */

import type { FieldChecks, ValueType } from "volley/schema";

export const NO_CHECKS: FieldChecks = { bounds: [], lengths: [] };

const TYPE_TESTS: Partial<Record<ValueType["kind"], (value: string) => string>> = {
  string: (value) => `typeof ${value} === "string"`,
  number: (value) => `typeof ${value} === "number" && ${value} - ${value} === 0`,
  int32: (value) => `typeof ${value} === "number" && (${value} | 0) === ${value}`,
  safeint: (value) => `Number.isSafeInteger(${value})`,
  bigint: (value) => `typeof ${value} === "bigint"`,
  boolean: (value) => `typeof ${value} === "boolean"`,
  date: (value) => `${value} instanceof Date && !Number.isNaN(${value}.getTime())`,
};

/** Returns code for whether a variable holds a value of a scalar type, other than null. Returns undefined for other types. */
export function typeTestCode(value: string, { kind }: ValueType): string | undefined {
  return TYPE_TESTS[kind]?.(value);
}

/** Returns code for whether a variable holds a valid value, which may also be null or undefined if the type allows that. */
export function validityCode(value: string, type: ValueType, { bounds, lengths, values }: FieldChecks): string {
  const compared = type.kind === "date" ? `${value}.getTime()` : value;
  const tests = [
    typeTestCode(value, type),
    ...bounds.map(({ operator, limit }) => `${compared} ${operator} ${literalOf(limit)}`),
    ...lengths.map(({ operator, limit }) => `${value}.length ${operator} ${limit}`),
  ];
  // zod may count a pair of surrogates as one character.
  if (lengths.some(({ operator }) => operator === ">=")) tests.push(String.raw`!/[\ud800-\udfff]/.test(${value})`);
  if (values !== undefined) tests.push(`(${values.map((one) => `${value} === ${literalOf(one)}`).join(" || ")})`);
  const alternatives = [tests.join(" && ")];
  if (type.isNullable === true) alternatives.push(`${value} === null`);
  if (type.isOptional === true) alternatives.push(`${value} === undefined`);
  return alternatives.join(" || ");
}

/** Whether the checks accept every value of the type, so that a field which the job does not read needs no value. */
export function checksOnlyType({ bounds, lengths, values }: FieldChecks): boolean {
  return bounds.length + lengths.length === 0 && values === undefined;
}

function literalOf(value: string | number | bigint): string {
  return typeof value === "bigint" ? `${value}n` : JSON.stringify(value);
}
