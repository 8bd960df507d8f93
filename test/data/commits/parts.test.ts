import { expect, it } from "vitest";
import { tryPoints } from "./parts.ts";

const upTo = (length: number) => Array.from({ length }, (_, index) => index);

async function reachedPoints(parts: number[] | undefined, testIndex: number, count: number): Promise<number[]> {
  const reached: number[] = [];
  await tryPoints(parts, testIndex, async (point) => {
    if (point < count) reached.push(point);
    return point < count;
  });
  return reached;
}

it.each([1, 7, 20, 56])("each part has some of %i points, and the 20 parts together have all", async (count) => {
  for (const testIndex of [0, 3, 41]) {
    const parts = await Promise.all(upTo(20).map((part) => reachedPoints([part], testIndex, count)));
    expect(new Set(parts.flat())).toEqual(new Set(upTo(count)));
    expect(parts.flat()).toHaveLength(Math.max(20, count));
    expect(await reachedPoints(undefined, testIndex, count)).toEqual(upTo(count));
  }
});

it("reports an operation that has no point", async () => {
  expect(await tryPoints([5], 0, async () => false)).toBe(false);
});
