import type { Iteration } from "../page-data.js";

const IDLE_AFTER_MS = 10_000;

/** Returns the time without input after which a query is shown as idle. Until its next trigger, it does not look for any. */
export function idleAfterMs(lastBatch: Iteration | undefined): number {
  return IDLE_AFTER_MS + (lastBatch?.metrics["triggerIntervalMs"] ?? 0);
}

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
    if (numInputRows === 0 && (index < steps.length - 1 || sinceKeptMs < idleAfterMs(step))) {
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

/**
 * Adds the points that keep the chart of a query's rates at zero while it had no input: between two batches, and from the
 * last one until `idleUntilMs`, if it is idle now.
 */
export function withPauses(steps: readonly Iteration[], idleUntilMs: number | undefined): Iteration[] {
  const metrics = { inputRowsPerSecond: 0, processedRowsPerSecond: 0 };
  return steps.flatMap((step, index) => {
    const next = steps[index + 1];
    const endMs = next === undefined ? idleUntilMs : next.timeMs - (next.metrics["durationMs"] ?? 0);
    if (endMs === undefined || (next !== undefined && endMs - step.timeMs < idleAfterMs(step))) return [step];
    return [step, { timeMs: step.timeMs, metrics }, { timeMs: endMs, metrics }];
  });
}
