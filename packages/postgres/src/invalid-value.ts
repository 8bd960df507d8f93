import { VolleyError } from "volley";
import { showValue } from "volley/extend";

/** `purpose` is that of the connection. An empty `field` means the whole row. */
export function invalidValue(purpose: string, field: string, value: unknown, problem: string): VolleyError {
  const subject = field === "" ? "a row is" : `field ${JSON.stringify(field)} has the value`;
  return new VolleyError("INVALID_DATA", `cannot ${purpose}: ${subject} ${showValue(value)}: ${problem}`);
}
