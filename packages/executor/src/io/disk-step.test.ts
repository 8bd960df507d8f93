import { expect, it } from "vitest";
import { diskStep } from "./disk-step.js";

it("repeats a step only while a full disk can be freed", () => {
  const run = (canFree, ...codes) =>
    diskStep(
      "spill",
      "/d/e",
      () => canFree,
      () => {
        if (codes.length > 0) throw Object.assign(new Error("no"), { code: codes.shift() });
        return 1;
      },
    );
  expect(run(true, "ENOSPC", "EDQUOT")).toEqual(1);
  expect(() => run(false, "ENOSPC")).toThrow("cannot spill: no. Free some space in /d,");
  expect(() => run(true, "EIO")).toThrow("cannot spill");
});
