import { expect, it } from "vitest";
import { Prng } from "../../lib/math/prng.js";
import { Reservoir } from "./reservoir.js";

function sampled(size: number, count: number, seed = 1): number[] {
  const reservoir = new Reservoir(size, new Prng(seed));
  for (let i = 0; i < count; i++) reservoir.add(i);
  return reservoir.items as number[];
}

it("a reservoir holds all items up to its size, and never more", () => {
  expect(sampled(5, 3)).toEqual([0, 1, 2]);
  expect(sampled(0, 3)).toEqual([]);
  expect(new Set(sampled(5, 1000)).size).toBe(5);
});

it.each([1, 4, 19])("each of 20 items is equally likely to be in a sample of %i", (size) => {
  const rounds = 20_000;
  const chance = size / 20;
  const taken = Array.from({ length: rounds }, (_, seed) => sampled(size, 20, seed)).flat();
  const deviation = Math.sqrt(rounds * chance * (1 - chance));
  for (let item = 0; item < 20; item++)
    expect(Math.abs(taken.filter((one) => one === item).length - rounds * chance)).toBeLessThan(4 * deviation);
});
