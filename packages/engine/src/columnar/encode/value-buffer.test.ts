import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ValueBuffer } from "./value-buffer.js";

it("buffered values are returned unchanged, batch after batch", async () => {
  const number = fc.oneof(fc.integer(), fc.double(), fc.constantFrom(-0, Number.NaN, 2 ** 31));
  const any = fc.oneof(number, fc.constantFrom("1", null, undefined, 1n, true));
  const batch = fc.oneof(
    ...[fc.integer(), number, any].map((one) => fc.array<unknown>(one, { maxLength: 40, size: "max" })),
  );
  await fc.assert(
    fc.property(fc.array(batch), (batches) => {
      const buffer = new ValueBuffer();
      for (const values of batches) {
        for (const [at, value] of values.entries()) buffer.put(at, value);
        expect(Array.from(buffer.take(values.length))).toEqual(values);
      }
    }),
    { seed: 4, numRuns: 500 },
  );
});

it("returned numbers are not overwritten by the next batch", () => {
  const buffer = new ValueBuffer();
  buffer.put(0, 0.5);
  const taken = buffer.take(1);
  buffer.put(0, 1.5);
  expect(taken).toEqual(Float64Array.of(0.5));
});
