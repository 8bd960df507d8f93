/**
 * How far a task is. Each pipeline counts its rows in a `RowScan`, and its source says what share of the input they are. One
 * scan at a time, the leader, writes to cells that the host reads from another thread. A task sends no message for this.
 * The plan chooses the leader. See `ScanRole`.
 */

import { RUNNING_TASK_IO } from "../../lib/task-warnings.js";
import type { InputPosition } from "./input-position.js";

/** The indices of the cells. */
export const PROGRESS = {
  /** The leader's count, of which `rowsRunning` are not finished yet. */
  rows: 0,
  rowsRunning: 1,
  /** The rows and the share of the task's earlier inputs. The share is NaN if the size of the input is not known. */
  rowsBefore: 2,
  shareBefore: 3,
  sharePerRow: 4,
  /** The rows of asynchronous operators whose calls have failed, and those that had a stored result. */
  rowsFailed: 5,
  rowsReused: 6,
  /** The rows that have been counted and set aside for an offer, but that the host has not received yet. */
  rowsUnsent: 7,
  /** The host changes it many times a second, which spares a task from reading the clock for each row. */
  tick: 8,
  /** The slots of the executor that have no task, as of the last tick. */
  freeSlots: 9,
} as const;
export const PROGRESS_CELLS = 10;

/** Returns the rows that a task has finished, and their share of its input if that is known. It has counted the `offeredRows` too. */
export function readProgress(cells: Float64Array, offeredRows = 0) {
  const cell = (name: keyof typeof PROGRESS) => cells[PROGRESS[name]] as number;
  const rows = Math.max(0, cell("rows") - Math.max(cell("rowsRunning"), offeredRows + cell("rowsUnsent")));
  const share = cell("shareBefore") + rows * cell("sharePerRow");
  const rowsFailed = cell("rowsFailed");
  const rowsReused = cell("rowsReused");
  const rowsDone = Math.max(0, cell("rowsBefore") + rows - rowsFailed - rowsReused);
  // A join can have many more rows than its input, which then says nothing about the rest.
  return { rowsDone, rowsFailed, rowsReused, share: share >= 0 && share < 1.1 ? Math.min(1, share) : undefined };
}

/** How long the rows of a pipeline may take. */
export const ROW_COST = { quick: 0, functions: 1, calls: 2 } as const;
export type RowCost = (typeof ROW_COST)[keyof typeof ROW_COST];

/**
 * The pipeline that reads the task's input leads, unless a later one knows its own number of rows, and the earlier rows are quick or
 * cost less. Other
 * pipelines, such as that of a writer, never lead.
 */
export interface ScanRole {
  readonly cost: RowCost;
  readonly knowsSize: boolean;
}

const QUICK: ScanRole = { cost: ROW_COST.quick, knowsSize: false };

export class TaskProgress {
  readonly cells: Float64Array;
  /** The pipelines that are running. Each has been started by one that is listed before it. */
  readonly open: RowScan[] = [];
  leader: RowScan | undefined;
  /** Set by the task. It is called before the first row after each tick. */
  onTick: (() => void) | undefined;
  /** Set by the task. It is called when a pipeline has finished 2, 4, 8, ... rows. */
  onDoubledRows: ((rows: number) => void) | undefined;

  constructor(cells: Float64Array = new Float64Array(PROGRESS_CELLS)) {
    this.cells = cells.fill(0, 0, PROGRESS.tick);
    cells[PROGRESS.shareBefore] = Number.NaN;
  }

  startScan(role = QUICK): RowScan {
    const scan = new RowScan(this, this.open.at(-1), role);
    this.open.push(scan);
    scan.lead();
    return scan;
  }
}

/** Returns the scan of the innermost running pipeline, for its source. Outside a task, nothing reads the result. */
export function currentScan(): RowScan {
  const io = (globalThis as { [RUNNING_TASK_IO]?: { progress: TaskProgress } })[RUNNING_TASK_IO];
  return io?.progress.open.at(-1) ?? unreadScan();
}

/** Returns a scan for rows that are counted elsewhere, or not at all. */
export function unreadScan(): RowScan {
  return new TaskProgress().startScan();
}

/** A part of an input, as shares of the whole. */
interface Span {
  readonly start: number;
  readonly width: number;
}

const LONG_QUERY_MS = 1_000;
const WHOLE: Span = { start: 0, width: 1 };
const UNREAD_CELLS = new Float64Array(PROGRESS_CELLS);

export class RowScan {
  /** The rows that the pipeline has begun. */
  rows = 0;
  /** The stored bytes for each byte that the source has read from its current file, which may be compressed. */
  storedPerByte = 1;
  /** Set by a reader of records. It returns the position of the row that the reader has yielded last. */
  locateRow: (() => InputPosition) | undefined;
  readonly #task: TaskProgress;
  readonly #shared: Float64Array;
  readonly #consumer: RowScan | undefined;
  /** This scan's part of the task's input, and the current file's or partition's part of this scan's. */
  #span: Span;
  #part = WHOLE;
  #input: RowScan | undefined;
  #rowsBefore: number;
  #rowsOfInputs = 0;
  #cells: Float64Array = UNREAD_CELLS;
  #seenTick: number;
  #nextDoubling = 2;
  /** The share at the end of the batches so far, and their rows. */
  #shareRead = Number.NaN;
  #rowsRead = 0;
  #rowsAtShare = 0;
  #expectedRows = Number.NaN;
  #position: (() => number) | undefined;
  /** Set if rows do not finish one after the other. */
  #finishedRows: number | undefined;
  #runningRows = 1;
  #hasEnded = false;
  /** Whether a later pipeline is counted instead. */
  readonly #isHidden: boolean;
  /** An earlier pipeline leads only if its rows cost at least this much. */
  readonly #costToLead: number;
  #hasInputLed = false;
  readonly #hasSlowRows: boolean;
  #firstShownMs: number | undefined;
  #shareOfQuery = 0;

  constructor(task: TaskProgress, consumer: RowScan | undefined, { cost, knowsSize }: ScanRole) {
    const costToLead = consumer === undefined ? ROW_COST.quick : consumer.#costToLead;
    this.#hasSlowRows = cost !== ROW_COST.quick;
    this.#isHidden = cost < costToLead;
    this.#costToLead = knowsSize ? Math.max(cost, ROW_COST.functions) : ROW_COST.quick;
    if (this.#isHidden) this.#costToLead = costToLead;
    for (let later = consumer; later !== undefined && !this.#isHidden; later = later.#consumer)
      later.#hasInputLed = true;
    this.#task = task;
    this.#shared = task.cells;
    this.#seenTick = task.cells[PROGRESS.tick] as number;
    this.#consumer = consumer;
    this.#span = consumer === undefined ? WHOLE : within(consumer.#span, consumer.#part);
    this.#rowsBefore = consumer === undefined ? 0 : consumer.#rowsBefore + consumer.#rowsOfInputs;
    if (consumer !== undefined) consumer.#input = this;
  }

  /** Counts a row before its functions run. It must stay small enough for V8 to inline. */
  next(): void {
    if (this.rows === this.#nextDoubling) this.#onDoubledRows();
    this.rows++;
    this.#cells[PROGRESS.rows] = this.rows;
    if (this.#shared[PROGRESS.tick] !== this.#seenTick) this.#onTick();
  }

  /** Counts a whole batch, for a pipeline whose rows cannot take long. */
  skip(rows: number): void {
    this.rows += rows;
    this.#cells[PROGRESS.rows] = this.rows;
  }

  /** Counts rows that finish in any order. From the first call on, only these are progress. */
  finish(rows: number): void {
    this.#finishedRows = (this.#finishedRows ?? 0) + rows;
    this.lead();
  }

  /** Says how many of the counted rows are not finished, if that can be more than one. */
  setRunningRows(rows: number): void {
    this.#runningRows = rows;
    this.lead();
  }

  /** Keeps the rows so far, which end at this share of the input, and counts another kind of rows for the rest of it. */
  restartAt(share: number): void {
    const start = shareIn(this.#span, share);
    this.#span = { start, width: this.#span.start + this.#span.width - start };
    this.#rowsBefore += this.rows;
    this.rows = 0;
    this.#expectedRows = Number.NaN;
  }

  end(): void {
    this.#task.open.splice(this.#task.open.lastIndexOf(this), 1);
    this.#hasEnded = true;
    this.#position = undefined;
    if (!Number.isNaN(this.#expectedRows)) this.#expectedRows = this.rows;
    if (this.#consumer !== undefined && this.#consumer.#part !== WHOLE) this.#consumer.#rowsOfInputs += this.rows;
    if (this.#task.leader === this) this.lead();
  }

  // A source uses one of the following ways to say how large its input is.

  /** The source has exactly this many rows. */
  expect(rows: number): void {
    if (this.#shareOfQuery > 0) this.restartAt(this.#shareOfQuery);
    this.#shareOfQuery = 0;
    this.#position = undefined;
    this.#shareRead = Number.NaN;
    this.#expectedRows = rows;
    this.lead();
  }

  /** The next batch ends at this share of the current part. */
  reach(share: number): void {
    this.#shareRead = shareIn(this.#part, share);
    this.#rowsAtShare = 0;
  }

  /** The share of `reach` is reached only after this many further rows, which may come in several batches. */
  startBlock(rows: number): void {
    this.#rowsAtShare = this.#rowsRead + rows;
  }

  /** The next batch has this many rows. */
  startBatch(rows: number): void {
    this.#rowsRead += rows;
    if (this.#shareRead > 0) this.#expectedRows = Math.max(this.#rowsRead, this.#rowsAtShare) / this.#shareRead;
    this.lead();
  }

  /** `position` returns the share of the current part that the rows so far have come from. */
  follow(position: () => number): void {
    this.#position = position;
    this.lead();
  }

  /**
   * A native engine has done this share of the work, and has no rows to show yet. If slow rows follow, a long query counts as half of
   * the task, and a short one as nothing.
   */
  showShare(share: number): void {
    const nowMs = this.#shared[PROGRESS.tick] as number;
    if (share > 0) this.#firstShownMs ??= nowMs;
    const isLong = nowMs - (this.#firstShownMs ?? nowMs) > LONG_QUERY_MS;
    if (this.#hasSlowRows && isLong) this.#shareOfQuery = share / 2;
    this.lead();
    if (this.#task.leader !== this) return;
    this.#shared[PROGRESS.shareBefore] = shareIn(this.#span, this.#hasSlowRows ? this.#shareOfQuery : share);
  }

  /** Yields files or partitions, and makes each the current part in its turn. */
  *parts<T>(parts: readonly T[], sizeOf: (part: T) => number = () => 1): Generator<T> {
    const total = parts.reduce((sum, part) => sum + sizeOf(part), 0) || 1;
    let start = 0;
    for (const part of parts) {
      this.#part = { start, width: sizeOf(part) / total };
      start += this.#part.width;
      this.#hasInputLed = false;
      yield part;
    }
  }

  /** The share of its input that the pipeline before this one has passed on, or NaN. */
  get shareOfInput(): number {
    const input = this.#input;
    if (input === undefined) return Number.NaN;
    if (input.#hasEnded) return 1;
    // A row that becomes many is not passed on until the next one begins.
    const passed = this.rows > 2 * input.rows ? input.rows - 1 : input.rows;
    const own = passed / input.#estimateRows();
    return Number.isNaN(own) ? shareIn(input.#part, input.shareOfInput) : own;
  }

  /** Like `shareOfInput`, but includes the row that has just been passed on. */
  get shareOfInputBegun(): number {
    const input = this.#input;
    if (input === undefined || input.#hasEnded) return this.shareOfInput;
    return input.rows / input.#estimateRows() || this.shareOfInput;
  }

  /** Makes this scan the one that the host sees, if its role allows that. */
  lead(): void {
    const { leader } = this.#task;
    if (!this.#mayLead(leader)) return;
    if (leader !== undefined) leader.#cells = UNREAD_CELLS;
    this.#task.leader = this;
    const cells = this.#shared;
    const isSerial = this.#finishedRows === undefined;
    if (isSerial) this.#cells = cells;
    const expectedRows = this.#estimateRows();
    cells[PROGRESS.rows] = this.#finishedRows ?? this.rows;
    cells[PROGRESS.rowsRunning] = isSerial && !this.#hasEnded ? this.#runningRows : 0;
    cells[PROGRESS.rowsBefore] = this.#rowsBefore;
    cells[PROGRESS.shareBefore] = expectedRows > 0 ? this.#span.start : Number.NaN;
    cells[PROGRESS.sharePerRow] = expectedRows > 0 ? this.#span.width / expectedRows : 0;
  }

  /** After its input, a pipeline leads only if it would have led instead of a quicker input. */
  #mayLead(leader: RowScan | undefined): boolean {
    if (this.#isHidden) return false;
    if (!this.#hasInputLed || leader === this) return true;
    return this.#costToLead !== ROW_COST.quick && leader !== undefined && leader.#hasEnded;
  }

  #estimateRows(): number {
    const share = this.#position === undefined ? 0 : shareIn(this.#part, this.#position());
    if (share > 0 && this.rows > 0) this.#expectedRows = this.rows / share;
    return this.#expectedRows;
  }

  #onTick(): void {
    this.#seenTick = this.#shared[PROGRESS.tick] as number;
    this.#task.onTick?.();
    this.lead();
  }

  #onDoubledRows(): void {
    // The number stays a small integer for V8.
    this.#nextDoubling = this.rows < 2 ** 29 ? 2 * this.rows : -1;
    this.#task.onDoubledRows?.(this.rows);
  }
}

function shareIn({ start, width }: Span, share: number): number {
  return start + width * Math.min(1, share);
}

function within(outer: Span, inner: Span): Span {
  return { start: shareIn(outer, inner.start), width: outer.width * inner.width };
}
