import { type ErrorCode, VolleyError } from "../errors.js";
import { showValue } from "../text/show-value.js";
import { isPlainObject } from "../values/plain-object.js";

/** The test of an option's value, and the words that complete "must be", such as "a positive integer". */
export type OptionRule = readonly [isValid: (value: unknown) => boolean, expected: string];

/** The names of the valid options, or their rules by name. The caller checks an option that has no rule. */
export type OptionRules = readonly string[] | Readonly<Record<string, OptionRule | undefined>>;

/** The settings of `checkOptions`. */
export interface CheckOptionsSettings {
  /** The code of the error. The default is INVALID_ARGUMENT. */
  readonly code?: ErrorCode;
  /** The options whose rules also apply to `undefined`. */
  readonly required?: readonly string[];
  /** Leaves values out of messages, because one could be a misplaced password. */
  readonly hidesValues?: boolean;
}

/**
 * Throws unless `options` is a plain object that has only known options with valid values.
 *
 * @param method the function that the user called
 * @example checkOptions(options, "sample", { seed: [Number.isInteger, "an integer"] })
 */
export function checkOptions(
  options: unknown,
  method: string,
  rules: OptionRules,
  { code = "INVALID_ARGUMENT", required = [], hidesValues = false }: CheckOptionsSettings = {},
): void {
  const names: readonly string[] = Array.isArray(rules) ? rules : Object.keys(rules);
  const invalid = (problem: string, value: unknown) =>
    new VolleyError(code, hidesValues ? problem : `${problem}, not ${showValue(value)}`);
  if (typeof options !== "object" || options === null || !isPlainObject(options))
    throw invalid(`${method} takes an options object { ${names.join(", ")} }`, options);
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new VolleyError(
      code,
      `${method} has no option ${showValue(unknown)}; the valid options are ${names.join(", ")}`,
    );
  if (Array.isArray(rules)) return;
  for (const [name, rule] of Object.entries(rules as Record<string, OptionRule | undefined>)) {
    const value = options[name];
    if (rule === undefined || (value === undefined && !required.includes(name))) continue;
    if (!rule[0](value)) throw invalid(`${method}: ${name} must be ${rule[1]}`, value);
  }
}

export const SIGNAL_RULE: OptionRule = [(value) => value instanceof AbortSignal, "an AbortSignal"];

/** Returns the rule of an option that has one of a few names. */
export function oneOf(...allowed: string[]): OptionRule {
  const names = allowed.map((value) => `"${value}"`);
  return [(value) => allowed.includes(value as string), names.length > 1 ? `one of ${names.join(", ")}` : names.join()];
}
