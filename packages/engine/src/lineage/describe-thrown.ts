import { describeRecord } from "../lib/text/show-value.js";

/**
 * Describes a thrown value: an error by its message, another object by its fields, anything else with `String`. Never
 * throws.
 */
export function describeThrown(thrown: unknown): string {
  try {
    if (typeof thrown !== "object" || thrown === null) return String(thrown);
    const { message } = thrown as { message?: unknown };
    if (typeof message === "string") return message;
    return thrown instanceof Error ? String(thrown) : describeRecord(thrown);
  } catch {
    // The value's getters or proxy traps threw. The original failure must still be reported.
    return "a value that cannot be shown";
  }
}
