/** The masters on which operators must behave identically. */

import { afterAll, beforeAll, describe } from "vitest";
import { VolleyContext, type VolleyOptions } from "volley";

/** The embedded engine, and executor processes that share nothing. */
export const MASTERS = ["local[2]", "local-cluster[2,1,256]"] as const;

/**
 * The master for tests of misbehaving user code. To change it: `FAULTS_MASTER="local[2]" npm test --
 * test/runtime/faults/user-code test/runtime/faults/pollution`.
 */
export const FAULTS_MASTER = process.env.FAULTS_MASTER ?? "local-cluster[2,1,256]";

/** Runs a suite once for each master, with one context each. Tests that stay on the driver need only one master. */
export function onEveryMaster(
  name: string,
  suite: (context: () => VolleyContext) => void,
  masters: readonly string[] = MASTERS,
  options: VolleyOptions = {},
): void {
  describe.each(masters)(`${name} on %s`, (master) => {
    let vc: VolleyContext;
    beforeAll(async () => {
      vc = await VolleyContext.create({ master, appName: name, defaultParallelism: 3, ...options });
    });
    afterAll(async () => {
      await vc.stop();
    });
    suite(() => vc);
  });
}

/** Like `onEveryMaster`, for functions that modify their copies of captured data on purpose, which is an error by default. */
export function withModifiedCaptures(name: string, suite: (context: () => VolleyContext) => void): void {
  onEveryMaster(name, suite, undefined, { warnings: { CAPTURE_MODIFIED: "ignore" } });
}
