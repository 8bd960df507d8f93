/** An accumulator counts for every task, also if it is inside a value that the slot keeps from an earlier task. */

import { expect, it } from "vitest";
import type { VolleyContext } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";

type Add = (n: number) => void;

const HOLDERS: Record<string, (vc: VolleyContext, add: Add) => Add | Promise<Add>> = {
  "a broadcast": (vc, add) => {
    const shared = vc.broadcast({ add });
    return (n) => shared.value.add(n);
  },
  "a resource": (vc, add) => {
    const resource = vc.resource(() => ({ add }));
    return (n) => resource.get().add(n);
  },
  "a result of vc.setup": (vc, add) => vc.setup(() => (n: number) => add(n)),
};

onEveryMaster("an accumulator", (context) => {
  it.each(Object.entries(HOLDERS))("inside %s counts each row of each action once", async (_, hold) => {
    const total = context().longAccumulator();
    const add = await hold(context(), (n) => total.add(n));
    const rows = context()
      .range(0, 10, 1, 5)
      .map((n) => add(n));
    await rows.count();
    expect(total.value).toBe(45);
    await rows.union(rows).count();
    expect(total.value).toBe(90);
  });
});
