import { expect, it } from "vitest";
import { watermarkFlow } from "./watermarks.js";

it("an operator after a join lags by the join's delay, and follows its slowest input", () => {
  const source = { kind: "source", parents: [] };
  const marked = { kind: "watermark", parents: [source], delayMs: 0 };
  const stateful = (outputDelayMs, ...parents) => ({ kind: "stateful", parents, operator: { outputDelayMs } });
  const join = stateful(6, marked, marked);
  const second = stateful(10, marked, join);
  const remarked = { kind: "watermark", parents: [join], delayMs: 0 };
  const last = [stateful(0, second), stateful(0, remarked), stateful(0, source)];
  const nodes = [source, marked, join, second, remarked, ...last];
  const flow = watermarkFlow({ nodes, watermarks: [marked, remarked], stateful: [join, second, ...last] });
  expect(flow.propagate(100, [100, 70])).toEqual([100, 94, 84, 70, 100]);
});
