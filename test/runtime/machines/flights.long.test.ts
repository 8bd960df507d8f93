import { expect, it } from "vitest";
import { flightsTask } from "./flights-task.ts";

// About 100 MB each of CSV and JSON.
const run = await flightsTask(3_000_000, 1_100_000);

it.each([
  { cores: 1, gibibytes: 1, slots: 1 },
  { cores: 8, gibibytes: 8, slots: 8 },
  { cores: 16, gibibytes: 16, slots: 16 },
  { cores: 64, gibibytes: 8, slots: 11 },
  { cores: 64, gibibytes: 256, slots: 64 },
])("default options suit $cores cores with $gibibytes GiB", { timeout: 900_000 }, async ({ slots, ...machine }) => {
  expect(await run(machine)).toBe(slots);
});
