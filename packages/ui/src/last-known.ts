import type { Overview, State } from "@volley/driver/ui/page-data.js";

/** Returns the last overview of an application that no longer answers. What was in progress then may have ended in any way. */
export function lastKnown(app: Overview): Overview {
  const settle = <T extends { state?: State | undefined }>(item: T): T =>
    ["running", "idle", "pending"].includes(item.state ?? "") ? { ...item, state: "unknown" } : item;
  return {
    ...app,
    jobs: app.jobs.map((job) => settle({ ...job, stages: job.stages.map(settle) })),
    stages: app.stages.map(settle),
    computations: app.computations.map(settle),
  };
}
