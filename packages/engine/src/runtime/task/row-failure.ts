import type { ErrorDetails } from "../../lib/errors.js";

export type RowFailureDetails = Pick<ErrorDetails, "isPermanent" | "isCall">;

/** Carries an error and the row that caused it, for cases where the stage's own variables do not hold that row. */
export class RowFailure {
  readonly #brand = true;
  readonly row: unknown;
  readonly error: unknown;
  readonly details: RowFailureDetails;

  constructor(row: unknown, error: unknown, details: RowFailureDetails = {}) {
    this.details = details;
    this.row = row;
    this.error = error;
  }

  /** Unlike `instanceof`, a brand check triggers no traps. User code may throw a proxy whose traps throw. */
  static is(value: unknown): value is RowFailure {
    return typeof value === "object" && value !== null && #brand in value;
  }
}
