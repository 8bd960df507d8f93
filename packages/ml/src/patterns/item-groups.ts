/**
 * Divides the mining into groups whose prefix trees fit in a task's memory. Items are represented by their ranks.
 *
 * A group receives, from each transaction, the prefix up to the last of its items. If its tree grows too large, it is
 * replaced by smaller groups, which are mined in another round. A group of one item is divided by the item that comes
 * before it in an itemset, which is the recursion of FP-growth itself.
 */

import { type Consumer, inChunks } from "../tasks/kernel.js";
import { FpTree } from "./fp-tree.js";

/** The itemsets that end in one of `items` followed by `suffix`. The suffix ascends, and is above all of the items. */
export interface Group {
  readonly items: readonly number[];
  readonly suffix: readonly number[];
}

export interface Round {
  readonly groups: readonly Group[];
  /** The number of ranks. */
  readonly itemCount: number;
  readonly minCount: number;
  /** The largest tree that a task builds. */
  readonly maxNodes: number;
}

export type Itemset = [ranks: number[], count: number];

/** A group's result: a frequent itemset, or a smaller group that remains to be mined. */
export type Finding = Itemset | Group;

const TRANSACTIONS_PER_MESSAGE = 4096;

/** Calls `mine` with the groups of each round, until all itemsets are found. */
export async function mineInRounds(
  itemCount: number,
  parallelism: number,
  mine: (groups: readonly Group[]) => Promise<Finding[]>,
): Promise<Itemset[]> {
  let groups: Group[] = Array.from({ length: Math.min(parallelism, itemCount) }, (_, first) => ({
    items: Array.from({ length: Math.ceil((itemCount - first) / parallelism) }, (_, n) => first + n * parallelism),
    suffix: [],
  }));
  const itemsets: Itemset[] = [];
  while (groups.length > 0) {
    const findings = await mine(groups);
    groups = [];
    for (const finding of findings) {
      if (Array.isArray(finding)) itemsets.push(finding);
      else groups.push(finding);
    }
  }
  return itemsets;
}

/** Consumes transactions of ascending ranks. A message is a series of prefixes, each preceded by its length. */
export function sendPrefixes(
  groups: readonly Group[],
  emit: (message: [group: number, prefixes: Int32Array]) => void,
): Consumer<readonly number[]> {
  const routes = new Map<string, { suffix: readonly number[]; groupOf: Map<number, number> }>();
  for (const [group, { items, suffix }] of groups.entries()) {
    const route = routes.get(suffix.join()) ?? { suffix, groupOf: new Map() };
    routes.set(suffix.join(), route);
    for (const item of items) route.groupOf.set(item, group);
  }
  return inChunks(TRANSACTIONS_PER_MESSAGE, (transactions) => {
    const messages = groups.map((): number[] => []);
    for (const ranks of transactions) {
      for (const { suffix, groupOf } of routes.values()) {
        if (!suffix.every((item) => ranks.includes(item))) continue;
        for (const [group, length] of new Map(ranks.map((rank, index) => [groupOf.get(rank), index + 1]))) {
          if (group !== undefined) messages[group]!.push(length, ...ranks.slice(0, length));
        }
      }
    }
    for (const [group, message] of messages.entries()) {
      if (message.length > 0) emit([group, new Int32Array(message)]);
    }
  });
}

/** For each item: the number of prefixes that contain it, and their total length up to that item. */
interface Tally {
  readonly counts: Float64Array;
  readonly lengths: Float64Array;
}

export function mineGroup(round: Round, _emit: unknown, index: number): Consumer<Int32Array, Finding> {
  const group = round.groups[index]!;
  const tally = { counts: new Float64Array(round.itemCount), lengths: new Float64Array(round.itemCount) };
  let tree: FpTree | undefined = new FpTree();
  return {
    add(prefixes) {
      for (let at = 0; at < prefixes.length; at += prefixes[at]! + 1) {
        const prefix = prefixes.subarray(at + 1, at + 1 + prefixes[at]!);
        for (let i = 0; i < prefix.length; i++) {
          tally.counts[prefix[i]!]!++;
          tally.lengths[prefix[i]!]! += i + 1;
        }
        tree?.add(prefix);
        if (tree !== undefined && tree.size > round.maxNodes) tree = undefined;
      }
    },
    *end() {
      if (tree === undefined) return yield* divide(group, tally, round);
      const own = new Set(group.items);
      for (const [items, count] of tree.mine(round.minCount, (item) => own.has(item)))
        yield [[...items, ...group.suffix], count];
    },
  };
}

function* divide({ items, suffix }: Group, { counts, lengths }: Tally, round: Round): Generator<Finding> {
  if (items.length === 1) {
    const last = items[0]!;
    suffix = [last, ...suffix];
    yield [[...suffix], counts[last]!];
    items = [...counts.keys()].filter((item) => item < last && counts[item]! >= round.minCount);
  }
  // A tree has at most as many nodes as its prefixes have items, so only a group of one item can be too large again.
  let packed: number[] = [];
  let total = 0;
  for (const item of items) {
    if (packed.length > 0 && total + lengths[item]! > round.maxNodes) {
      yield { items: packed, suffix };
      packed = [];
      total = 0;
    }
    packed.push(item);
    total += lengths[item]!;
  }
  if (packed.length > 0) yield { items: packed, suffix };
}
