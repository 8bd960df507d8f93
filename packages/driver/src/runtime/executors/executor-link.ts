/**
 * The driver's connection to one executor incarnation. It tracks what has been sent and sends one message at a time.
 * Order matters, because a launch may refer to a stage, and a kill to a task, from an earlier launch. Requests made
 * while a message is in flight are batched into the next one.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { StageSpec, TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { ExecutorAddress, LaunchRequest, RemoveRequest, ReportRequest } from "@volley/engine/wire/messages.js";
import type { TaskDescription } from "../../core/events.js";
import { type ExecutorClient, ExecutorExitedMidCall } from "../../net/executor-client.js";
import { type LaunchPayloadHost, LaunchPayloads } from "./launch-payloads.js";

/** Keeps a message well below the server's size limit, given that a removal names one or two blocks. */
const REMOVALS_PER_MESSAGE = 4_000;
/** The number of report sequence numbers kept to detect duplicates. An executor has few reports in flight. */
const RETAINED_REPORT_SEQS = 256;

export interface LinkHost extends LaunchPayloadHost {
  envelope(envelopeId: number): Uint8Array | undefined;
  taskSpec(order: TaskDescription, stage: PlannedStage): TaskSpec;
  shuffleVersion(shuffleId: number): number;
  hasPendingTasks(): boolean;
  /** Handles a report piggybacked on the reply to a launch. */
  report(request: ReportRequest, frames: readonly Uint8Array[]): void;
  /** These tasks did not start. */
  launchFailed(link: ExecutorLink, taskIds: readonly number[], error: VolleyError): void;
  /** Called when a kill or removal message could not be delivered. */
  messageFailed(link: ExecutorLink, what: string, error: VolleyError): void;
  /** Whether a job has failed in a way that lets the rows end that its tasks have begun. */
  letsRowsEnd(jobId: number): boolean;
  /** Called on an unexpected exception, which indicates a bug. */
  defect(error: unknown): void;
}

export interface LinkIdentity extends Readonly<ExecutorAddress> {
  readonly epoch: number;
  readonly slots: number;
  readonly memoryBytes: number;
  readonly pid: number;
}

interface QueuedLaunch {
  readonly order: TaskDescription;
  readonly stage: PlannedStage;
}

type Removal = Partial<Omit<RemoveRequest, "epoch">>;

export class ExecutorLink {
  readonly identity: LinkIdentity;
  /** The tasks that have been or are about to be sent to the executor, by id. */
  readonly taskDescriptions = new Map<number, TaskDescription>();
  readonly client: ExecutorClient;
  readonly #host: LinkHost;
  readonly #waiting: Set<ExecutorLink>;
  readonly #payloads: LaunchPayloads;
  readonly #sentEnvelopes = new Set<number>();
  readonly #sentStages = new Set<number>();
  readonly #seenSeqs = new Set<number>();
  /** All reports with a lower sequence number have arrived, since an executor sends them sequentially. */
  #acknowledgedSeq = 0;
  #queuedLaunches: QueuedLaunch[] = [];
  #kills: { readonly taskIds: readonly number[]; readonly reason: string }[] = [];
  #removals: { readonly removal: Removal; readonly done: () => void }[] = [];
  #forgetStages: number[] = [];
  #forgetEnvelopes: number[] = [];
  #seq = 0;
  #busy = false;
  #closed = false;

  /** The link adds itself to `waiting` whenever it has a message to send. */
  constructor(identity: LinkIdentity, client: ExecutorClient, host: LinkHost, waiting: Set<ExecutorLink>) {
    this.#waiting = waiting;
    this.identity = identity;
    this.client = client;
    this.#host = host;
    this.#payloads = new LaunchPayloads(identity.executorId, host);
  }

  /** Returns false for a duplicate report. */
  markReportSeen(seq: number): boolean {
    if (this.#seenSeqs.has(seq)) return false;
    this.#seenSeqs.add(seq);
    this.#acknowledgedSeq = seq + 1;
    if (this.#seenSeqs.size > RETAINED_REPORT_SEQS) {
      for (const oldest of this.#seenSeqs) {
        this.#seenSeqs.delete(oldest);
        break;
      }
    }
    return true;
  }

  launch(order: TaskDescription, stage: PlannedStage): void {
    this.taskDescriptions.set(order.taskId, order);
    this.#queuedLaunches.push({ order, stage });
    this.#waiting.add(this);
  }

  /** Returns the tasks that had not been sent yet, which are dropped from the queue. */
  kill(taskIds: readonly number[], reason: string): readonly number[] {
    const wanted = new Set(taskIds);
    const unsent: number[] = [];
    this.#queuedLaunches = this.#queuedLaunches.filter(({ order }) => {
      if (!wanted.has(order.taskId)) return true;
      unsent.push(order.taskId);
      this.taskDescriptions.delete(order.taskId);
      wanted.delete(order.taskId);
      return false;
    });
    if (wanted.size > 0) this.#kills.push({ taskIds: [...wanted], reason });
    this.#waiting.add(this);
    return unsent;
  }

  /** Resolves when the executor has removed the data or has been lost. */
  remove(removal: Removal): Promise<void> {
    if (this.#closed) return Promise.resolve();
    this.#payloads.forget(removal);
    this.#waiting.add(this);
    return new Promise((done) => {
      this.#removals.push({ removal, done });
    });
  }

  forgetStage(stageKey: number): void {
    if (this.#sentStages.delete(stageKey)) this.#forgetStages.push(stageKey);
  }

  forgetEnvelope(envelopeId: number): void {
    if (this.#sentEnvelopes.delete(envelopeId)) this.#forgetEnvelopes.push(envelopeId);
  }

  /** Flushes the queued messages. The first one is sent synchronously. */
  pump(): void {
    this.#waiting.delete(this);
    if (this.#busy || this.#closed) return;
    this.#busy = true;
    this.#run().catch((error: unknown) => this.#host.defect(error));
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#queuedLaunches = [];
    this.#kills = [];
    for (const { done } of this.#removals.splice(0)) done();
    void this.client.close();
  }

  async #run(): Promise<void> {
    try {
      while (!this.#closed) {
        if (this.#canLaunch()) await this.#sendLaunch(this.#queuedLaunches.splice(0));
        else if (this.#kills.length > 0) await this.#sendKills(this.#kills.splice(0));
        else if (this.#removals.length > 0) await this.#sendRemovals(this.#removals.splice(0, REMOVALS_PER_MESSAGE));
        else return;
      }
    } finally {
      // Reset in the same turn that found the queue empty: the last reply may have finished a job, and another job may
      // start in the next turn.
      this.#busy = false;
    }
  }

  /**
   * A launch goes before other messages, except the removal of a cache. Its tasks would otherwise read partitions that the
   * driver has dropped, and the removal would take the ones that they store.
   */
  #canLaunch(): boolean {
    return this.#queuedLaunches.length > 0 && this.#removals.every(({ removal }) => removal.rddIds === undefined);
  }

  async #sendLaunch(waiting: readonly QueuedLaunch[]): Promise<void> {
    const { request, frames, missing } = this.#compose(waiting);
    if (missing.length > 0)
      this.#host.launchFailed(this, missing, new VolleyError("CANCELLED", "the job ended before its task was sent"));
    if (request.tasks.length === 0) return;
    try {
      const { reply, frames: answered } = await this.client.launch(request, frames);
      if (!reply.accepted)
        throw new VolleyError("EXECUTOR_LOST", `executor ${this.identity.executorId} no longer accepts tasks`);
      if (reply.report !== undefined && !this.#closed) this.#host.report(reply.report, answered);
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      for (const { stageKey } of request.stages) this.#sentStages.delete(stageKey);
      for (const { envelopeId } of request.envelopes) this.#sentEnvelopes.delete(envelopeId);
      // The tasks fail with the executor and the failures count, so a task that instantly crashes every process is not
      // retried forever.
      if (this.#closed || error instanceof ExecutorExitedMidCall) return;
      const ids = request.tasks.map((task) => task.taskId);
      this.#host.launchFailed(this, ids, error);
    }
  }

  #compose(waiting: readonly QueuedLaunch[]): { request: LaunchRequest; frames: Uint8Array[]; missing: number[] } {
    const frames: Uint8Array[] = [];
    const envelopes: { envelopeId: number; frame: number }[] = [];
    const stages: StageSpec[] = [];
    const tasks: TaskSpec[] = [];
    const missing: number[] = [];
    for (const { order, stage } of waiting) {
      const { spec } = stage;
      const needed = this.#unsentEnvelopes(spec);
      if (needed === undefined) {
        missing.push(order.taskId);
        continue;
      }
      for (const [envelopeId, bytes] of needed) {
        envelopes.push({ envelopeId, frame: frames.push(bytes) - 1 });
        this.#sentEnvelopes.add(envelopeId);
      }
      if (!this.#sentStages.has(spec.stageKey)) {
        this.#sentStages.add(spec.stageKey);
        stages.push(spec);
      }
      tasks.push(this.#host.taskSpec(order, stage));
    }
    const shuffleIds = new Set(waiting.flatMap(({ stage }) => stage.parentShuffleIds));
    const shuffles = Array.from(shuffleIds, (shuffleId) => ({
      shuffleId,
      version: this.#host.shuffleVersion(shuffleId),
    }));
    // Do not tell the executor to forget anything that this message sends again.
    const forgetStages = this.#forgetStages.splice(0).filter((key) => !this.#sentStages.has(key));
    const forgetEnvelopes = this.#forgetEnvelopes.splice(0).filter((id) => !this.#sentEnvelopes.has(id));
    const request = {
      epoch: this.identity.epoch,
      seq: this.#seq++,
      envelopes,
      stages,
      tasks,
      shuffles,
      ...this.#payloads.forLaunch(tasks, shuffles, frames),
      moreWait: this.#host.hasPendingTasks(),
      heard: this.#acknowledgedSeq,
      forgetStages,
      forgetEnvelopes,
    } as LaunchRequest;
    return { request, frames, missing };
  }

  /** Returns undefined if an envelope has been released because the job has since ended. */
  #unsentEnvelopes(spec: StageSpec): Map<number, Uint8Array> | undefined {
    const needed = new Map<number, Uint8Array>();
    if (this.#sentStages.has(spec.stageKey)) return needed;
    for (const [envelopeId] of spec.bindings) {
      if (this.#sentEnvelopes.has(envelopeId) || needed.has(envelopeId)) continue;
      const bytes = this.#host.envelope(envelopeId);
      if (bytes === undefined) return undefined;
      needed.set(envelopeId, bytes);
    }
    return needed;
  }

  async #sendKills(kills: readonly { readonly taskIds: readonly number[]; readonly reason: string }[]): Promise<void> {
    for (const { taskIds, reason } of kills) {
      const isGraceful = taskIds.some((taskId) =>
        this.#host.letsRowsEnd(this.taskDescriptions.get(taskId)?.jobId ?? -1),
      );
      await this.#sendControlMessage("kill", () =>
        this.client.kill({
          epoch: this.identity.epoch,
          taskIds: [...taskIds],
          reason,
          ...(isGraceful && { isGraceful }),
        }),
      );
    }
  }

  async #sendRemovals(removals: readonly { readonly removal: Removal; readonly done: () => void }[]): Promise<void> {
    const all = <K extends keyof Removal>(key: K) =>
      removals.flatMap(({ removal }) => (removal[key] ?? []) as number[]);
    const request: RemoveRequest = {
      epoch: this.identity.epoch,
      rddIds: all("rddIds"),
      shuffleIds: all("shuffleIds"),
      broadcastIds: all("broadcastIds"),
      sourceRddIds: all("sourceRddIds"),
      diskRddIds: all("diskRddIds"),
      blocks: removals.flatMap(({ removal }) => removal.blocks ?? []),
    };
    await this.#sendControlMessage("remove", () => this.client.remove(request));
    for (const { done } of removals) done();
  }

  async #sendControlMessage(what: string, send: () => Promise<void>): Promise<void> {
    try {
      await send();
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      if (!this.#closed) this.#host.messageFailed(this, what, error);
    }
  }
}
