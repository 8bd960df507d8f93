import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { TaskContext, VolleyContext } from "volley";
import { temporaryDirectory } from "../../kit/marker-files.js";

async function draws(seed?: number) {
  await using vc = await VolleyContext.create({ master: "local[2]", seed });
  const numbers = vc.range(0, 200, 1, 4);
  const [split] = numbers.randomSplit([1, 1]);
  return {
    random: await numbers.map(() => Math.random()).collect(),
    sample: await numbers.sample(false, 0.5).collect(),
    split: await split?.collect(),
    takeSample: await numbers.takeSample(false, 20),
  };
}

it("applications draw different numbers and samples unless they have the same seed", async () => {
  const [first, second] = [await draws(), await draws()];
  expect(new Set([...first.random, ...second.random]).size).toBe(400);
  for (const key of ["sample", "split", "takeSample"] as const) expect(first[key]).not.toEqual(second[key]);
  const seeded = await draws(7);
  expect(await draws(7)).toEqual(seeded);
  expect((await draws(8)).random).not.toEqual(seeded.random);
});

it.each(["computed", "cached"])("a retry draws the same numbers when its input is %s", async (input) => {
  await using vc = await VolleyContext.create({ master: "local[1]", maxTaskAttempts: 2 });
  const log = join(temporaryDirectory(), "log");
  const { random } = Math;
  const rows = vc.range(0, 3, 1, 1).map(() => Math.random());
  if (input === "cached") rows.cache();
  await rows.foreachPartition((numbers) => {
    appendFileSync(log, `${[...numbers, Math.random(), random()]}\n`);
    if (TaskContext.get()?.attemptNumber === 0) throw new Error("the first attempt fails");
  });
  const [first = "", second] = readFileSync(log, "utf8").split("\n");
  expect(second).toBe(first);
  expect(new Set(first.split(",")).size).toBe(5);
});
