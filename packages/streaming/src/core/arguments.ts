import { VolleyError } from "volley";
import { checkOptions, showValue } from "volley/extend";

export function invalidArgument(message: string): VolleyError {
  return new VolleyError("INVALID_ARGUMENT", message);
}

/** Accepts undefined, because all counts are optional. */
export function requireCount(value: unknown, name: string): void {
  if (value !== undefined && !(Number.isSafeInteger(value) && (value as number) > 0))
    throw invalidArgument(`${name} must be a positive integer, not ${showValue(value)}`);
}

export function requireOneOf(value: unknown, name: string, allowed: readonly unknown[]): void {
  if (!allowed.includes(value))
    throw invalidArgument(
      `${name} must be one of ${allowed.map((item) => showValue(item)).join(", ")}, not ${showValue(value)}`,
    );
}

export function requireText(value: unknown, name: string): void {
  if (typeof value !== "string" || value === "")
    throw invalidArgument(`${name} must be a non-empty string, not ${showValue(value)}`);
}

export function requirePath(value: unknown, name: string): void {
  if (!(value instanceof URL)) requireText(value, name);
}

/**
 * Checks the names of the options of a file source or sink, which depend on the format. Without `format`, the files are
 * lines of text. `formatOptions` lists the options of each format.
 */
export function checkFileOptions(
  options: { readonly format?: string | undefined },
  method: string,
  common: readonly string[],
  formatOptions: Readonly<Record<string, readonly string[]>>,
): void {
  const format = options?.format;
  if (format !== undefined) requireOneOf(format, `${method}: format`, Object.keys(formatOptions));
  const own = format === undefined ? [] : formatOptions[format]!;
  checkOptions(options, format === undefined ? `${method} without a format` : method, ["format", ...common, ...own]);
}
