/** Interprets the status of an executor's pod. */

import type { V1Pod } from "@kubernetes/client-node";
import type { ExecutorExit } from "@volley/driver/runtime/executors/cluster-manager.js";
import { describeExit } from "../boot-failure.js";
import { EXECUTOR_CONTAINER } from "./manifests.js";

/** The reasons of a container that is starting normally. */
const NORMAL_REASONS = new Set(["ContainerCreating", "PodInitializing"]);

export type PodProgress =
  | { readonly phase: "pending"; readonly reason: string; readonly isStuck: boolean }
  | { readonly phase: "running" }
  | { readonly phase: "ended"; readonly exit: ExecutorExit };

/** `pod` is undefined if it no longer exists. */
export function podProgress(name: string, pod: V1Pod | undefined): PodProgress {
  const ended = (detail: string, isOutOfMemory = false): PodProgress => {
    return { phase: "ended", exit: { detail: `pod ${name} ${detail}`, isOutOfMemory } };
  };
  if (pod === undefined) return ended("was deleted");
  const { phase, reason, message, containerStatuses = [], initContainerStatuses = [], conditions } = pod.status ?? {};
  const state = containerStatuses.find((container) => container.name === EXECUTOR_CONTAINER)?.state;
  // The pod's own reason, such as an eviction, says more than the exit code that it causes.
  if (phase === "Failed" && (reason !== undefined || state?.terminated === undefined))
    return ended(`failed: ${explain(reason ?? "an init container failed", message)}`);
  if (state?.terminated !== undefined) {
    const { exitCode, reason, message = "" } = state.terminated;
    const isOutOfMemory = reason === "OOMKilled";
    const hint = exitCode === 137 ? ` (${isOutOfMemory ? "OOMKilled" : "killed, possibly for its memory limit"})` : "";
    return ended(`ended with ${describeExit(`exit code ${exitCode}${hint}`, message)}`, isOutOfMemory);
  }
  if (state?.running !== undefined) return { phase: "running" };
  const unscheduled = conditions?.find(({ type, status }) => type === "PodScheduled" && status === "False");
  const waiting = [...initContainerStatuses, ...containerStatuses].map((container) => container.state?.waiting);
  const obstacle =
    unscheduled ?? waiting.find((state) => state !== undefined && !NORMAL_REASONS.has(state.reason ?? ""));
  const cause = obstacle ?? state?.waiting;
  const why = cause === undefined ? "" : `: ${explain(cause.reason, cause.message)}`;
  return { phase: "pending", reason: `pod ${name} is Pending${why}`, isStuck: obstacle !== undefined };
}

function explain(reason: string | undefined, message: string | undefined): string {
  return [reason, message].filter(Boolean).join(": ");
}
