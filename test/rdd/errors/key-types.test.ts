/** Keys of different types never match, so every operator that matches the keys of two RDDs refuses them. */

import { expect, it } from "vitest";
import type { RDD } from "volley";
import { startFixture } from "../../data/formats/kit.ts";
import { expectRefusal, warningsOf } from "../../kit/warnings.ts";

const { vc } = await startFixture();

type Pairs = RDD<[unknown, number]>;
const pairs = (...keys: unknown[]): Pairs =>
  vc.parallelize(
    keys.map((key): [unknown, number] => [key, 1]),
    2,
  );

const OPERATORS: Readonly<Record<string, (a: Pairs, b: Pairs) => { count(): Promise<number> }>> = {
  join: (a, b) => a.join(b, 7),
  leftOuterJoin: (a, b) => a.leftOuterJoin(b),
  rightOuterJoin: (a, b) => a.rightOuterJoin(b),
  fullOuterJoin: (a, b) => a.fullOuterJoin(b),
  broadcastJoin: (a, b) => a.broadcastJoin(b),
  broadcastLeftOuterJoin: (a, b) => a.broadcastLeftOuterJoin(b),
  cogroup: (a, b) => a.cogroup(a, b),
  groupWith: (a, b) => a.groupWith(b),
  subtractByKey: (a, b) => a.subtractByKey(b),
  subtract: (a, b) => a.keys().subtract(b.keys()),
  intersection: (a, b) => a.keys().intersection(b.keys()),
};

it.each(Object.entries(OPERATORS))("%s fails with the line and the conversion", async (name, operator) => {
  const counted = operator(pairs(7n), pairs(7)).count();
  await expectRefusal("TYPES_DIFFER", counted);
  await expect(counted).rejects.toThrow(
    new RegExp(`^${name} compares (?=.*type bigint)(?=.*type number).*BigInt\\(id\\).*key-types.test.ts:\\d+`),
  );
});

it("looks inside composite keys, and sees all jobs of a take", async () => {
  const taken = pairs(["a", 7])
    .join(pairs(["a", "7"]), 9)
    .take(1);
  await expectRefusal("TYPES_DIFFER", taken, "[string, number]", "[string, string]", "String(id)");
});

it("fails for large inputs, and in an asynchronous stage", async () => {
  const ids = vc.range(0, 200_000, 1, 2);
  const counted = ids
    .keyBy((id): unknown => BigInt(id))
    .join(vc.range(0, 50, 1, 2).keyBy((id): unknown => id))
    .mapAsync(async (row) => row)
    .count();
  await expectRefusal("TYPES_DIFFER", counted);
});

it("is silent if the inputs have a type in common, or one has only nulls or no rows", async () => {
  const warnings = warningsOf(vc);
  for (const other of [pairs(1, "a", 2n), pairs(8), pairs(null), pairs()])
    await pairs(7, 9, null).join(other, 5).count();
  expect(warnings).toEqual([]);
});
