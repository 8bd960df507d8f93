import {
  conditionError,
  isDefaultError,
  WARNING_CODES,
  WARNINGS,
  type WarningCode,
} from "@volley/engine/lib/warning-codes.js";
import type { EventLog } from "./event-log.js";

/** Tasks choose the text of their warnings, so the number that is remembered needs a limit. */
const WARNINGS_MAX = 10_000;

type Treatment = "ignore" | "warn" | "error";
export type WarningsOption = "strict" | Partial<Record<WarningCode, Treatment>>;

/** Applies the option `warnings`: a condition is logged, ignored or thrown. */
export class Warnings {
  readonly loweredErrors: readonly WarningCode[];
  readonly #log: EventLog;
  readonly #option: WarningsOption;
  readonly #subjects = new Set<string>();

  constructor(log: EventLog, option: WarningsOption = {}) {
    this.#log = log;
    this.#option = option;
    this.loweredErrors = WARNING_CODES.filter((code) => isDefaultError(code) && this.treatmentOf(code) !== "error");
  }

  treatmentOf(code: WarningCode): Treatment {
    const byDefault = isDefaultError(code) ? "error" : "warn";
    if (this.#option !== "strict") return this.#option[code] ?? byDefault;
    return WARNINGS[code].kind === "loss" ? "error" : byDefault;
  }

  /** Logs a warning once per subject, but throws every time. A costly message can be a function. */
  once(code: WarningCode, message: string): void;
  once(code: WarningCode, message: string | (() => string), subject: string): void;
  once(code: WarningCode, message: string | (() => string), subject = String(message)): void {
    if (!this.#throws(code)) {
      const key = `${code} ${subject}`;
      if (this.#subjects.has(key) || this.#subjects.size >= WARNINGS_MAX) return;
      this.#subjects.add(key);
    }
    this.always(code, typeof message === "string" ? message : message());
  }

  /** Reports a warning about an event, which is true again each time. */
  always(code: WarningCode, message: string): void {
    if (this.#throws(code)) throw conditionError(code, message);
    const level = this.treatmentOf(code);
    if (level !== "ignore") this.#log.append({ kind: "log", level, code, message });
  }

  #throws(code: WarningCode): boolean {
    return this.treatmentOf(code) === "error" && WARNINGS[code].kind !== "background";
  }
}
