import { fileURLToPath } from "node:url";
import { inspect } from "node:util";
import { expect, it } from "vitest";
import { VolleyError } from "../errors.js";
import { userFrames } from "./user-frames.js";

it("keeps only the user's stack frames", () => {
  const own = fileURLToPath(new URL("rdd.ts", import.meta.url));
  const users = "    at RDD.map (/home/me/words.ts:3:7)";
  const stack = ["Error: no", `    at refuse (${own}:1:2)`, users, "    at node:internal/process/task_queues:95:5"];
  expect(userFrames(stack.join("\n"))).toEqual([users]);
});

it("an uncaught error is printed without Volley's stack frames and details", () => {
  const place = { file: "/home/me/words.ts", line: 3, column: 7 };
  const error = new VolleyError("INVALID_ARGUMENT", "no", { details: { operator: "map", place } });
  expect(inspect(error)).toMatch(
    /^VolleyError \[INVALID_ARGUMENT\]: no\n {4}at [^\n]*user-frames\.test\.ts[\s\S]*code: /,
  );
  expect(inspect(error)).not.toContain("details");
  expect(error.details.place).toBe(place);
});
