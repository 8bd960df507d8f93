/**
 * A terminal progress line for running stages, in the style of Spark's console progress bar: `[Stage 3: collect at
 * words.ts:12 =====>      37%, 1,200 done, 95 rows/s, 22 s left]`. It only shows stages that run for a noticeable time, and
 * is cleared when nothing is running.
 */

import type { VolleyEvent } from "./events.js";
import { formatRows } from "./row-progress.js";
import { StageProgress } from "./stage-progress.js";
import { CLEAR } from "./status-line.js";

/** Stages that finish sooner are never shown. */
const SHOW_AFTER_MS = 500;
const REDRAW_MS = 100;
const STAGES_SHOWN_MAX = 2;
const WIDTH_DEFAULT = 80;
/** The rate and the time left are omitted if a stage has fewer columns. */
const ESTIMATE_WIDTH_MIN = 56;
/** The room for the number of a stage and for its bar. */
const HEAD_WIDTH_MIN = 18;
/** Stages share the line only if each gets this many columns. */
const SHARED_WIDTH_MIN = 38;

export interface ProgressTerminal {
  write(text: string): unknown;
  /** Undefined or 0 if the terminal does not report its width. */
  readonly columns?: number;
}

export class ProgressLine {
  readonly #terminal: ProgressTerminal;
  readonly #now: () => number;
  readonly #stages = new Map<number, StageProgress>();
  #timer: NodeJS.Timeout | undefined;
  #shown = false;

  constructor(terminal: ProgressTerminal, now: () => number = Date.now) {
    this.#terminal = terminal;
    this.#now = now;
  }

  /** The event log subscriber. It only updates counts; drawing runs on a timer. */
  add(event: VolleyEvent): void {
    if (event.kind === "stageSubmitted") {
      this.#stages.set(event.stageId, new StageProgress(event));
      this.#timer ??= setInterval(() => this.draw(), REDRAW_MS).unref();
    } else if (event.kind === "stageCompleted") {
      this.#stages.delete(event.stageId);
      if (this.#stages.size === 0) this.#pause();
    } else if (event.kind === "taskStart" || event.kind === "taskProgress" || event.kind === "taskEnd") {
      this.#stages.get(event.stageId)?.add(event);
    }
  }

  draw(): void {
    const now = this.#now();
    const columns = (this.#terminal.columns || WIDTH_DEFAULT) - 1;
    const visible = [...this.#stages.values()]
      .filter((stage) => now - stage.startedMs >= SHOW_AFTER_MS)
      .slice(0, columns < STAGES_SHOWN_MAX * SHARED_WIDTH_MIN ? 1 : STAGES_SHOWN_MAX);
    if (visible.length === 0) return;
    const width = Math.floor(columns / visible.length);
    this.#terminal.write(`${CLEAR}${visible.map((stage) => formatStage(stage, width, now)).join("")}`);
    this.#shown = true;
  }

  close(): void {
    this.#stages.clear();
    this.#pause();
  }

  #pause(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    if (this.#shown) this.#terminal.write(CLEAR);
    this.#shown = false;
  }
}

function formatStage(stage: StageProgress, width: number, now: number): string {
  const { stageId, name, tasks, active, done } = stage;
  const rows = stage.rows.summary();
  const estimated = width < ESTIMATE_WIDTH_MIN ? undefined : stage.estimate(now);
  const estimate = estimated === undefined ? "" : `, ${estimated.rate}, ${estimated.left}`;
  const tail = `${rows === undefined ? `(${done} + ${Math.max(0, active)}) / ${tasks}${estimate}` : formatRows(rows, width - HEAD_WIDTH_MIN)}]`;
  // Names come from user code, so replace control characters before writing to the terminal.
  const head = `[Stage ${stageId}: ${name.replaceAll(/\p{Cc}/gu, "?").slice(0, Math.max(0, width - tail.length - HEAD_WIDTH_MIN))} `;
  if (head.length + tail.length >= width) return `[${tail}`.slice(0, width);
  const bar = Math.max(0, width - head.length - tail.length - 1);
  const filled = tasks === 0 ? bar : Math.floor(bar * (rows?.share ?? done / tasks));
  return `${head}${"=".repeat(Math.max(0, filled - 1))}${filled > 0 ? ">" : ""}${" ".repeat(bar - filled)} ${tail}`.slice(
    0,
    width,
  );
}
