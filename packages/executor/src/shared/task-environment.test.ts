import { expect, it } from "vitest";
import { ThreadVariables } from "./task-environment.js";

it("a task needs a new thread only for another time zone", () => {
  const { TZ } = process.env;
  const environments = [undefined, { variables: { TZ, OTHER: "1" } }, { variables: { TZ: "Pacific/Chatham" } }];
  expect(environments.map((each) => new ThreadVariables().needsNewThread(each))).toEqual([false, false, true]);
});
