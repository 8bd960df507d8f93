import type { Iteration } from "../page-data.js";

/** A query that has had no input for this long is shown as idle. */
export const IDLE_AFTER_MS = 10_000;

/**
 * Returns the batches of a streaming query as its charts show them. A batch without input, such as the one that follows
 * every move of the watermark, is left out, and its time counts towards the input rate of the next batch. Only the last
 * batch of a query that has become idle is kept.
 */
export function withoutEmptyBatches(steps: readonly Iteration[]): Iteration[] {
  const kept: Iteration[] = [];
  let skipped = 0;
  for (const [index, step] of steps.entries()) {
    const { numInputRows = 1, inputRowsPerSecond } = step.metrics;
    const sinceKeptMs = step.timeMs - (kept.at(-1)?.timeMs ?? Number.NEGATIVE_INFINITY);
    if (numInputRows === 0 && (index < steps.length - 1 || sinceKeptMs < IDLE_AFTER_MS)) {
      skipped++;
      continue;
    }
    const spansSkipped = skipped > 0 && kept.length > 0 && sinceKeptMs > 0;
    const rate = spansSkipped ? (1000 * numInputRows) / sinceKeptMs : inputRowsPerSecond;
    kept.push(rate === undefined ? step : { ...step, metrics: { ...step.metrics, inputRowsPerSecond: rate } });
    skipped = 0;
  }
  return kept;
}

/** Returns the points that continue the chart of an idle query's rates, at zero from its last batch until now. */
export function idleSteps(steps: readonly Iteration[], nowMs: number): Iteration[] {
  const last = steps.at(-1);
  const metrics = { inputRowsPerSecond: 0, processedRowsPerSecond: 0 };
  return last === undefined ? [] : [last.timeMs, nowMs].map((timeMs) => ({ timeMs, metrics }));
}
