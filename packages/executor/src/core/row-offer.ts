/**
 * The rows that one task has offered, from their arrival until its owner has their outputs. Each row is in exactly one
 * place: free, claimed by one slot, or finished. Pure: time is a parameter, and work-stealing.ts sends the messages.
 */

import { assert } from "@volley/engine/lib/assert.js";
import type {
  Chunk,
  ChunkResult,
  EncodedRows,
  Offer,
  OwnerStep,
  Reading,
} from "@volley/engine/runtime/stealing/stealing-host.js";

/** The owner reads no further while this many rows are free. */
const FREE_ROWS_MAX = 1 << 16;
/** What a chunk or a batch takes besides its bytes. */
const OVERHEAD_BYTES = 256;
/** No slot joins before rows have waited this long, or for less work than the second figure. */
const WAIT_MS = 20;
const WORK_PER_SLOT_MS = 30;

/** The rows of a batch from index `from` up to `until`. `position` is that of the first of them. */
interface Range {
  readonly batch: EncodedRows;
  readonly from: number;
  readonly until: number;
  readonly position: number;
}

interface Claim extends Range {
  readonly startMs: number;
  readonly calls: number;
}

export class RowOffer {
  readonly offer: Offer;
  /** The offered rows that are not finished. */
  unfinishedRows = 0;
  readonly #ownerId: number;
  readonly #openedMs: number;
  /** In the order of their positions. */
  readonly #free: Range[] = [];
  readonly #slotIdToClaim = new Map<number, Claim>();
  readonly #positionToResult = new Map<number, { result: ChunkResult; isStolen: boolean }>();
  /** The position of the next row for the owner's sink, and that after the last offered row. */
  #head: number;
  #end: number;
  #freeRows = 0;
  #inputBytes = 0;
  #resultBytes = 0;
  /** The time of the finished rows. */
  readonly #measured = { rows: 0, ms: 0 };
  /** Only the owner may claim rows from here on, and only in order, because this one has failed or cannot be transferred. */
  #stopAt = Number.POSITIVE_INFINITY;

  constructor(offer: Offer, ownerId: number, nowMs: number) {
    this.offer = offer;
    this.#ownerId = ownerId;
    this.#openedMs = nowMs;
    this.#head = offer.position;
    this.#end = offer.position;
  }

  add(batch: EncodedRows): void {
    const range = { batch, from: 0, until: batch.ends.length, position: this.#end };
    this.#release(range);
    this.#end += range.until;
    this.unfinishedRows += range.until;
    this.#inputBytes += bytesOf(range);
  }

  /** Returns what the owner does next, or undefined if it must wait for another slot. */
  next(rowsMax: number, reading: Reading, limits: Limits): OwnerStep | undefined {
    const finished = this.#positionToResult.get(this.#head);
    if (finished !== undefined) {
      this.#positionToResult.delete(this.#head);
      this.#resultBytes -= sizeOf(finished.result);
      if (finished.result.kind !== "refused") this.#head += finished.result.rows;
      return { kind: "result", ...finished };
    }
    const read = { kind: "read", bytesMax: limits.bytes - this.#inputBytes } as const;
    const hasRoom = read.bytesMax > 0 && this.#freeRows < FREE_ROWS_MAX && this.#stopAt > this.#end;
    if (this.#head === this.#end || (hasRoom && reading === "first")) return read;
    const chunk = this.claim(this.#ownerId, rowsMax, limits);
    if (chunk !== undefined) return { kind: "compute", chunk, isNext: chunk.position === this.#head };
    return hasRoom && reading === "last" ? read : undefined;
  }

  /** Returns the first free rows, or undefined if the slot may have none now. */
  claim(slotId: number, rowsMax: number, limits: Limits): Chunk | undefined {
    assert(!this.#slotIdToClaim.has(slotId), "a slot has one chunk of an offer at a time");
    const [range] = this.#free;
    if (range === undefined || this.#freeCalls < 1) return undefined;
    const isOwnersNext = slotId === this.#ownerId && range.position === this.#head;
    if (!isOwnersNext && !this.#isStealable(limits)) return undefined;
    const rows = Math.min(rowsMax, range.until - range.from);
    const [taken, rest] = split(range, rows);
    this.#free.splice(0, 1, ...(rest.from < rest.until ? [rest] : []));
    this.#freeRows -= rows;
    const { concurrency } = this.offer;
    const fairCalls = Math.ceil((concurrency ?? 0) / (limits.thieves + 1));
    const calls = Math.min(rows, this.#freeCalls, fairCalls);
    this.#slotIdToClaim.set(slotId, { ...taken, startMs: limits.nowMs, calls });
    return { ...rowsOf(taken), position: taken.position, concurrency: concurrency && calls };
  }

  finish(slotId: number, result: ChunkResult, nowMs: number): void {
    const claim = this.#slotIdToClaim.get(slotId);
    assert(claim !== undefined && result.rows <= claim.until - claim.from, "a slot finishes rows that it has claimed");
    this.#slotIdToClaim.delete(slotId);
    const rows = result.kind === "refused" ? 0 : result.rows;
    const [done, rest] = split(claim, rows);
    this.#release(rest);
    this.unfinishedRows -= rows;
    this.#inputBytes -= bytesOf(done);
    this.#measured.rows += rows;
    this.#measured.ms += result.kind === "computed" ? result.workMs : nowMs - claim.startMs;
    if (result.kind === "failed" || result.kind === "refused") this.#stopAt = Math.min(this.#stopAt, claim.position);
    if (result.kind === "consumed") {
      assert(claim.position === this.#head, "the sink receives rows in order");
      this.#head += rows;
    } else if (rows > 0 || result.kind === "refused") {
      this.#positionToResult.set(claim.position, { result, isStolen: slotId !== this.#ownerId });
      this.#resultBytes += sizeOf(result);
    }
  }

  /** Returns the slots that have a chunk, starting with the one that has had it longest. */
  get claimants(): number[] {
    return [...this.#slotIdToClaim.keys()];
  }

  /** Returns how many more slots would each get enough work to be worth their start. */
  slotsWanted(limits: Limits): number {
    const { nowMs, thieves } = limits;
    const ageMs = nowMs - this.#openedMs;
    if (ageMs < WAIT_MS || !this.#isStealable(limits)) return 0;
    const claims = [...this.#slotIdToClaim.values()];
    const runningMs = claims.reduce((sum, { startMs }) => sum + nowMs - startMs, 0);
    const rowMs = (this.#measured.ms + runningMs) / Math.max(1, this.#measured.rows + claims.length);
    const workMs = this.#freeRows * rowMs;
    // What the first rows took beyond the others is probably the loading of a package or a model.
    const { warmUp, concurrency = Number.POSITIVE_INFINITY } = this.offer;
    const startMs = Math.max(0, warmUp.ms - warmUp.rows * rowMs - ageMs);
    // Rows that wait behind slow ones are worth a slot, however many slots there are already.
    const waitingSlots = thieves + 1 - claims.length;
    const worthwhile = Math.floor(workMs / (WORK_PER_SLOT_MS + startMs / 2));
    return Math.max(0, Math.min(Math.min(worthwhile, this.#freeRows) - waitingSlots, concurrency - thieves - 1));
  }

  /** The row that the owner waits for can always be computed, however many outputs wait behind it. */
  #isStealable({ bytes }: Limits): boolean {
    const position = this.#free[0]?.position ?? Number.POSITIVE_INFINITY;
    return position < this.#stopAt && (this.#resultBytes < bytes || position === this.#head);
  }

  get #freeCalls(): number {
    const { concurrency = Number.POSITIVE_INFINITY } = this.offer;
    return [...this.#slotIdToClaim.values()].reduce((left, { calls }) => left - calls, concurrency);
  }

  #release(range: Range): void {
    if (range.from === range.until) return;
    this.#free.splice(this.#free.findLastIndex(({ position }) => position < range.position) + 1, 0, range);
    this.#freeRows += range.until - range.from;
  }
}

export interface Limits {
  readonly nowMs: number;
  /** The most bytes of rows that wait to be computed, and also of outputs that wait for the owner. */
  readonly bytes: number;
  /** The slots that have joined the owner. */
  readonly thieves: number;
}

function split({ batch, from, until, position }: Range, rows: number): [Range, Range] {
  return [
    { batch, from, until: from + rows, position },
    { batch, from: from + rows, until, position: position + rows },
  ];
}

function bytesOf({ batch: { ends }, from, until }: Range): number {
  return (ends[until - 1] ?? 0) - (ends[from - 1] ?? 0) + (until - from) * ends.BYTES_PER_ELEMENT;
}

function rowsOf({ batch: { bytes, ends, inputFile, inputPositions }, from, until }: Range): EncodedRows {
  const start = ends[from - 1] ?? 0;
  return {
    bytes: bytes.slice(start, ends[until - 1]),
    ends: ends.slice(from, until).map((end) => end - start),
    inputFile,
    inputPositions: inputPositions && { ...inputPositions, offsets: inputPositions.offsets.slice(from, until) },
  };
}

function sizeOf(result: ChunkResult): number {
  return OVERHEAD_BYTES + (result.kind === "computed" ? result.bytes.byteLength : 0);
}
