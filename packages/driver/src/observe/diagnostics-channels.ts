/** Publishes job and stage events on `node:diagnostics_channel`. See docs/guide/monitoring.md. */

import { type Channel, channel } from "node:diagnostics_channel";
import type { VolleyEvent } from "./events.js";

const CHANNEL_NAMES = {
  jobStart: "volley:job:start",
  jobEnd: "volley:job:end",
  stageSubmitted: "volley:stage:start",
  stageCompleted: "volley:stage:end",
  stageSkipped: "volley:stage:skip",
};

/** Returns an event log subscriber. Without subscribers on a channel, an event costs one lookup. */
export function diagnosticsPublisher(applicationId: string): (event: VolleyEvent) => void {
  const channels = new Map<string, Channel>(Object.entries(CHANNEL_NAMES).map(([kind, name]) => [kind, channel(name)]));
  return (event) => {
    const target = channels.get(event.kind);
    if (!target?.hasSubscribers) return;
    // Subscribers are user code, so they get a copy and run outside the scheduler, where they may start or cancel jobs.
    const message = { applicationId, ...structuredClone(event) };
    queueMicrotask(() => target.publish(message));
  };
}
