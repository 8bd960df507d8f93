/** A fixed set of seeds of the differential fuzzer, on executor processes. */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { MASTERS } from "../../kit/masters.ts";
import { check } from "./compare.ts";
import { onMaster, type RealEngine } from "./engines.ts";
import { firstFailure } from "./fuzz.ts";
import { largeProgram, smallProgram } from "./generator/program.ts";

describe.each(MASTERS)("on %s", (master) => {
  let engines: RealEngine[];
  beforeAll(async () => {
    engines = [await onMaster(master, false), await onMaster(master, true)];
  });
  afterAll(() => Promise.all(engines.map((engine) => engine.stop())));

  it("random programs agree with plain arrays", async () => {
    expect(await firstFailure(smallProgram, engines, 401, 30)).toBeUndefined();
  });

  it("a stateful function sees a large partition as a whole", async () => {
    const { difference } = await check(
      `const counter = { n: 0, next() { return ++this.n; } };
      const lines = vc.textFile(file(40000, (i) => String(i).padEnd(500), "\\n"), 1);
      return [() => lines.filter(() => counter.next() > 1).count()];`,
      engines,
    );
    expect(difference).toBeUndefined();
    expect(await firstFailure(largeProgram, engines, 500, 1)).toBeUndefined();
  });
});
