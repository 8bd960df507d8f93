import { expect, it } from "vitest";
import { chooseDistribution, describeDistribution } from "./distribution.js";

const choose = (master, distribute, reason) =>
  chooseDistribution({ context: { master, defaultParallelism: 1 }, settings: { distribute } }, reason);

it("runs one query only on one local executor", () => {
  expect(
    ["local", "local[ 3 ]", "local[*]", "local-cluster[1,4,512]", "local-cluster[2,4,512]"].map(
      (master) => choose(master).slots,
    ),
  ).toEqual([1, 3, 1, 4, undefined]);
  expect(choose("local", "always").reason).toContain("always");
  expect(describeDistribution(choose("local", "auto", "why"))).toEqual("Distributed, because why");
  expect(describeDistribution({ slots: 2 })).toContain("2 threads");
});
