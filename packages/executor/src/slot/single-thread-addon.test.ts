import { expect, it } from "vitest";
import { singleThreadAddonError } from "./single-thread-addon.js";

it("finds the failure of an addon among the causes", () => {
  const cause = new Error("Module did not self-register: '/a.node'.");
  expect(singleThreadAddonError(new Error("load", { cause })).message).toContain("addon /a.node can");
  expect(singleThreadAddonError(new Error("load"))).toEqual(undefined);
});
