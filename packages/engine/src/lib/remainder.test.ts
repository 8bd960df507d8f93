import fc from "fast-check";
import { expect, it } from "vitest";
import { partitionOfHash } from "./hash.js";
import { remainder } from "./remainder.js";

const RUNS = { seed: 17, numRuns: 20_000 };

it("a remainder is the operator's, to the last bit", () => {
  const number = fc.oneof(
    fc.double(),
    fc.maxSafeInteger(),
    fc.integer(),
    fc.nat(20),
    fc.maxSafeNat().map((n) => n / 1024),
  );
  fc.assert(
    fc.property(number, number, (a, b) => void expect(remainder(a, b)).toBe(a % b)),
    RUNS,
  );
});

it("also just below a multiple of the divisor, where a quotient might be rounded up", () => {
  fc.assert(
    fc.property(fc.maxSafeNat(), fc.integer({ min: 1 }), fc.nat(22), (n, divisor, shift) => {
      const near = Math.floor(n / 2 ** shift);
      const dividend = (near - (near % divisor)) * (1 - Number.EPSILON / 2);
      expect(remainder(dividend, divisor)).toBe(dividend % divisor);
    }),
    RUNS,
  );
});

it("a hash's partition is its remainder", () => {
  const hash = fc.integer({ min: 0, max: 2 ** 32 - 1 });
  fc.assert(
    fc.property(
      hash,
      fc.integer({ min: 1 }),
      (one, count) => void expect(partitionOfHash(one, count)).toBe(one % count),
    ),
    RUNS,
  );
});
