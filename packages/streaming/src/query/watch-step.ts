import type { Warn } from "volley/internal";

/** A step that takes longer is reported to the metrics. Most steps are shorter, and cost no event. */
const REPORT_AFTER_MS = 1000;
/** The first warning about a step comes after this time, and each further one after twice the time of the last. */
const WARN_AFTER_MS = 60_000;

export interface StepObserver {
  /** Gets the start of a long step, in epoch milliseconds, and undefined when that step has ended. */
  readonly onLongStep: (step: string, startMs: number | undefined) => void;
  readonly warn: Warn;
}

/** Makes a step that hangs visible. `step` completes the phrase "has spent a minute", as in "polling its sources". */
export async function watchStep<T>(
  { onLongStep, warn }: StepObserver,
  step: string,
  run: () => Promise<T>,
): Promise<T> {
  const startMs = Date.now();
  let isLong = false;
  const warnAt = (ageMs: number) => {
    warn("WAITING", `has spent ${ageMs / 1000} seconds ${step}, and does nothing else until that step ends`);
    timer = setTimeout(warnAt, ageMs, 2 * ageMs).unref();
  };
  let timer = setTimeout(() => {
    isLong = true;
    onLongStep(step, startMs);
    timer = setTimeout(warnAt, WARN_AFTER_MS - REPORT_AFTER_MS, WARN_AFTER_MS).unref();
  }, REPORT_AFTER_MS).unref();
  try {
    return await run();
  } finally {
    clearTimeout(timer);
    if (isLong) onLongStep(step, undefined);
  }
}
