import { Prng } from "@volley/engine/lib/math/prng.js";

export interface Event {
  readonly id: number;
  readonly key: string;
  readonly side: "left" | "right";
  readonly time: number;
}

/**
 * Returns batches of events whose times advance, but lag by up to `lagSeconds`. Times are whole seconds, so they often
 * fall exactly on the boundary of a window or on the watermark.
 */
export function randomEvents(seed: number, batchCount: number, lagSeconds: number): Event[][] {
  const random = new Prng(seed);
  let id = 0;
  let now = 1000;
  return Array.from({ length: batchCount }, () =>
    Array.from({ length: 1 + random.nextInt(12) }, (): Event => {
      now += random.nextInt(3);
      const time = (now - random.nextInt(lagSeconds + 1)) * 1000;
      return {
        id: id++,
        key: "abcd".charAt(random.nextInt(4)),
        side: random.nextInt(2) === 0 ? "left" : "right",
        time,
      };
    }),
  );
}
