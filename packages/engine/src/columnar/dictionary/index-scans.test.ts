import * as fc from "fast-check";
import { expect, it } from "vitest";
import { areBelow } from "./index-scans.js";

const KINDS = [Uint8Array, Uint16Array, Uint32Array] as const;
/** Values near the points where a lane's highest bit changes or the lane overflows. */
const EDGES = [0, 1, 2, 127, 128, 129, 254, 255, 256, 32_767, 32_768, 32_769, 65_534, 65_535, 65_536, 2 ** 32 - 1];

it("agrees with a simple loop for indices of every width", async () => {
  const code = fc.oneof(fc.constantFrom(...EDGES), fc.nat(300));
  await fc.assert(
    fc.property(fc.constantFrom(...KINDS), fc.array(code, { maxLength: 20 }), code, (kind, values, count) => {
      const codes = kind.from(values);
      expect(areBelow(codes, count)).toBe([...codes].every((value) => value < count));
    }),
    { seed: 11, numRuns: 20_000 },
  );
});

it("finds an out-of-range index in each lane", () => {
  for (const kind of KINDS) {
    for (const count of EDGES.filter((edge) => edge > 0 && edge < 2 ** (8 * kind.BYTES_PER_ELEMENT))) {
      for (let at = 0; at < 9; at++) {
        const codes = new kind(9).fill(count - 1);
        expect(areBelow(codes, count)).toBe(true);
        codes[at] = count;
        expect(areBelow(codes, count)).toBe(false);
      }
    }
  }
});
