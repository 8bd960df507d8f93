import type { EventLog } from "./event-log.js";

/** Tasks choose the text of their warnings, so the number that is remembered needs a limit. */
const WARNINGS_MAX = 10_000;

/** The one way to warn once per application, so that a loop or a stage's tasks do not repeat a warning. */
export class Warnings {
  readonly #log: EventLog;
  readonly #subjects = new Set<string>();

  constructor(log: EventLog) {
    this.#log = log;
  }

  /** Logs a warning, unless one about the same subject has been logged. A costly message can be a function. */
  once(message: string): void;
  once(message: string | (() => string), subject: string): void;
  once(message: string | (() => string), subject = String(message)): void {
    if (this.#subjects.has(subject) || this.#subjects.size >= WARNINGS_MAX) return;
    this.#subjects.add(subject);
    this.always(typeof message === "string" ? message : message());
  }

  /** Logs a warning that reports an event, and so is true again each time. */
  always(message: string): void {
    this.#log.append({ kind: "log", level: "warn", message });
  }
}
