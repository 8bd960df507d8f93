import { expect, it } from "vitest";
import { LocalContext } from "../testing/local-context.js";

const vc = new LocalContext(1);

it.each([0, 1, 511, 512, 1024, 1025, 3001])(
  "a total takes each of %i numbers of a range once, in order",
  async (length) => {
    const numbers = Array.from({ length }, (_, i) => 5 + 3 * i);
    const range = vc.range(5, 5 + 3 * length, 3, 2);
    expect(await range.sum()).toBe(numbers.reduce((a, b) => a + b, 0));
    expect(
      await range.aggregate(
        "",
        (text, x) => text + x,
        (a, b) => a + b,
      ),
    ).toBe(numbers.join(""));
  },
);

it.each([-0, Number.NaN, "7", 7n, null, undefined, true])("a total of %o stays that from lap to lap", async (value) => {
  const total = vc.range(0, 2000, 1, 1).aggregate<unknown>(
    1,
    (old, x) => (x === 600 ? value : old),
    (_, last) => last,
  );
  expect(await total).toBe(value);
});
