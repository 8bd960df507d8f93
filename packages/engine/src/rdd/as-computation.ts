/** Groups the jobs of an async iterator, so that the web UI shows them as one row. */

import type { ComputationInfo, EventServices } from "./rdd-context.js";

/**
 * Yields the items of `source`. Jobs belong to the computation in whose async context they start, so the source is advanced
 * inside of it, by one item whenever the reader asks.
 */
export async function* asComputation<T>(
  events: EventServices,
  info: ComputationInfo,
  source: AsyncIterable<T>,
): AsyncGenerator<T> {
  let offer: (step: IteratorResult<T, undefined>) => void = () => {};
  let resume: (wantsMore: boolean) => void = () => {};
  const nextStep = () => new Promise<IteratorResult<T, undefined>>((resolve) => (offer = resolve));
  const first = nextStep();
  const finished = events.runComputation(info, async () => {
    for await (const value of source) {
      const wantsMore = new Promise<boolean>((resolve) => (resume = resolve));
      offer({ done: false, value });
      if (!(await wantsMore)) return;
    }
  });
  const end = () => offer({ done: true, value: undefined });
  finished.then(end, end);
  try {
    for (let step = await first; step.done !== true;) {
      yield step.value;
      const next = nextStep();
      resume(true);
      step = await next;
    }
  } finally {
    resume(false);
    await finished;
  }
}
