import { stripTerminalEscapes } from "@volley/engine/lib/text/terminal-text.js";
import { type WarningCode, withCode } from "@volley/engine/lib/warning-codes.js";
import type { Advice } from "./advice/advice.js";
import { CacheAdvisor } from "./advice/cache-advisor.js";
import { StageAdvisor } from "./advice/stage-advisor.js";
import { diagnosticsPublisher } from "./diagnostics-channels.js";
import { EventLog } from "./event-log.js";
import { EventLogFile, type Rotation } from "./event-log-file.js";
import { JobLog, type JobLogOptions } from "./job-log.js";
import { ListenerBus } from "./listener-bus.js";
import { ProgressLine } from "./progress-line.js";
import { type RunSummary, SummaryBuilder } from "./run-summary.js";
import { statusLine } from "./status-line.js";
import { StatusTracker } from "./status-tracker.js";
import { StreamingQueries } from "./streaming-queries.js";
import { Warnings, type WarningsOption } from "./warnings.js";
import { writeStderr } from "./write-stderr.js";

/** In order of increasing verbosity. Each level includes the ones before it. */
export const LOG_LEVELS = ["silent", "error", "warn", "info", "debug"] as const;
/** The least severe kind of message that Volley writes to stderr, or "silent" for none. */
export type LogLevel = (typeof LOG_LEVELS)[number];

const ADVICE_MAX = 100;

export interface ObserverOptions {
  readonly applicationId: string;
  readonly eventLogRotation?: Rotation | undefined;
  /** The directory for the event log file. No file is written by default. */
  readonly eventLogDir?: string | undefined;
  /** Is closed with the observers. */
  readonly uploader?: { close(): Promise<void> } | undefined;
  /** See `Observers.recordsDetails`. */
  readonly recordsDetails?: boolean | undefined;
  /** Whether to show a progress line on stderr. */
  readonly progress: boolean;
  /** The level of Volley's own log messages on stderr. */
  readonly logLevel: LogLevel;
  readonly warnings?: WarningsOption | undefined;
  readonly jobLog?: JobLogOptions | undefined;
  readonly onDefect: (error: unknown) => void;
}

/** An application's event log and its subscribers. */
export class Observers {
  readonly log: EventLog;
  readonly warnings: Warnings;
  readonly status = new StatusTracker();
  readonly streamingQueries = new StreamingQueries();
  readonly listeners: ListenerBus;
  readonly jobLog: JobLog;
  logLevel: LogLevel;
  /** Whether to post the events that only the web UI needs: the configuration, stage plans and closure contents. */
  readonly recordsDetails: boolean;
  readonly #summary = new SummaryBuilder();
  readonly stageAdvisor = new StageAdvisor(
    (advice) => this.advise(advice),
    (message, site) => queueMicrotask(() => this.warnings.once("TOO_FEW_PARTITIONS", message, `partitions of ${site}`)),
  );
  readonly #advised = new Set<string>();
  readonly #file: EventLogFile | undefined;
  readonly #uploader: ObserverOptions["uploader"];
  #progress: { close(): void } | undefined;

  constructor(options: ObserverOptions) {
    this.log = new EventLog(Date.now, options.onDefect);
    this.warnings = new Warnings(this.log, options.warnings);
    this.listeners = new ListenerBus(options.onDefect);
    this.log.subscribe((event) => this.status.add(event));
    this.log.subscribe((event) => this.#summary.add(event));
    this.log.subscribe((event) => this.streamingQueries.add(event));
    this.log.subscribe((event) => this.listeners.add(event));
    for (const advisor of [this.stageAdvisor, new CacheAdvisor((advice) => this.advise(advice))])
      this.log.subscribe((event) => advisor.add(event));
    this.log.subscribe(diagnosticsPublisher(options.applicationId));
    if (options.eventLogDir !== undefined) {
      const file = new EventLogFile(
        options.eventLogDir,
        options.applicationId,
        options.onDefect,
        options.eventLogRotation,
      );
      this.#file = file;
      this.log.subscribeStore(file);
    }
    this.#uploader = options.uploader;
    this.logLevel = options.logLevel;
    this.recordsDetails = options.recordsDetails ?? false;
    this.jobLog = new JobLog(
      options.jobLog ?? { isLocal: true, maxTaskAttempts: 1 },
      (kind, message) => {
        const text = this.log.redactor.redact(message, "message");
        if (kind === "info") this.#print(kind, text, true);
        else this.printWarning(kind, text, true);
      },
      // Appending from inside a subscriber would deliver the events out of order to the other subscribers.
      (code, message) => queueMicrotask(() => this.warnings.always(code, message)),
    );
    this.log.subscribe((event) => {
      // At the default level, a warning stands among the script's own output, and must name its source instead.
      if (event.kind === "log") this.#print(event.level, event.message, this.#prints("info"), event.code);
      else this.jobLog.add(event);
    });
    if (options.progress) this.#startProgress();
  }

  #prints(level: LogLevel): boolean {
    return LOG_LEVELS.indexOf(level) <= LOG_LEVELS.indexOf(this.logLevel);
  }

  /** Prints a background warning without logging it, because the log already has its event, or cannot be written. */
  printWarning(code: WarningCode, message: string, hasTime = false): void {
    const level = this.warnings.treatmentOf(code);
    if (level !== "ignore") this.#print(level, message, hasTime, code);
  }

  #print(level: LogLevel, message: string, hasTime: boolean, code?: string): void {
    if (!this.#prints(level)) return;
    const head = hasTime ? `${new Date().toISOString().replace(/\.\d+/, "")} ${level}` : `volley: ${level}:`;
    writeStderr(`${head} ${stripTerminalEscapes(code === undefined ? message : withCode(code, message))}\n`);
  }

  /** Posts an `advice` event, once per rule and site, so that a loop does not repeat it. */
  advise(advice: Advice): void {
    const id = `${advice.rule} ${advice.site}`;
    if (this.#advised.has(id) || this.#advised.size >= ADVICE_MAX) return;
    this.#advised.add(id);
    // Appending from inside a subscriber would deliver the events out of order to the other subscribers.
    queueMicrotask(() => this.log.append({ kind: "advice", ...advice }));
  }

  /** Returns job, stage, task, time and byte totals since the application started. */
  summary(): RunSummary {
    return this.#summary.summary();
  }

  /** Path of the event log's file, if there is one. */
  get eventLogPath(): string | undefined {
    return this.#file?.path;
  }

  /** Flushes buffered output. Call this after the last event. */
  async close(): Promise<void> {
    this.#progress?.close();
    this.#progress = undefined;
    await Promise.all([this.#file?.close(), this.#uploader?.close()]);
  }

  #startProgress(): void {
    statusLine.acquire();
    const line = new ProgressLine(statusLine);
    const unsubscribe = this.log.subscribe((event) => line.add(event));
    this.#progress = {
      close() {
        unsubscribe();
        line.close();
        statusLine.release();
      },
    };
  }
}
