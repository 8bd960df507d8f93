import { expect, it } from "vitest";
import { refuseIgnoredDefaults } from "./ignored-defaults.js";

it("refuses JavaScript's tests of a column, but not of other values", () => {
  const wrong = [(c) => c.a ?? 0, ({ a }) => a || 0, (c) => (c.a.gt(1) ? 1 : 2), (c) => c.a === null];
  const right = [(c) => c.a.plus(globalThis.b ?? 0), (c) => c.a.map((c) => c.b ?? 0), (c) => c ?? 0];
  for (const f of wrong) expect(() => refuseIgnoredDefaults(f, "f", "rows")).toThrow("has no effect");
  for (const f of right) expect(() => refuseIgnoredDefaults(f, "f", "rows")).not.toThrow();
});
