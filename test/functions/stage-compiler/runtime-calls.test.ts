/** Generated code names the task runtime's members in strings, which the type checker does not see. */

import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { TaskRuns } from "@volley/engine/internal/runtime/modules/runs.js";
import { TaskRuntime } from "@volley/engine/runtime/task-runtime.js";
import { expect, it } from "vitest";

const ENGINE = fileURLToPath(new URL("../../../packages/engine/src/", import.meta.url));

it("every member of the task runtime that an operator or the compiler emits exists", () => {
  const runtime = new TaskRuntime(
    {} as never,
    {} as never,
    [],
    () => [],
    {} as never,
    () => {},
    new TaskRuns({} as never, []),
  ) as unknown as Record<string, object>;
  const uses = readdirSync(ENGINE, { recursive: true, encoding: "utf8" })
    .filter((file) => /^(operators|compiler)\b.*(?<!\.test)\.ts$/.test(file))
    .flatMap((file) => [...readFileSync(ENGINE + file, "utf8").matchAll(/(?<![\w.$])t\.(?!io\b)(\w+)(?:\.(\w+))?/g)]);
  expect(uses.length).toBeGreaterThan(100);
  const missing = uses.filter(([, name = "", member]) => {
    const module = runtime[name];
    return module === undefined || (member !== undefined && !(member in module));
  });
  expect(missing.map(([use]) => use)).toEqual([]);
});
