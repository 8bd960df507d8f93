import { expect, it } from "vitest";
import { createRandom } from "../math/random.js";
import { type Finding, type Group, mineGroup, mineInRounds, sendPrefixes } from "./item-groups.js";

const itemCount = 8;
const minCount = 6;
const ranks = [...Array(itemCount).keys()];

it.each([1, 5, 30, 1000])("finds the itemsets of a brute-force search with trees of %i nodes", async (maxNodes) => {
  const random = createRandom(maxNodes);
  const transactions = Array.from({ length: 60 }, () => ranks.filter((rank) => random() < 0.8 - rank / 16));
  const expected = Array.from({ length: 2 ** itemCount - 1 }, (_, n) => ranks.filter((rank) => ((n + 1) >> rank) & 1))
    .map((items) => [items, transactions.filter((row) => items.every((item) => row.includes(item))).length] as const)
    .filter(([, count]) => count >= minCount);

  let rounds = 0;
  const found = await mineInRounds(itemCount, 3, async (groups: readonly Group[]) => {
    rounds++;
    const miners = groups.map((_, index) => mineGroup({ groups, itemCount, minCount, maxNodes }, undefined, index));
    const sender = sendPrefixes(groups, ([group, prefixes]) => miners[group]!.add(prefixes));
    for (const transaction of transactions) sender.add(transaction);
    sender.end!();
    return miners.flatMap((miner) => [...(miner.end!() as Iterable<Finding>)]);
  });
  expect(found.map(String).sort()).toEqual(expected.map(String).sort());
  expect(rounds > 1).toBe(maxNodes < 1000);
});
