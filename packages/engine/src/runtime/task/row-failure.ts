/** Carries an error and the row that caused it, for cases where the stage's own variables do not hold that row. */
export class RowFailure {
  readonly #brand = true;
  readonly row: unknown;
  readonly error: unknown;
  /** Whether the task must not be retried. */
  readonly isPermanent: boolean;

  constructor(row: unknown, error: unknown, isPermanent = false) {
    this.isPermanent = isPermanent;
    this.row = row;
    this.error = error;
  }

  /** Unlike `instanceof`, a brand check triggers no traps. User code may throw a proxy whose traps throw. */
  static is(value: unknown): value is RowFailure {
    return typeof value === "object" && value !== null && #brand in value;
  }
}
