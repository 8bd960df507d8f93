import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { mapValuesAsync } from "volley/internal";
import { countingServer, temporaryDirectory } from "./counting-server.ts";

it("rows with an event time keep their own time when they share a result", { timeout: 60_000 }, async () => {
  const { call, calls } = await countingServer((id) => (id === 9 ? 500 : 200));
  const vc = await VolleyContext.create({ master: "local[1]" });
  const timed = vc.parallelize<[number, number]>([
    [100, 1],
    [200, 1],
    [300, 9],
  ]);
  const memoize = { path: temporaryDirectory(), key: (id: number) => id };
  const results = mapValuesAsync(timed, call, { memoize, onError: (_, id) => -id });
  expect(await results.collect().finally(() => vc.stop())).toEqual([
    [100, 2],
    [200, 2],
    [300, -9],
  ]);
  expect(calls).toHaveLength(2);
});
