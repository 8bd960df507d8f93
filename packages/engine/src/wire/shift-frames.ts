import type { TaskEnd } from "./messages.js";

/** Renumbers the frames of a task for a report in which `by` frames of other tasks precede them. */
export function shiftFrames(end: TaskEnd, by: number): TaskEnd {
  if (end.outcome !== "succeeded" || by === 0) return end;
  const { result, accumulators, mapOutput } = end;
  return {
    ...end,
    result: result.at === "frame" ? { at: "frame", frame: result.frame + by } : result,
    ...(accumulators === undefined ? {} : { accumulators: accumulators + by }),
    ...(mapOutput === undefined ? {} : { mapOutput: { ...mapOutput, index: mapOutput.index + by } }),
  };
}
