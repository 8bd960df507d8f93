/** The driver services that executor links use, including the reporting of undelivered messages. */

import type { CoreEvent } from "../../core/events.js";
import type { EventLog } from "../../observe/event-log.js";
import type { SchedulerCore } from "../scheduler-core.js";
import { taskSpecOf } from "../task-spec-of.js";
import type { LinkHost } from "./executor-link.js";
import type { LaunchPayloadHost } from "./launch-payloads.js";

export interface LinkHostDependencies extends Pick<LinkHost, "envelope" | "defect" | "letsRowsEnd"> {
  readonly core: SchedulerCore;
  readonly seed: number;
  /** A getter, because the services are constructed after the link host. */
  readonly services: () => LaunchPayloadHost & Pick<LinkHost, "report">;
  readonly events: EventLog;
  readonly now: () => number;
  readonly post: (event: CoreEvent) => void;
}

export function createLinkHost({
  envelope,
  core,
  seed,
  services,
  defect,
  letsRowsEnd,
  events,
  now,
  post,
}: LinkHostDependencies): LinkHost {
  const logInfo = (message: string) => events.append({ kind: "log", level: "info", message });
  return {
    envelope,
    defect,
    letsRowsEnd,
    taskSpec: (order, stage) => taskSpecOf(order, stage, seed),
    shuffleVersion: (shuffleId) => core.shuffleVersion(shuffleId),
    hasPendingTasks: () => core.hasPendingTasks,
    inlineLocations: (executorId, shuffleIds, blocks) => services().inlineLocations(executorId, shuffleIds, blocks),
    report: (request, frames) => void services().report(request, frames),
    smallSlice: (id, bytesMax) => services().smallSlice(id, bytesMax),
    launchFailed: (link, taskIds, { message: detail }) => {
      const { executorId, incarnation } = link.identity;
      for (const taskId of taskIds) link.taskDescriptions.delete(taskId);
      logInfo(`a launch of ${taskIds.length} tasks failed: ${detail}`);
      post({ type: "launchFailed", executorId, incarnation, taskIds, detail, now: now() });
    },
    messageFailed: (link, what, error) =>
      logInfo(`${what} did not reach executor ${link.identity.executorId}: ${error.message}`),
  };
}
