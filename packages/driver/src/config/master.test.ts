import { availableParallelism } from "node:os";
import { expect, it, onTestFinished, vi } from "vitest";
import { parseMaster } from "./master.js";

it.each([
  [200, 1],
  [400, 1],
  [512, Math.min(2, availableParallelism())],
])("local[*] in a container with %i MiB has %i slots", (limitMiB, slots) => {
  const limit = vi.spyOn(process, "constrainedMemory").mockReturnValue(limitMiB << 20);
  onTestFinished(() => limit.mockRestore());
  expect(parseMaster("local[*]")).toEqual({ kind: "local", slots });
});
