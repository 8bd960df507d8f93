import type { VolleyEvent } from "./events.js";

/** Each name is a series in Prometheus. Beyond this number, the names of ended queries are forgotten, oldest first. */
const NAMES_MAX = 200;

/** What the runs of the streaming queries with one name have reported. */
export interface QueryTotals {
  activeRuns: number;
  lastCommitMs?: number;
  /** When the current step began, if it is a long one. */
  stepStartMs?: number | undefined;
  /** The numbers of the last progress report. */
  last: Readonly<Record<string, number>>;
  inputRows: number;
  lateRows: number;
  badRecords: number;
}

/** Follows the streaming queries of an application, for its metrics. */
export class StreamingQueries {
  readonly nameToTotals = new Map<string, QueryTotals>();
  readonly #computationIdToTotals = new Map<number, QueryTotals>();

  add(event: VolleyEvent): void {
    if (event.kind === "computationStart" && event.library === "streaming") {
      const totals = this.nameToTotals.get(event.name) ?? {
        activeRuns: 0,
        last: {},
        inputRows: 0,
        lateRows: 0,
        badRecords: 0,
      };
      totals.activeRuns++;
      this.nameToTotals.set(event.name, totals);
      this.#computationIdToTotals.set(event.computationId, totals);
      for (const [name, { activeRuns }] of this.nameToTotals) {
        if (this.nameToTotals.size > NAMES_MAX && activeRuns === 0) this.nameToTotals.delete(name);
      }
    } else if (event.kind === "computationEnd") {
      const totals = this.#computationIdToTotals.get(event.computationId);
      if (totals !== undefined) totals.activeRuns--;
      this.#computationIdToTotals.delete(event.computationId);
    } else if (event.kind === "libraryStep") {
      const totals = this.#computationIdToTotals.get(event.computationId ?? -1);
      if (totals !== undefined) totals.stepStartMs = event.startMs;
    } else if (event.kind === "libraryProgress" && event.library === "streaming") {
      const totals = this.#computationIdToTotals.get(event.computationId ?? -1);
      if (totals === undefined) return;
      const { numInputRows = 0, numRowsDroppedByWatermark = 0, numBadRecords = 0 } = event.metrics;
      totals.lastCommitMs = event.timeMs;
      totals.last = event.metrics;
      totals.inputRows += numInputRows;
      totals.lateRows += numRowsDroppedByWatermark;
      totals.badRecords += numBadRecords;
    }
  }
}
