import type { EventOf } from "../../observe/events.js";
import type { Computation, ComputationDetails, Iteration } from "../page-data.js";
import { idleAfterMs, withoutEmptyBatches } from "./empty-batches.js";

/** This many finished computations are kept per library, so that a stream's queries do not displace a model's fit. */
const FINISHED_MAX = 200;
const STEPS_MAX = 400;
const SUMMARY_LENGTH_MAX = 160;
/** The ids of the entries that have no start event begin here. */
const IMPLICIT_IDS = 900_000_000;

interface Entry {
  readonly computation: Computation;
  readonly details: { -readonly [K in keyof ComputationDetails]: ComputationDetails[K] } & { steps: Iteration[] };
  /** Every `stride`-th step is kept, and the last one. */
  stride: number;
  /** When a stream last finished a batch with input, or else its start. */
  lastInputMs: number;
  /** Whether it is in a step that takes long, as when it waits for its sink. */
  isInLongStep?: boolean;
}

/** The queries, fits and graph algorithms of an application. */
export class ComputationsView {
  readonly #entries = new Map<number, Entry>();
  /** Libraries may post progress and plans outside any computation, as all did before computations existed. */
  readonly #implicit = new Map<string, Entry>();
  #implicitCount = 0;

  started(event: EventOf<"computationStart">): void {
    const { computationId, parentId, library, name, text, description, timeMs } = event;
    // A library starts its own parts after an await, where the stack no longer has the user's call.
    const parent = this.#entries.get(parentId ?? -1)?.computation;
    const site = parent?.library === library ? parent.site : event.site;
    this.#add({ computationId, parentId, library, name, site, description, startMs: timeMs, state: "running" }, text);
  }

  ended({ computationId, outcome, message, timeMs }: EventOf<"computationEnd">): void {
    const entry = this.#entries.get(computationId);
    if (entry === undefined) return;
    Object.assign(entry.computation, { state: outcome, endMs: timeMs, error: message });
  }

  /** A context that stops ends its computations, but closes its log before they have noticed. */
  applicationEnded({ timeMs }: EventOf<"applicationEnd">): void {
    for (const computation of this.list()) {
      if (computation.state !== "running") continue;
      computation.state = computation.library === "streaming" ? "stopped" : "cancelled";
      computation.endMs = timeMs;
    }
  }

  stepChanged({ computationId, startMs }: EventOf<"libraryStep">): void {
    const entry = this.#entries.get(computationId ?? -1);
    if (entry !== undefined) entry.isInLongStep = startMs !== undefined;
  }

  /** A stream without input runs no batch, and so reports nothing. Only the time tells that its last rates are over. */
  isIdle({ computationId, library, state, lastStep }: Computation, nowMs: number): boolean {
    const entry = this.#entries.get(computationId);
    if (entry === undefined || library !== "streaming" || state !== "running") return false;
    return entry.isInLongStep !== true && nowMs - entry.lastInputMs >= idleAfterMs(lastStep);
  }

  /** Counts a job for its computation and the enclosing ones, and returns their ids, outermost first. */
  jobStarted({ computationId }: EventOf<"jobStart">): number[] {
    const ids: number[] = [];
    let entry = this.#entries.get(computationId ?? -1);
    // A damaged log could have a cycle.
    while (entry !== undefined && !ids.includes(entry.computation.computationId)) {
      entry.computation.jobCount++;
      ids.unshift(entry.computation.computationId);
      entry = this.#entries.get(entry.computation.parentId ?? -1);
    }
    return ids;
  }

  planned(event: EventOf<"queryPlan">): void {
    const { details, computation } = this.#entryOf(event, event.site);
    Object.assign(details, { plan: event.plan, planStages: event.stages, planOperators: event.operators });
    computation.hasFallback = event.stages?.some(({ fallback }) => fallback !== undefined);
  }

  /** A stream shows its latest batches. An algorithm shows all of its course, with fewer points if it is long. */
  progressed(event: EventOf<"libraryProgress">): void {
    const entry = this.#entryOf(event, "");
    const { computation, details } = entry;
    const step = { timeMs: event.timeMs, metrics: event.metrics };
    if (computation.stepCount > 0 && (computation.stepCount - 1) % entry.stride !== 0) details.steps.pop();
    computation.stepCount++;
    if (event.metrics["numInputRows"] !== 0) entry.lastInputMs = event.timeMs;
    computation.lastStep = step;
    details.steps.push(step);
    if (computation.library === "streaming") computation.lastStep = withoutEmptyBatches(details.steps).at(-1) ?? step;
    if (details.steps.length <= STEPS_MAX) return;
    if (computation.library === "streaming") return void details.steps.shift();
    details.steps = details.steps.filter((_, index) => index % 2 === 0);
    entry.stride *= 2;
  }

  list(): Computation[] {
    return Array.from(this.#entries.values(), ({ computation }) => computation);
  }

  details(computationId: number): ComputationDetails | undefined {
    return this.#entries.get(computationId)?.details;
  }

  #entryOf({ computationId, library, id, timeMs }: EventOf<"queryPlan" | "libraryProgress">, site: string): Entry {
    const own = this.#entries.get(computationId ?? -1);
    if (own?.computation.library === library) return own;
    const key = `${library} ${id}`;
    const entry =
      this.#implicit.get(key) ??
      this.#add({ computationId: IMPLICIT_IDS + this.#implicitCount++, library, name: id, site, startMs: timeMs });
    this.#implicit.set(key, entry);
    entry.computation.endMs = timeMs;
    return entry;
  }

  #add(start: Omit<Computation, "jobCount" | "stepCount" | "summary">, text?: string): Entry {
    const summary = text?.replaceAll(/\s+/g, " ").trim().slice(0, SUMMARY_LENGTH_MAX);
    const entry = {
      computation: { ...start, summary, jobCount: 0, stepCount: 0 },
      details: { text, steps: [] },
      stride: 1,
      lastInputMs: start.startMs,
    };
    this.#entries.set(start.computationId, entry);
    const finished = this.list().filter(({ library, state }) => library === start.library && state !== "running");
    // The second limit is for a log with many names of libraries, or without the ends of computations.
    const [oldest] =
      finished.length > FINISHED_MAX ? finished : this.#entries.size > 10 * FINISHED_MAX ? this.list() : [];
    if (oldest !== undefined) {
      this.#entries.delete(oldest.computationId);
      this.#implicit.delete(`${oldest.library} ${oldest.name}`);
    }
    return entry;
  }
}
