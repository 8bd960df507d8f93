import { setImmediate, setTimeout } from "node:timers/promises";
import { checkOptions, deserialize, serialize, userFunctionError } from "volley/extend";
import { showValue, withChecksum } from "volley/internal";
import { verified } from "../checkpoint/checksum.js";
import { removeOldEntries, sequenceOf } from "../checkpoint/retention.js";
import { invalidArgument, requireCount } from "../core/arguments.js";
import { type Duration, parsePositiveDuration } from "../core/duration.js";
import type { Offset } from "../core/log-records.js";
import { BuiltInSource, distribute, type ReaderContext, type SourceReader } from "./source.js";

/** The options of `iterableSource`. */
export interface IterableSourceOptions {
  /** The largest number of rows in one batch. The default is 10,000. */
  readonly maxRowsPerTrigger?: number | undefined;
  /**
   * For a table, how long the stream of a join waits while the iterable keeps having more rows ready. The query then warns,
   * and the stream waits only for the rows that were read ahead. The default is one minute, and no limit for an array.
   */
  readonly catchUpTimeout?: Duration | undefined;
}

type Rows<T> = AsyncIterable<T> | Iterable<T>;

/** An iterable cannot tell what it holds, so with `availableNow` it is finished once it has been silent this long. */
const SILENCE_MS = 1000;
const SILENCE_CHECK_MS = 10;
/** The stream of a join waits at most this long in total for the first rows of a table, which may never be silent. */
const TABLE_WAIT_MS = 5000;
/** An endless iterable looks like a long backlog, so only time tells them apart. */
const CATCH_UP_TIMEOUT_MS = 60_000;

interface Limits {
  readonly maxRows: number;
  readonly catchUpTimeoutMs: number;
}

/**
 * Creates a source of the rows of an async iterable, in order. The driver reads at most two batches ahead of the sink,
 * and logs each batch's rows in the checkpoint before it uses them, so they must be plain data. A query that stops or
 * fails commits the rows that it has read ahead, or leaves them in the checkpoint. Only a crash loses them. When the iterable ends, the query ends.
 *
 * @throws USER_FUNCTION_FAILED from the query if the iterable throws, after the earlier rows have been committed
 * @example readStream(vc, iterableSource(createInterface({ input: process.stdin })))
 */
export function iterableSource<T>(rows: Rows<T>, options: IterableSourceOptions = {}): BuiltInSource<T> {
  if (typeof rows !== "object" || rows === null || !(Symbol.asyncIterator in rows || Symbol.iterator in rows))
    throw invalidArgument(`iterableSource takes an async iterable, such as a stream, not ${showValue(rows)}`);
  checkOptions(options, "iterableSource", ["maxRowsPerTrigger", "catchUpTimeout"]);
  requireCount(options.maxRowsPerTrigger, "iterableSource: maxRowsPerTrigger");
  const { maxRowsPerTrigger: maxRows = 10_000, catchUpTimeout } = options;
  let catchUpTimeoutMs = Array.isArray(rows) ? Number.POSITIVE_INFINITY : CATCH_UP_TIMEOUT_MS;
  if (catchUpTimeout !== undefined)
    catchUpTimeoutMs = parsePositiveDuration(catchUpTimeout, "iterableSource: catchUpTimeout");
  return new IterableSource(rows, { maxRows, catchUpTimeoutMs });
}

class IterableSource<T> extends BuiltInSource<T> {
  readonly kind = "iterableSource";
  readonly #rows: Rows<T>;
  readonly #limits: Limits;

  constructor(rows: Rows<T>, limits: Limits) {
    super();
    this.#rows = rows;
    this.#limits = limits;
  }

  open(context: ReaderContext): SourceReader<T> {
    return new IterableReader(context, this.#rows, this.#limits);
  }
}

/** The log entry that an offset names, and how many of its rows it covers if that is not all of them. */
function parseOffset(offset: Offset): [name: string, count: number | undefined] {
  const [name, count] = String(offset).split("#");
  return [name!, count === undefined ? undefined : Number(count)];
}

/** The rows that a run has left uncommitted. They follow the offset `start`, and the batch `pending` has the first ones. */
interface LeftRows<T> {
  readonly start: Offset;
  readonly pending: { readonly name: string; readonly count: number } | undefined;
  readonly rows: readonly T[];
}

/** An offset is the name of the log entry that holds a batch's rows. If a restart has split the batch, "#count" follows. */
class IterableReader<T> implements SourceReader<T> {
  hasEnded = false;
  readonly #query: ReaderContext;
  readonly #iterator: AsyncIterator<T> | Iterator<T>;
  /** An array still has the rows that were read. */
  readonly #consumesRows: boolean;
  /** The offset that `#buffer` follows. It is undefined until the buffer has the rows that the last run has left. */
  #start: Offset;
  readonly #maxRows: number;
  readonly #catchUpTimeoutMs: number;
  /** The rows that are not committed yet. `#pending` is a prefix of them. */
  readonly #buffer: T[] = [];
  #pending: { readonly name: string; readonly rows: readonly T[] } | undefined;
  #isReading = false;
  #isDone = false;
  #failure: { readonly error: unknown } | undefined;
  #endsWhenSilent = false;
  #isDraining = false;
  #tableWaitMs = TABLE_WAIT_MS;
  /** How many rows of `#buffer` were read before the rows of the stream that is waiting. */
  #owedRows = 0;
  /** Set from when a stream first waits for a backlog until a batch takes the last row of that backlog. */
  #backlog: { readonly sinceMs: number; hasTimedOut: boolean } | undefined;

  constructor(query: ReaderContext, rows: Rows<T>, { maxRows, catchUpTimeoutMs }: Limits) {
    this.#query = query;
    this.#iterator = Symbol.asyncIterator in rows ? rows[Symbol.asyncIterator]() : rows[Symbol.iterator]();
    this.#consumesRows = !Array.isArray(rows);
    this.#maxRows = maxRows;
    this.#catchUpTimeoutMs = catchUpTimeoutMs;
  }

  get holdsRows(): boolean {
    return this.#consumesRows && this.#buffer.length > 0;
  }

  async limitToAvailable(): Promise<void> {
    this.#endsWhenSilent = true;
  }

  beginRound(): void {
    this.#owedRows = this.#buffer.length;
  }

  stopReading(): void {
    this.#isDraining = true;
  }

  async poll(start: Offset): Promise<Offset> {
    if (this.#pending?.name === start) this.#owedRows -= this.#buffer.splice(0, this.#pending?.rows.length).length;
    this.#pending = undefined;
    if (parseOffset(start)[1] !== undefined) return this.replan(start, start);
    if (this.#start === undefined) await this.#takeLeftRows(start);
    this.#start = start;
    if (!this.#isReading) void this.#readAhead();
    // Lets the iterable deliver the rows that it has ready.
    await setImmediate();
    if (this.#endsWhenSilent && !this.#isDraining) await this.#waitForRows();

    if (this.#buffer.length === 0 && this.#failure !== undefined) throw this.#failure.error;
    if (this.#buffer.length < this.#maxRows) this.#backlog = undefined;
    this.hasEnded = this.#buffer.length === 0 && (this.#isDone || this.#endsWhenSilent);
    if (this.#buffer.length === 0) return start;
    const sequence = start === null ? 0 : sequenceOf(start as string) + 1;
    this.#pending = { name: `${sequence}-${this.#query.log.epoch}`, rows: this.#buffer.slice(0, this.#maxRows) };
    return this.#pending.name;
  }

  async hasMore(end: Offset): Promise<boolean> {
    const taken = this.#pending?.rows.length ?? 0;
    if (parseOffset(end)[1] !== undefined || this.#owedRows > taken) return true;
    if (this.#buffer.length > taken) return this.#waitsForBacklog();
    if (this.#tableWaitMs <= 0 || this.#isDraining) return false;
    if (!this.#isReading) void this.#readAhead();
    const startedAt = performance.now();
    await this.#waitForRows(taken);
    const hasMore = this.#buffer.length > taken;
    // After the first silence, only the rows that the iterable has ready count as written.
    this.#tableWaitMs = hasMore ? this.#tableWaitMs - (performance.now() - startedAt) : 0;
    if (hasMore && this.#tableWaitMs <= 0)
      this.#query.warn(
        "STREAM_TABLE_INCOMPLETE",
        "starts to join a table whose iterable has not been silent yet, so the table may lack keys",
      );
    return hasMore;
  }

  async replan(start: Offset, end: Offset): Promise<Offset> {
    const [name] = parseOffset(end);
    const count = (parseOffset(start)[1] ?? 0) + this.#maxRows;
    return count < (await this.#loggedRows(name)).length ? `${name}#${count}` : name;
  }

  async logBatch(): Promise<void> {
    if (this.#pending === undefined) return;
    const { directory, prefix } = this.#query.log;
    await directory.write(`${prefix}/${this.#pending.name}`, withChecksum([serialize(this.#pending.rows)]));
    await removeOldEntries(directory, prefix, sequenceOf(this.#pending.name));
  }

  async read(start: Offset, end: Offset) {
    if (this.#pending !== undefined && this.#pending.name === end) return distribute(this.#query, this.#pending.rows);
    const [name, count] = parseOffset(end);
    return distribute(this.#query, (await this.#loggedRows(name)).slice(parseOffset(start)[1], count));
  }

  async close(): Promise<void> {
    await Promise.all([this.#leaveRows(), this.#closeIterator()]);
  }

  get #leftRowsName(): string {
    return `${this.#query.log.prefix}-left`;
  }

  async #leaveRows(): Promise<void> {
    if (!this.holdsRows || this.#start === undefined) return;
    const pending = this.#pending && { name: this.#pending.name, count: this.#pending.rows.length };
    const left: LeftRows<T> = { start: this.#start, pending, rows: this.#buffer };
    await this.#query.log.directory.write(this.#leftRowsName, withChecksum([serialize(left)]));
  }

  /** The rows of an earlier run than the last follow an older offset, and have been taken already. */
  async #takeLeftRows(start: Offset): Promise<void> {
    const { directory } = this.#query.log;
    const bytes = await directory.read(this.#leftRowsName);
    if (bytes === undefined) return;
    const left = deserialize(verified(bytes, `${directory.path}/${this.#leftRowsName}`)) as LeftRows<T>;
    if (start !== left.start && start !== left.pending?.name) return;
    for (const row of left.rows.slice(start === left.start ? 0 : left.pending?.count)) this.#buffer.push(row);
  }

  async #closeIterator(): Promise<void> {
    if (this.#isDone) return;
    this.#isDone = true;
    const closing = Promise.resolve(this.#iterator.return?.());
    // A generator handles `return` only after the pending `next`, which may never settle. By then, the query has ended
    // and cannot report an error.
    if (this.#isReading) closing.catch(() => {});
    else await closing;
  }

  #waitsForBacklog(): boolean {
    this.#backlog ??= { sinceMs: performance.now(), hasTimedOut: false };
    if (performance.now() - this.#backlog.sinceMs < this.#catchUpTimeoutMs) return true;
    if (!this.#backlog.hasTimedOut)
      this.#query.warn(
        "STREAM_TABLE_INCOMPLETE",
        "joins a table whose iterable has more rows ready than the query can read, so the table may lack keys or have " +
          "old values. To wait longer, raise the catchUpTimeout of iterableSource",
      );
    this.#backlog.hasTimedOut = true;
    this.#tableWaitMs = 0;
    return false;
  }

  async #loggedRows(entry: string): Promise<T[]> {
    const { directory, prefix } = this.#query.log;
    const name = `${prefix}/${entry}`;
    return deserialize(verified(await directory.read(name), `${directory.path}/${name}`)) as T[];
  }

  /** Never rejects. */
  async #readAhead(): Promise<void> {
    this.#isReading = true;
    try {
      while (!this.#isDone && !this.#isDraining && this.#buffer.length < 2 * this.#maxRows) {
        const next = await this.#iterator.next();
        if (next.done) this.#isDone = true;
        else this.#buffer.push(next.value);
        this.#query.wake();
      }
    } catch (error) {
      this.#isDone = true;
      this.#failure = { error: userFunctionError("iterableSource", error) };
      this.#query.wake();
    } finally {
      this.#isReading = false;
    }
  }

  async #waitForRows(taken = 0): Promise<void> {
    for (let waitedMs = 0; waitedMs < SILENCE_MS; waitedMs += SILENCE_CHECK_MS) {
      if (this.#buffer.length > taken || this.#isDone || this.hasEnded) return;
      await setTimeout(SILENCE_CHECK_MS, undefined, { signal: this.#query.signal });
    }
  }
}
