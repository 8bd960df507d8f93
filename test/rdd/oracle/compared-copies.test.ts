/** A stored row holds copies of objects. A program that compares them by identity gets the answer of arrays, or a warning. */

import { afterAll, describe, expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";

const vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent", warnings: "strict" });
afterAll(() => vc.stop());

const WARNED = { code: "WARNING_AS_ERROR", details: { warning: "COPY_COMPARED" } };
const Status = Object.freeze({ open: { label: "open" }, done: { label: "done" } });
const ACTIVE = [Status.open];
const statusToWeight = new Map([[Status.open, 2]]);
const activeSet = new Set(ACTIVE);
const isOpen = (status: object) => Status.open === status;

class Ticket {
  readonly id: number;
  readonly status: { label: string };
  readonly history: { label: string }[];
  constructor(id: number) {
    this.id = id;
    this.status = id === 17 ? Status.open : Status.done;
    this.history = [this.status];
  }
  isOpen(): boolean {
    return this.status === Status.open;
  }
}

class Rule {
  readonly status = Status.open;
  matches(ticket: Ticket): boolean {
    return ticket.status === this.status;
  }
}

const openRule = new Rule();
const hasStatus = (ticket: Ticket, status: object) => ticket.status === status;
const tickets = Array.from({ length: 20 }, (_, id) => new Ticket(id));
const created = () => vc.range(tickets.length).map((id) => new Ticket(id));

const COMPARISONS: Record<string, (ticket: Ticket) => unknown> = {
  "===": (ticket) => ticket.status === Status.open,
  "!== in a spread": ({ id, status }) => ({ ...{ id }, isClosed: status !== Status.open }),
  "a helper": (ticket) => isOpen(ticket.status),
  "a parameter": (ticket) => hasStatus(ticket, Status.open),
  "a captured instance": (ticket) => openRule.matches(ticket),
  "a method": (ticket) => ticket.isOpen(),
  "Object.is": (ticket) => Object.is(ticket.status, Status.open),
  "includes of the row": (ticket) => ticket.history?.includes(Status.open),
  "includes in an optional chain": (ticket) => ticket?.history.includes(Status.open),
  "includes of a constant": (ticket) => ACTIVE.includes(ticket.status),
  "includes of a literal": (ticket) => [Status.open, undefined].includes(ticket.status),
  "a Map": (ticket) => statusToWeight.get(ticket.status),
  "a Set": (ticket) => activeSet.has(ticket.status),
  "a callback": (ticket) => Object.values(Status).map((status) => status === ticket.status),
  "nested comparisons": (ticket) => ticket.history.find((status) => status === Status.open) === Status.open,
  "Object.entries": (ticket) => Object.entries(Status).find(([, status]) => status === ticket.status)?.[0],
  "an alias": (ticket) => {
    const { open } = Status;
    return ticket.status === open;
  },
  "an assignment": (ticket) => {
    let wanted: object | undefined;
    if (ticket.id > 0) wanted = Status.open;
    return ticket.status === wanted;
  },
  "a condition": (ticket) => ticket.status === (ticket.id > 9 ? Status.open : Status.done),
  "a loop": (ticket) => {
    for (const status of ACTIVE) {
      if (status === ticket.status) return true;
    }
    return false;
  },
  switch: (ticket) => {
    switch (ticket.status) {
      case undefined:
        return 0;
      case Status.open:
        return 1;
      default:
        return 2;
    }
  },
};

const STORES: Record<string, () => RDD<Ticket>> = {
  parallelize: () => vc.parallelize(tickets),
  "a cache": () => created().cache(),
  "a shuffle": () => created().repartition(3),
};

describe.each(Object.entries(COMPARISONS))("a comparison by %s", (_, compare) => {
  it("agrees with arrays before the row is stored", async () => {
    expect(await created().map(compare).cache().collect()).toEqual(tickets.map(compare));
  });

  it.each(Object.entries(STORES))("warns after %s", async (_, stored) => {
    await expect(stored().map(compare).collect()).rejects.toMatchObject(WARNED);
  });
});

describe("rows that are compared with each other", () => {
  const points = [{ at: [0, 1] }, { at: [0, 2] }, { at: [0, 2] }];

  it("warns if a row is searched for in a captured table or a broadcast", async () => {
    const table = vc.broadcast(points);
    const counts: ((point: object) => number)[] = [
      (point) => points.filter((other) => other !== point).length,
      (point) => table.value.filter((other) => other !== point).length,
    ];
    for (const count of counts) await expect(vc.parallelize(points).map(count).collect()).rejects.toMatchObject(WARNED);
  });

  it("warns about the keys and the nested constants of a broadcast", async () => {
    const weights = vc.broadcast(statusToWeight);
    const settings = vc.broadcast({ Status });
    const comparisons: ((ticket: Ticket) => unknown)[] = [
      (ticket) => weights.value.get(ticket.status),
      (ticket) => ticket.status === settings.value.Status.open,
    ];
    for (const compare of comparisons) await expect(created().map(compare).collect()).rejects.toMatchObject(WARNED);
  });

  it("does not take equal entries of a table for copies", async () => {
    const countOthers = (index: number) => points.filter((other) => other !== points[index]).length;
    expect(await vc.range(3).map(countOthers).collect()).toEqual([0, 1, 2].map(countOthers));
  });

  it("warns about the pairs of cartesian and of a join, unless they are primitives", async () => {
    const rows = vc.parallelize(points);
    const keyed = rows.keyBy(() => 0);
    const pairs = rows.cartesian(rows).filter(([a, b]) => a !== b);
    const joined = keyed.join(keyed).filter((row) => row[1][0] !== row[1][1]);
    const numbers = vc.range(3).cartesian(vc.range(3));
    await expect(pairs.count()).rejects.toMatchObject(WARNED);
    await expect(joined.count()).rejects.toMatchObject(WARNED);
    expect(await numbers.filter(([a, b]) => a !== b).count()).toBe(6);
  });
});

it("runs no getter, and does not guess about private fields", async () => {
  class Money {
    readonly #cents: number;
    constructor(cents: number) {
      this.#cents = cents;
    }
    get cents(): number {
      return this.#cents;
    }
  }
  const free = new Money(0);
  const compare = () => {
    let reads = 0;
    const status = {
      get label() {
        reads++;
        return "open";
      },
    };
    return [new Money(5) === free, status === Status.open, reads];
  };
  expect(await vc.range(1).map(compare).collect()).toEqual([compare()]);
});

it("still checks a sample after many comparisons", async () => {
  const statuses = vc.parallelize(
    Array.from({ length: 50_000 }, (_, id) => (id < 49_000 ? Status.done : Status.open)),
    1,
  );
  await expect(statuses.filter(isOpen).count()).rejects.toMatchObject(WARNED);
});

it("keeps the short circuit of an optional chain", async () => {
  const wasOpen = (ticket: Ticket | undefined) => ticket?.history.includes(Status.open);
  expect(await vc.parallelize([undefined]).map(wasOpen).collect()).toEqual([undefined]);
});

it("warns if the driver compares a result, and only for that action", async () => {
  const SKIPPED = { reason: "odd" };
  const rows = vc.range(4).map((id) => (id % 2 === 1 ? SKIPPED : { id }));
  const keep = async () => {
    const results = await rows.collect();
    return results.filter((result) => result !== SKIPPED);
  };
  await expect(keep()).rejects.toMatchObject(WARNED);
  expect(await rows.collect()).toHaveLength(4);
});
