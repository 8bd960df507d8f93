import { VolleyError } from "volley";
import { describeValueAt } from "volley/internal";

/** `purpose` is that of the connection. An empty `field` means the whole row. */
export function invalidValue(purpose: string, field: string, value: unknown, problem: string): VolleyError {
  return invalidRow(purpose, `${describeValueAt(field, value)}: ${problem}`);
}

export function invalidRow(purpose: string, reason: string): VolleyError {
  return new VolleyError("INVALID_DATA", `cannot ${purpose}: ${reason}`);
}
