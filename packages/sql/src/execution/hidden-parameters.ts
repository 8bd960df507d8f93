/** Keeps the values of parameters, which may be secret, out of events. */

const LITERAL = /'(?:[^']|'')*'|"(?:[^"]|"")*"|(?<![\w.#$]|stage |into )\d+(?:\.\d+)?(?![\w.])/g;

/** Returns the strings and numbers in a value, at any depth. */
export function scalarsOf(value: unknown): (string | number | bigint)[] {
  if (typeof value === "string" || typeof value === "number" || typeof value === "bigint") return [value];
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return [];
  return (value instanceof Map ? [...value] : Object.values(value)).flatMap(scalarsOf);
}

/**
 * Returns a function that replaces the constants in a plan that may come from parameters. DuckDB computes constant
 * expressions, such as `upper($key)`, so every string is replaced unless it is one of `strings`, which the user wrote.
 */
export function constantsHider(strings: ReadonlySet<string>, parameters: readonly unknown[]): (plan: string) => string {
  if (parameters.length === 0) return (plan) => plan;
  const numbers = new Set(parameters.flatMap(scalarsOf).map((value) => Math.abs(Number(value))));
  // Other text gives NaN, and so would every quoted name.
  numbers.delete(Number.NaN);
  const isHidden = (literal: string) =>
    literal.startsWith("'") ? !strings.has(literal) : numbers.has(Number(literal));
  return (plan) => plan.replace(LITERAL, (literal) => (isHidden(literal) ? "?" : literal));
}
