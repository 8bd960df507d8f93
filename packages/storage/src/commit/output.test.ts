import { expect, it } from "vitest";
import { leftoverOf } from "./output.js";

it("a cleanup that fails does not fail its commit", async () => {
  const error = new Error("EIO");
  expect(await leftoverOf(Promise.reject(error))).toEqual({ leftover: error });
});
