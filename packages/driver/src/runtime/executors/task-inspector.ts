/** Asks executors where their running tasks are, and for the profiles of tasks that will not end by themselves. */

import { type Failure, type UserPlace, VolleyError } from "@volley/engine/lib/errors.js";
import type { InspectReply, InspectRequest, ThreadStack } from "@volley/engine/wire/messages.js";
import { mapStack } from "../../errors/failure-report.js";
import { withDetails } from "../../errors/print-failure.js";
import type { EventLog } from "../../observe/event-log.js";
import { formatCount } from "../../observe/units.js";
import { inOriginalSource } from "../services/reports.js";
import type { ExecutorLink } from "./executor-link.js";
import type { ExecutorRegistry } from "./executor-registry.js";

const ACTIVITIES: Record<ThreadStack["state"], string> = {
  running: "running JavaScript",
  waiting: "waiting for a promise",
  native: "in native code",
};
const NO_REPLY: InspectReply = { stacks: [], profiles: [] };

interface InspectorOptions {
  readonly profile?: boolean | undefined;
  readonly mapLocation?: ((place: UserPlace) => UserPlace) | undefined;
}

export class TaskInspector {
  readonly #registry: ExecutorRegistry;
  readonly #events: EventLog;
  readonly #options: InspectorOptions;
  /** Callers share a request in flight, so that a task is paused only once at a time. */
  readonly #taskIdToStacks = new Map<number, Promise<InspectReply>>();
  readonly #pendingProfiles = new Set<Promise<void>>();

  constructor(registry: ExecutorRegistry, events: EventLog, options: InspectorOptions) {
    this.#registry = registry;
    this.#events = events;
    this.#options = options;
  }

  /** Returns a task's row and stack as text without secrets, or undefined if it is not running or does not answer. */
  async describe(taskId: number): Promise<string | undefined> {
    const { mapLocation = (place) => place } = this.#options;
    const parts = (await this.stacksOf(taskId)).map((stack) => {
      const head = withDetails([`The task ${activityOf(stack)}.`], stack);
      return `${head}\n${mapStack(stack.frames.join("\n"), mapLocation)}`.trimEnd();
    });
    return parts.length === 0 ? undefined : this.#events.redactor.redact(parts.join("\n"), "message");
  }

  /** Returns what the error of a timeout says about its task. */
  async positionOf(taskId: number): Promise<Omit<Failure, "code"> | undefined> {
    // The error may end the process, so the profile must arrive before it.
    await this.saveProfile(taskId);
    const stacks = await this.stacksOf(taskId);
    const stack = stacks.find(({ record }) => record !== undefined) ?? stacks[0];
    if (stack === undefined) return undefined;
    const { record, inputFile, inputPosition, frames } = stack;
    const message = `it ${activityOf(stack)}`;
    const cause = { name: "Error", message, stack: [`Error: ${message}`, ...frames].join("\n") };
    return { message, details: { record, inputFile, inputPosition }, ...(frames.length > 0 && { cause }) };
  }

  /** Logs a task's profile so far, which is lost if its thread has to be terminated. */
  async saveProfile(taskId: number): Promise<void> {
    if (this.#options.profile !== true) return;
    const stageId = this.#linkOf(taskId)?.taskDescriptions.get(taskId)?.stageId;
    if (stageId === undefined) return;
    const saved = this.#ask(taskId, "profile").then(({ profiles }) => {
      for (const nodes of profiles)
        this.#events.append({ kind: "stageProfile", stageId, nodes: nodes.map(inOriginalSource) });
    });
    this.#pendingProfiles.add(saved);
    await saved.finally(() => this.#pendingProfiles.delete(saved));
  }

  async profilesSaved(): Promise<void> {
    await Promise.all(this.#pendingProfiles);
  }

  async stacksOf(taskId: number): Promise<readonly ThreadStack[]> {
    const reply =
      this.#taskIdToStacks.get(taskId) ?? this.#ask(taskId, "stack").finally(() => this.#taskIdToStacks.delete(taskId));
    this.#taskIdToStacks.set(taskId, reply);
    return (await reply).stacks;
  }

  #linkOf(taskId: number): ExecutorLink | undefined {
    return [...this.#registry.links()].find((link) => link.taskDescriptions.has(taskId));
  }

  async #ask(taskId: number, wants: InspectRequest["wants"]): Promise<InspectReply> {
    const link = this.#linkOf(taskId);
    if (link === undefined) return NO_REPLY;
    try {
      return await link.client.inspect({ epoch: link.identity.epoch, taskId, wants });
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      this.#events.append({ kind: "log", level: "debug", message: `task ${taskId} has no ${wants}: ${error.message}` });
      return NO_REPLY;
    }
  }
}

function activityOf({ state, rowsDone }: ThreadStack): string {
  return `was ${ACTIVITIES[state]} after ${formatCount(rowsDone)} of its rows`;
}
