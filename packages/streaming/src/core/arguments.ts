import { type FileFormat, VolleyError } from "volley";
import { checkOptions } from "volley/extend";
import { checkFormatOptions, type RouteOptions } from "volley/formats";
import { showValue } from "volley/internal";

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

/** Checks the options of a file source or sink, which depend on the format. Without `format`, the files are lines of text. */
export function checkFileOptions(
  direction: "read" | "save",
  options: { readonly format?: FileFormat | undefined },
  method: string,
  route: RouteOptions,
): void {
  const format = options?.format;
  const own = { format: undefined, ...route.own };
  if (format === undefined) return checkOptions(options, `${method} without a format`, own);
  requireOneOf(format, `${method}: format`, ["csv", "json", "parquet", "arrow"]);
  checkFormatOptions(direction, format, options, method, { ...route, own });
}
