/**
 * Tests cached rows that are passed to helper functions. Results must match arrays, and only the fields that are read
 * are materialized.
 */

import { expect, it } from "vitest";
import { withModifiedCaptures } from "../../kit/masters.ts";

interface Order {
  id: number;
  price: number;
  country: string;
  address: { city: string; zip: number } | null;
  tags: string[];
  pair: [number, string];
  seen?: number;
}

const orders = Array.from(
  { length: 300 },
  (_, id): Order => ({
    id,
    price: ((id * 7919) % 1000) / 8,
    country: ["CH", "DE", "FR"][id % 3]!,
    address: { city: `city ${id % 7}`, zip: 1000 + (id % 50) },
    tags: id % 2 === 0 ? ["a"] : ["b", "c"],
    pair: [id % 5, `p${id % 4}`],
  }),
);

const isDear = (order: Order) => order.price > 60;
function isNear(address: Order["address"]): boolean {
  return (address?.zip ?? 0) < 1020;
}
function isGood(order: Order): boolean {
  const {
    country,
    pair: [n],
  } = order;
  return isDear(order) && isNear(order.address) && country !== "FR" && n > 1;
}
const ofPair = ([n, text]: [number, string]) => `${text}${n}`;
const depthOf = (order: Order, depth: number): number => (depth > 3 ? order.price : depthOf(order, depth + 1));

class Rules {
  least: number;
  constructor(least: number) {
    this.least = least;
  }
  accepts(order: Order): boolean {
    return order.price >= this.least;
  }
  static isSwiss(order: Order): boolean {
    return order.country === "CH";
  }
}
const rules = new Rules(30);
const table = { score: (order: Order) => order.tags.length + order.price };

/** Each of these reads only some fields of its row. */
const READERS: Record<string, (order: Order) => unknown> = {
  "a function": (order) => isDear(order),
  "a function and direct field reads": (order) => order.id % 2 === 0 && isDear(order),
  "functions that call functions": (order) => [isGood(order), order.id],
  "nested fields": (order) => isNear(order.address) && ofPair(order.pair),
  "a function that is not inlined": (order) => {
    try {
      return isGood(order);
    } catch {
      return "failed";
    }
  },
};

const kept: Order[] = [];
const keep = (order: Order) => kept.push(order) > 1 && (kept.at(-2) as Order).id;
const mark = (order: Order) => {
  order.seen = (order.seen ?? 0) + 1;
};
const same = (a: Order, b: Order) => a === b;
const names = (order: Order) => Object.keys(order).join();
const machine = {
  step(order: Order): unknown {
    machine.step = (next) => next.country;
    return order.price;
  },
};
let current = (order: Order): unknown => order.price;
const change = () => {
  current = (order) => order.country;
  return 1;
};

/** These need the row itself, or pass it to a function that the analysis does not follow. */
const KEEPERS: Record<string, (order: Order) => unknown> = {
  "a function that calls itself": (order) => depthOf(order, 0),
  "a method": (order) => rules.accepts(order),
  "a static method": (order) => Rules.isSwiss(order),
  "a function in an object": (order) => table.score(order),
  "retains the row": (order) => keep(order),
  "mutates the row": (order) => {
    mark(order);
    mark(order);
    return order.seen;
  },
  "compares the row": (order) => same(order, order),
  "lists the row's fields": (order) => names(order),
  "a reassigned method": (order) => machine.step(order),
  "a reassigned variable": (order) => [current(order), change()],
};

withModifiedCaptures("helpers", (context) => {
  const cached = (rows: readonly Order[]) =>
    context()
      .parallelize(rows, 1)
      .map((row) => row)
      .cache();

  it.each(Object.entries({ ...READERS, ...KEEPERS }))("%s", async (name, f) => {
    const withNulls = orders.map((order, i) => (i % 9 === 0 ? { ...order, address: null } : order));
    for (const rows of [orders, withNulls]) {
      const mapped = cached(rows).map(f as (order: Order) => never);
      expect(await mapped.collect()).toEqual(oracle(f, rows));
      const source = (await mapped.explain()).split("pipeline 1")[0];
      if (name in READERS) expect(source).toContain("columnPruning");
      else expect(source).not.toContain("columnPruning");
    }
  });

  it("functions with the same source but different helpers", async () => {
    const through = (helper: (order: Order) => unknown) => (order: Order) => helper(order);
    const rows = cached(orders);
    const helpers: ((order: Order) => unknown)[] = [({ price }) => price, ({ country }) => country, isGood];
    for (const helper of helpers)
      expect(await rows.map(through(helper) as (order: Order) => never).collect()).toEqual(orders.map(helper));
  });
});

/** Computes the expected result on an array, then resets the helpers' state. */
function oracle(f: (order: Order) => unknown, rows: readonly Order[]): unknown[] {
  const [step, before] = [machine.step, current];
  const answers = structuredClone(rows).map(f);
  kept.length = 0;
  machine.step = step;
  current = before;
  return answers;
}
