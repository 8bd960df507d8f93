import * as fc from "fast-check";
import { expect, it } from "vitest";
import { quorumValue } from "./quorum.js";

it("returns the highest value that more than half of each set of voters has reached", async () => {
  const ids = ["0", "1", "2", "3", "4", "5"];
  const values = fc.array(fc.nat(5), { minLength: ids.length, maxLength: ids.length });
  const property = fc.property(
    fc.subarray(ids, { minLength: 1 }),
    fc.subarray(ids),
    values,
    (voters, outgoing, all) => {
      const reachedBy = (set: string[], value: number) =>
        set.length === 0 || set.filter((id) => all[Number(id)]! >= value).length > set.length / 2;
      const expected = [5, 4, 3, 2, 1, 0].find((value) => reachedBy(voters, value) && reachedBy(outgoing, value));
      expect(quorumValue({ voters, outgoing }, (id) => all[Number(id)]!)).toBe(expected);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
