/** Parallel FP-growth (Li et al., 2008). Items are ranked by frequency and divided into groups, one per task. */

import type { RDD } from "volley";
import { compareKeys, shuffleBlocks } from "volley/extend";
import { showValue } from "volley/internal";
import { asRow, columnError, compareIds, wrongValue } from "../data/columns.js";
import { addNumbers, applyKernel, withArgs } from "../tasks/kernel.js";
import { type FitRun, noRows } from "../tasks/run.js";
import { mineGroup, mineInRounds, sendPrefixes } from "./item-groups.js";

/** An item of a transaction. */
export type Item = string | number | bigint;

/** Items that often occur together. */
export interface FrequentItemset<T = Item> {
  /** The items, the most frequent first. */
  readonly items: T[];
  /** The number of rows that contain all of them. */
  readonly freq: number;
}

/** Such a tree takes about 50 MiB, which leaves room for its conditional trees in the smallest heap of a task. */
const MAX_TREE_NODES = 500_000;

export function readItems(row: unknown, column: string): Item[] {
  const items = asRow(row)[column];
  const isWrong = (item: unknown) => typeof item !== "string" && typeof item !== "bigint" && !Number.isFinite(item);
  if (!Array.isArray(items) || items.findIndex(isWrong) >= 0)
    throw wrongValue(asRow(row), column, "arrays of strings or numbers");
  return items;
}

/** Returns the number of rows, and the frequent itemsets: the smallest first, and then the most frequent. */
export async function findFrequentItemsets(
  run: FitRun,
  rows: RDD<unknown>,
  itemsCol: string,
  minSupport: number,
): Promise<{ rowCount: number; itemsets: FrequentItemset[] }> {
  const transactions = run.persist(rows.map(withArgs(readTransaction, itemsCol)));
  const rowCount = await transactions.count(run.action);
  if (rowCount === 0) throw noRows(run);
  const minCount = Math.max(Math.ceil(minSupport * rowCount), 1);
  const counts = await transactions
    .flatMap(countItemsOnce)
    .reduceByKey(addNumbers)
    .filter(withArgs(isFrequent, minCount))
    .collect(run.action);
  const ranked = counts.sort((a, b) => b[1] - a[1] || compareIds(a[0], b[0])).map(([item]) => item);
  if (ranked.length === 0) return { rowCount, itemsets: [] };

  const parallelism = Math.max(await transactions.getNumPartitions(run.action), rows.context.defaultParallelism);
  const rankLists = transactions.map(withArgs(toRanks, new Map(ranked.map((item, rank) => [item, rank]))));
  const found = await mineInRounds(ranked.length, parallelism, (groups) => {
    const messages = applyKernel(run.name, rankLists, sendPrefixes, groups);
    const prefixes = shuffleBlocks(messages, groups.length, { name: run.name }).rdd;
    const round = { groups, itemCount: ranked.length, minCount, maxNodes: MAX_TREE_NODES };
    return applyKernel(run.name, prefixes, mineGroup, round).collect(run.action);
  });
  found.sort(([a, ofA], [b, ofB]) => a.length - b.length || ofB - ofA || compareKeys(a, b));
  return { rowCount, itemsets: found.map(([ranks, freq]) => ({ items: ranks.map((rank) => ranked[rank]!), freq })) };
}

function readTransaction(column: string, row: unknown): Item[] {
  const items = readItems(row, column);
  if (new Set(items).size === items.length) return items;
  const repeated = items.find((item, index) => items.indexOf(item) !== index);
  throw columnError(
    column,
    `must not repeat an item within a row, but ${showValue(repeated)} is repeated in ${showValue(items)}`,
  );
}

function countItemsOnce(items: readonly Item[]): [Item, number][] {
  return items.map((item) => [item, 1]);
}

function isFrequent(minCount: number, [, count]: [Item, number]): boolean {
  return count >= minCount;
}

function toRanks(rankOf: ReadonlyMap<Item, number>, items: readonly Item[]): number[] {
  return items.flatMap((item) => rankOf.get(item) ?? []).sort((a, b) => a - b);
}
