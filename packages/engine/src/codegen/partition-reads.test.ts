import { describe, expect, it } from "vitest";
import { LocalContext } from "../testing/local-context.js";

interface Order {
  id: number;
  qty: number;
  place: { city: string };
  tags: number[];
  note?: string;
}

const ORDERS = Array.from(
  { length: 50 },
  (_, id): Order => ({
    id,
    qty: id % 4,
    place: { city: `city ${id % 3}` },
    tags: [id, id % 2],
    ...(id % 5 === 0 ? { note: `note ${id}` } : {}),
  }),
);

type Rows = Iterable<Order>;

/** What each reads of its rows is no more than some fields. */
const NARROW: Record<string, (rows: Rows) => Iterable<unknown>> = {
  "a generator": function* (rows) {
    for (const row of rows) if (row.qty > 1) yield row.id;
  },
  "a pattern": (rows) => {
    let total = 0;
    for (const { qty, id: key = 1 } of rows) total += qty * key;
    return [total];
  },
  "jumps in the loop": function* (rows) {
    for (const row of rows) {
      if (row.qty === 1) continue;
      if (row.id > 40) break;
      yield row.place.city;
    }
  },
  "an inner arrow": (rows) => {
    const seen: (() => number)[] = [];
    for (const row of rows) seen.push(() => row.tags[0] as number);
    return seen.map((one) => one());
  },
  "a field that rows may lack": (rows) => {
    const notes: unknown[] = [];
    for (const row of rows) notes.push(row.note ?? row.id);
    return notes;
  },
  "methods of an array": (rows) => [...rows].filter((row) => row.qty > 1).map(({ id }) => id),
  "methods of Array.from": (rows) => [Array.from(rows).reduce((total, row, i) => total + row.qty * i, 0)],
  "how many pass": (rows) => [[...rows].filter(({ place }) => place.city === "city 1").length],
  "a loop over what passes": function* (rows) {
    for (const { id } of [...rows].filter((row) => row.note !== undefined)) yield id;
  },
  "nothing of a row": (rows) => {
    let count = 0;
    for (const _ of rows) count++;
    return [count];
  },
  "nothing but a pattern": (rows) => {
    let count = 0;
    // biome-ignore lint/correctness/noEmptyPattern: it must be given something to open
    for (const {} of rows) count++;
    return [count];
  },
};

/** These could tell the difference. */
const WHOLE: Record<string, (rows: Rows) => Iterable<unknown>> = {
  "keeps rows": (rows) => {
    const kept: Order[] = [];
    for (const row of rows) if (row.qty > 1) kept.push(row);
    return kept;
  },
  "spreads rows": function* (rows) {
    for (const row of rows) yield { ...row, qty: 0 };
  },
  "takes the rest": function* (rows) {
    for (const { id, ...rest } of rows) yield [id, rest];
  },
  "writes into rows": function* (rows) {
    for (const row of rows) {
      row.qty++;
      yield row;
    }
  },
  "gives rows that pass": (rows) => [...rows].filter((row) => row.qty > 1),
  "asks for all rows": (rows) => [...rows].map((row, i, all) => row.id + (all[i] as Order).qty),
  "begins with a row": (rows) => [[...rows].reduce((a, b) => (a.qty > b.qty ? a : b))],
  "sorts rows": (rows) => [...rows].sort((a, b) => a.qty - b.qty).map(({ id }) => id),
  "has a helper of its own": (rows) => {
    const qtyOf = (row: Order) => row.qty;
    return [...rows].map((row) => qtyOf(row));
  },
  "an Array of its own": (rows) => {
    const Array = { from: (all: Rows) => [...all].map((row) => ({ ...row })) };
    return Array.from(rows).map(({ id }) => id);
  },
  "takes the rows elsewhere": (rows) => {
    const all = [...rows];
    return all.flatMap((row) => {
      const rows = [row];
      for (const row of rows) if (row.id > 3) return [row.qty];
      return [];
    });
  },
  "a loop and another use": function* (rows) {
    for (const row of rows) yield row.id;
    yield* rows;
  },
  "a name from outside the loop": function* (rows) {
    let row: Order | undefined;
    for (row of rows) if (row.id > 3) break;
    yield row;
  },
};

describe("functions of whole partitions", () => {
  it.each(Object.entries({ ...NARROW, ...WHOLE }))("get what they read of cached rows: %s", async (name, f) => {
    const cached = new LocalContext(1)
      .parallelize(ORDERS, 1)
      .map((row) => row)
      .cache();
    const mapped = cached.mapPartitions(f);
    expect(await mapped.collect()).toEqual([...f(structuredClone(ORDERS).values())]);
    const given = /\$chunk\d+\[\$n\d+\+\+\] = (.*);/.exec(
      (await mapped.explain()).split("pipeline 1")[1] as string,
    )?.[1];
    expect(given).toMatch(name in NARROW ? /\$col|^\[\]/ : /^\$v\d+/);
  });

  it.each<[string, (pairs: Iterable<[number, Order]>) => unknown[], RegExp]>([
    ["keys", (pairs) => [...pairs].map(([key]) => key), /= \[\$col\d+\[\$i\d+\]\];/],
    ["a field", (pairs) => [...pairs].map((pair) => pair[1].qty), /= \[undefined, \{ "qty": \$col/],
    ["the length", (pairs) => [...pairs].map((pair) => pair.length + pair[0]), /= \[\$v\d+, \$v\d+\];/],
  ])("get what they read of pairs that come out of a shuffle: %s", async (_, f, given) => {
    const pairs = ORDERS.map((row): [number, Order] => [row.id, row]);
    const mapped = new LocalContext(1).parallelize(pairs.toReversed(), 2).sortByKey().mapPartitions(f);
    expect(await mapped.collect()).toEqual(f(pairs));
    expect(await mapped.explain()).toMatch(given);
  });

  it("get it of each of several parents", async () => {
    const vc = new LocalContext(1);
    const cached = vc
      .parallelize(ORDERS, 2)
      .map((row) => row)
      .cache();
    const numbers = cached.map((row): [number, string] => [row.id, row.place.city]).cache();
    const zipped = cached.zipPartitions(numbers, function* (left, right) {
      const cities: string[] = [];
      for (const [, city] of right) cities.push(city);
      for (const row of left) yield `${cities.shift()} ${row.qty}`;
    });
    expect(await zipped.collect()).toEqual(ORDERS.map((row) => `${row.place.city} ${row.qty}`));
  });
});
