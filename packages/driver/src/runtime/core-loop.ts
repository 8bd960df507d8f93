import { VolleyError } from "@volley/engine/lib/errors.js";
import type { CoreEvent, Instruction } from "../core/events.js";
import type { SchedulerCore } from "./scheduler-core.js";
import type { PendingTaskOutput } from "./task-end.js";

export interface QueuedEvent {
  readonly event: CoreEvent;
  /** The result, accumulator updates and metrics of a finished task. */
  readonly end?: PendingTaskOutput | undefined;
  /** Like `end`, for the tasks in a batch. */
  readonly ends?: readonly PendingTaskOutput[] | undefined;
  /** Called after the event is processed, with promises for the messages that it sent to executors. */
  readonly done?: ((sent: readonly Promise<void>[]) => void) | undefined;
}

export interface CoreLoopHost {
  perform(instruction: Instruction): void;
  /** Called when the queue has been drained, so that buffered messages can be sent. */
  turnEnded(): void;
  /** Called when the scheduler violates an invariant. Running jobs can no longer be trusted to finish. */
  onInternalError(error: VolleyError): void;
}

/**
 * The scheduler core's single, synchronous event queue. Events posted during a step are processed after it. After the
 * first internal error, no more events are passed to the core.
 */
export class CoreLoop {
  /** Task results not yet accepted or discarded. Those of a barrier stage wait for its last task. */
  readonly #ends = new Map<number, PendingTaskOutput>();
  #decided: number[] = [];
  readonly #core: SchedulerCore;
  readonly #host: CoreLoopHost;
  readonly #queue: QueuedEvent[] = [];
  #sent: Promise<void>[] = [];
  #draining = false;
  #broken: VolleyError | undefined;

  constructor(core: SchedulerCore, host: CoreLoopHost) {
    this.#core = core;
    this.#host = host;
  }

  get broken(): VolleyError | undefined {
    return this.#broken;
  }

  /** Returns a task's result if the core has not yet accepted or discarded it. */
  end(taskId: number): PendingTaskOutput | undefined {
    return this.#ends.get(taskId);
  }

  /** Drops a task's result after the current step, because the step's notifications may still refer to it. */
  forgetEnd(taskId: number): void {
    this.#decided.push(taskId);
  }

  /** Called when no job is running. Any remaining results arrived too late to be used. */
  forgetEnds(): void {
    this.#ends.clear();
  }

  post(event: CoreEvent, end?: PendingTaskOutput): void {
    this.postAll([{ event, end }]);
  }

  postAll(events: readonly QueuedEvent[]): void {
    for (const queued of events) this.#queue.push(queued);
    this.#drain();
  }

  /** Processes the events as one step. Tasks are assigned only at its end, so each executor gets one launch message. */
  postBatch(events: readonly QueuedEvent[]): void {
    if (events.length < 2) return this.postAll(events);
    const ends = events.flatMap(({ end }) => (end === undefined ? [] : [end]));
    this.postAll([{ event: { type: "batch", events: events.map(({ event }) => event) }, ends }]);
  }

  /** Resolves when the event has been processed and the messages that it sent have been delivered. */
  async postAndSend(event: CoreEvent): Promise<void> {
    const sent = await new Promise<readonly Promise<void>[]>((done) => this.postAll([{ event, done }]));
    await Promise.all(sent);
  }

  /** Records a message sent by the current step. */
  sending(promise: Promise<void>): void {
    this.#sent.push(promise);
  }

  #drain(): void {
    if (this.#draining) return;
    this.#draining = true;
    for (let at = 0; at < this.#queue.length; at++) this.#process(this.#queue[at]!);
    this.#queue.length = 0;
    this.#draining = false;
    this.#host.turnEnded();
  }

  #process({ event, end, ends, done }: QueuedEvent): void {
    if (end !== undefined) this.#ends.set(end.taskId, end);
    for (const one of ends ?? []) this.#ends.set(one.taskId, one);
    this.#sent = [];
    if (this.#broken === undefined) {
      try {
        for (const instruction of this.#core.step(event)) this.#host.perform(instruction);
      } catch (error) {
        this.#broken = new VolleyError(
          "INTERNAL",
          `internal scheduler error: ${error instanceof Error ? error.message : String(error)}`,
          { cause: error },
        );
        this.#host.onInternalError(this.#broken);
      }
    }
    for (const taskId of this.#decided) this.#ends.delete(taskId);
    this.#decided = [];
    done?.(this.#sent);
  }
}
