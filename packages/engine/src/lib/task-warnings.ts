/** Warnings that tasks send to the driver with their results. */

import { checkWarningCode, type WarningCode } from "./warning-codes.js";

/** The key under which a thread keeps the host of its running task, for all copies of this module. */
export const RUNNING_TASK_IO = Symbol.for("volley.runningTaskIo");
const thread = globalThis as { [RUNNING_TASK_IO]?: TaskWarnings | undefined };

export type TaskWarning = [message: string, code: WarningCode];

/** The warnings about a subject that hold for what one task has read, each with a key. */
export type Finding = [subject: string, keyToWarning: [key: string, warning: TaskWarning][]];

interface TaskWarnings {
  readonly state: { readonly warnings: Map<string, WarningCode>; readonly findings: Findings };
}

/** The protocol's limits on the warnings of one task. */
export const TASK_WARNINGS_MAX = 16;
export const WARNING_LENGTH_MAX = 2000;
export const TASK_FINDINGS_MAX = 256;

/**
 * Has the driver log a warning, unless a task of the context has already sent the same text. It is cheap enough to call for
 * every row. Outside a task, it does nothing. After 16 warnings, a task sends only those with a new code. Each has up to
 * 2,000 characters. If the option `warnings` makes it an error, the action fails when the task ends.
 *
 * @example warnOnce("LIBRARY_ADVICE", "the reader ignores the comments of this file")
 */
export function warnOnce(code: WarningCode, message: string): void {
  checkWarningCode(code);
  const io = thread[RUNNING_TASK_IO];
  if (io === undefined) return;
  // The first warning of each code is always sent, because it may have to fail the action.
  if (io.state.warnings.size < TASK_WARNINGS_MAX || ![...io.state.warnings.values()].includes(code))
    io.state.warnings.set(message.slice(0, WARNING_LENGTH_MAX), code);
}

/**
 * Reports the warnings about a subject that hold for the input of this task, of which there may be none. When the job ends,
 * the driver logs those whose key is in every report on the subject. Use it for a claim that other input can refute.
 *
 * @example warnIfTasksAgree("LIBRARY_RESULT", path, new Map(hasRows ? [] : [["empty", `${path} has no rows`]]))
 */
export function warnIfTasksAgree(code: WarningCode, subject: string, keyToWarning: ReadonlyMap<string, string>): void {
  checkWarningCode(code);
  const io = thread[RUNNING_TASK_IO];
  if (io === undefined) return;
  const cut = (text: string) => text.slice(0, WARNING_LENGTH_MAX);
  const entries = [...keyToWarning].slice(0, TASK_WARNINGS_MAX);
  io.state.findings.add([
    subject.slice(-WARNING_LENGTH_MAX),
    entries.map(([key, warning]) => [cut(key), [cut(warning), code]]),
  ]);
}

/** What a task has seen of the digits of a column that a Date or a number does not show. */
export interface DigitsReport {
  /** The name of the column, or for a saved value its path. */
  readonly column: string;
  /** `declared` decimals are those that the reader's schema asks for as numbers. */
  readonly event: "readExactTime" | "savedExactTime" | "savedWholeTime" | "roundedDecimal" | "roundedDeclaredDecimal";
}

/** A report is sent as the subject of a finding without warnings. No other subject has a NUL. */
const REPORT_MARK = "\0";

/** Returns a function that sends the report with the result of the running task. It is cheap enough to call for every row. */
export function digitsReporter(report: DigitsReport): () => void {
  let reportedBy: TaskWarnings | undefined;
  return () => {
    if (reportedBy === thread[RUNNING_TASK_IO]) return;
    reportedBy = thread[RUNNING_TASK_IO];
    const subject = REPORT_MARK + JSON.stringify(report);
    if (subject.length <= WARNING_LENGTH_MAX) reportedBy?.state.findings.add([subject, []]);
  };
}

export function digitsReportOf([subject]: Finding): DigitsReport | undefined {
  return subject.startsWith(REPORT_MARK) ? (JSON.parse(subject.slice(1)) as DigitsReport) : undefined;
}

/** Keeps the warnings on which all findings about a subject agree. */
export class Findings {
  readonly #subjectToWarnings = new Map<string, Finding[1]>();

  add([subject, warnings]: Finding): void {
    const known = this.#subjectToWarnings.get(subject) ?? warnings;
    this.#subjectToWarnings.set(
      subject,
      known.filter(([key]) => warnings.some(([other]) => other === key)),
    );
  }

  list(): Finding[] {
    return [...this.#subjectToWarnings];
  }
}
