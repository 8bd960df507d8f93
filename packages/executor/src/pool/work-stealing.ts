/** The main thread's side of work stealing: it keeps the offers of all tasks, and answers their owners and thieves. */

import { type Failure, VolleyError } from "@volley/engine/lib/errors.js";
import type { Theft, ThiefReport } from "@volley/engine/runtime/stealing/stealing-host.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import { type Limits, RowOffer } from "../core/row-offer.js";
import { errorOf } from "../shared/failure.js";
import type { StealingRequest } from "../shared/slot-messages.js";

interface Entry {
  readonly task: TaskSpec;
  readonly rows: RowOffer;
  /** A slot that is still loading its functions has no rows, so the owner neither waits for it nor fails with it. */
  readonly thieves: Map<number, "starting" | "working">;
  readonly reports: ThiefReport[];
  state: "open" | "unjoinable" | "closing";
  failure?: Failure;
}

/** The answer to a request that must be tried again when something has changed. */
const LATER = Symbol("later");

export class WorkStealing {
  readonly #bytesMax: number;
  readonly #hasWaitingTasks: () => boolean;
  readonly #idToEntry = new Map<number, Entry>();
  /** Each returns whether it has answered its slot. */
  readonly #slotIdToRetry = new Map<number, () => boolean>();
  #lastId = 0;

  /** All offers together hold about `bytesMax` of rows, and as much of outputs. */
  constructor(bytesMax: number, hasWaitingTasks: () => boolean) {
    this.#bytesMax = bytesMax;
    this.#hasWaitingTasks = hasWaitingTasks;
  }

  serve(slotId: number, task: TaskSpec, request: StealingRequest): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#slotIdToRetry.set(slotId, () => {
        try {
          const answer = this.#answer(slotId, task, request);
          if (answer === LATER) return false;
          resolve(answer);
        } catch (error) {
          reject(error);
        }
        return true;
      });
      this.wake();
    });
  }

  /** Answers the requests that no longer have to wait. One answer can make another possible. */
  wake(): void {
    for (let waiting = Number.NaN; waiting !== this.#slotIdToRetry.size;) {
      waiting = this.#slotIdToRetry.size;
      for (const [slotId, retry] of this.#slotIdToRetry) {
        if (retry()) this.#slotIdToRetry.delete(slotId);
      }
    }
  }

  get slotsWanted(): number {
    let wanted = 0;
    for (const entry of this.#idToEntry.values()) wanted += this.#wantedBy(entry);
    return wanted;
  }

  /** Assigns an idle slot to the offer with the most work for each of its slots, if any needs one. */
  recruit(slotId: number, canRun: (task: TaskSpec) => boolean): { task: TaskSpec; theft: Theft } | undefined {
    const need = ([, entry]: [number, Entry]) => this.#wantedBy(entry) / (entry.thieves.size + 1);
    const [best] = [...this.#idToEntry]
      .filter((it) => need(it) > 0 && canRun(it[1].task))
      .sort((a, b) => need(b) - need(a));
    if (best === undefined) return undefined;
    const [offerId, { task, rows, thieves }] = best;
    thieves.set(slotId, "starting");
    return { task, theft: { offerId, work: rows.offer.work } };
  }

  /** A thief has ended. `failure` fails its owner. With neither that nor a report, its thread could not run the stage. */
  leave(slotId: number, { offerId }: Theft, { report, failure }: { report?: ThiefReport; failure?: Failure }): void {
    this.#slotIdToRetry.delete(slotId);
    const entry = this.#idToEntry.get(offerId);
    if (entry === undefined) return;
    const hadRows = entry.thieves.get(slotId) === "working";
    entry.thieves.delete(slotId);
    if (hadRows && report !== undefined) entry.reports.push(report);
    if (hadRows && failure !== undefined) entry.failure ??= failure;
    if (failure !== undefined && entry.state === "open") entry.state = "unjoinable";
    this.wake();
  }

  /** Drops the offers of a task that has ended or is being cancelled. Returns the slots that still have rows of it. */
  withdraw(taskId: number): number[] {
    const working: number[] = [];
    for (const [offerId, entry] of this.#idToEntry) {
      if (entry.task.taskId !== taskId) continue;
      working.push(...workingThievesOf(entry));
      this.#idToEntry.delete(offerId);
    }
    this.wake();
    return working;
  }

  /** Returns the rows that a task has counted but that are not finished, the slots that are computing some, and how many have joined it. */
  statusOf(taskId: number): { unfinishedRows: number; slotIds: number[]; thieves: number } {
    const offers = [...this.#idToEntry.values()].filter(({ task }) => task.taskId === taskId);
    const unfinishedRows = offers.reduce((sum, { rows }) => sum + rows.unfinishedRows, 0);
    const thieves = offers.reduce((sum, entry) => sum + entry.thieves.size, 0);
    return { unfinishedRows, thieves, slotIds: [...new Set(offers.flatMap(({ rows }) => rows.claimants))] };
  }

  #answer(slotId: number, task: TaskSpec, request: StealingRequest): unknown {
    if (request.step === "open") {
      this.#lastId++;
      const rows = new RowOffer(request.offer, slotId, performance.now());
      this.#idToEntry.set(this.#lastId, { task, rows, thieves: new Map(), reports: [], state: "open" });
      return this.#lastId;
    }
    const entry = this.#idToEntry.get(request.offerId);
    if (request.step === "claim") return entry && this.#claim(slotId, entry, request.rowsMax);
    if (entry === undefined) throw new VolleyError("CANCELLED", "the task has ended");
    if (entry.failure !== undefined) throw errorOf(entry.failure);
    switch (request.step) {
      case "add":
        for (const batch of request.rows) entry.rows.add(batch);
        return undefined;
      case "next":
        return entry.rows.next(request.rowsMax, request.reading, this.#limitsOf(entry)) ?? LATER;
      case "finish":
        return entry.rows.finish(slotId, request.result, performance.now());
      case "close":
        entry.state = "closing";
        for (const thief of entry.thieves.keys()) {
          if (this.#slotIdToRetry.get(thief)?.() === true) this.#slotIdToRetry.delete(thief);
        }
        if (workingThievesOf(entry).length > 0) return LATER;
        this.#idToEntry.delete(request.offerId);
        return entry.reports;
    }
  }

  #claim(slotId: number, entry: Entry, rowsMax: number): unknown {
    if (entry.state === "closing" || entry.failure !== undefined || this.#hasWaitingTasks()) return undefined;
    const chunk = entry.rows.claim(slotId, rowsMax, this.#limitsOf(entry));
    if (chunk !== undefined) entry.thieves.set(slotId, "working");
    // It stays for the owner's next rows, which spares it from loading the functions again, unless it is needed elsewhere.
    const isNeeded = () => [...this.#idToEntry.values()].some((other) => other !== entry && this.#wantedBy(other) > 0);
    return chunk ?? (isNeeded() ? undefined : LATER);
  }

  #wantedBy(entry: Entry): number {
    return entry.state === "open" ? entry.rows.slotsWanted(this.#limitsOf(entry)) : 0;
  }

  #limitsOf({ thieves }: Entry): Limits {
    return { nowMs: performance.now(), bytes: this.#bytesMax / this.#idToEntry.size, thieves: thieves.size };
  }
}

function workingThievesOf({ thieves }: Entry): number[] {
  return [...thieves].filter(([, state]) => state === "working").map(([slotId]) => slotId);
}
