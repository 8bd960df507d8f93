/** Shop programs that group rows by key, using functions and objects in a typical style. */
import {
  type Customer,
  customerOf,
  eventOf,
  type Item,
  itemsOf,
  type Order,
  orderOf,
  type ShopEvent,
} from "./shop-data.ts";
import { addTo, countIn, type WideJob } from "./wide-job.ts";

const PAUSE_MS = 30 * 60 * 1000;

interface Session {
  readonly user: string;
  readonly events: number;
  readonly minutes: number;
}

/** Splits a user's events into sessions at gaps of half an hour. */
function sessionsOf(user: string, events: ShopEvent[]): Session[] {
  const sessions: Session[] = [];
  events.sort((a, b) => a.at - b.at);
  let start = 0;
  for (let i = 1; i <= events.length; i++) {
    const last = events[i - 1]!;
    if (i < events.length && events[i]!.at - last.at <= PAUSE_MS) continue;
    sessions.push({ user, events: i - start, minutes: (last.at - events[start]!.at) / 60_000 });
    start = i;
  }
  return sessions;
}

/** Computes what a customer pays. This function contains `try`, so it is called instead of inlined. */
function withDiscount(order: Order) {
  try {
    const rate = discountOf(order.amount);
    return { ...order, rate, total: Math.round(order.amount * (1 - rate)) };
  } catch {
    return { ...order, rate: 0, total: order.amount };
  }
}

function discountOf(amount: number): number {
  if (amount === 0) throw new RangeError("empty order");
  return amount > 500 ? 0.1 : 0;
}

function largestOrders(orders: Iterable<Order>): Order[] {
  return [...orders].sort((a, b) => b.amount - a.amount || a.id - b.id).slice(0, 3);
}

export const SHOP_GROUP_JOBS: readonly WideJob[] = [
  {
    name: "shop-sessions",
    rows: 1_000_000,
    async volley(vc, rows) {
      const sessions = vc
        .range(0, rows)
        .map(eventOf)
        .groupBy((event) => event.user)
        .flatMap(([user, events]) => sessionsOf(user, events));
      const { count, sum } = await sessions.map(({ minutes }) => minutes).stats();
      return [count, Math.round(sum)];
    },
    node(rows) {
      const users = new Map<string, ShopEvent[]>();
      for (let i = 0; i < rows; i++) {
        const event = eventOf(i);
        addTo(users, event.user, event);
      }
      let [count, sum] = [0, 0];
      for (const [user, events] of users)
        for (const { minutes } of sessionsOf(user, events)) {
          count++;
          sum += minutes;
        }
      return [count, Math.round(sum)];
    },
  },
  {
    name: "shop-batches-of-groups",
    rows: 1_000_000,
    volley: (vc, rows) =>
      vc
        .range(0, rows)
        .map((i): [number, number] => [(i * 7919) % 50_000, i % 1000])
        .groupByKey()
        .map(([key, values]) => ({ key, values, size: values.length }))
        .flatMap(({ key, values, size }) =>
          size > 5 ? [[key, values.slice(0, 5)] as const, [key, values.slice(5)] as const] : [],
        )
        .map(([key, batch]) => (key + Math.max(...batch)) % 1000)
        .sum(),
    node(rows) {
      const groups = new Map<number, number[]>();
      for (let i = 0; i < rows; i++) addTo(groups, (i * 7919) % 50_000, i % 1000);
      let total = 0;
      for (const [key, values] of groups)
        if (values.length > 5)
          for (const batch of [values.slice(0, 5), values.slice(5)]) total += (key + Math.max(...batch)) % 1000;
      return total;
    },
  },
  {
    name: "shop-largest-orders",
    rows: 1_000_000,
    volley: (vc, rows) =>
      vc
        .range(0, rows)
        .map((i) => orderOf(i, 40_000))
        .keyBy((order) => order.customer)
        .groupByKey()
        .flatMapValues((orders) => largestOrders(orders))
        .map(([customer, order]) => (customer + order.amount) % 1009)
        .sum(),
    node(rows) {
      const groups = new Map<number, Order[]>();
      for (let i = 0; i < rows; i++) {
        const order = orderOf(i, 40_000);
        addTo(groups, order.customer, order);
      }
      let total = 0;
      for (const [customer, orders] of groups)
        for (const order of largestOrders(orders)) total += (customer + order.amount) % 1009;
      return total;
    },
  },
  {
    name: "shop-largest-by-aggregate",
    rows: 1_000_000,
    volley: (vc, rows) =>
      vc
        .range(0, rows)
        .map((i) => orderOf(i, 40_000))
        .map((order): [string, Order] => [order.day, order])
        .aggregateByKey(
          [] as Order[],
          (best, order) => {
            if (best.length < 3 || order.amount > (best.at(-1) as Order).amount) return largestOrders([...best, order]);
            return best;
          },
          (a, b) => largestOrders([...a, ...b]),
        )
        .mapValues((best) => best.reduce((sum, { amount }) => sum + amount, 0))
        .values()
        .sum(),
    node(rows) {
      const days = new Map<string, Order[]>();
      for (let i = 0; i < rows; i++) {
        const order = orderOf(i, 40_000);
        const best = days.get(order.day) ?? [];
        if (best.length < 3 || order.amount > (best.at(-1) as Order).amount)
          days.set(order.day, largestOrders([...best, order]));
      }
      let total = 0;
      for (const best of days.values()) for (const { amount } of best) total += amount;
      return total;
    },
  },
  {
    name: "shop-first-event-of-users",
    rows: 2_000_000,
    volley: (vc, rows) =>
      vc
        .range(0, rows)
        .map(eventOf)
        .map((event): [string, ShopEvent] => [`${event.user}${event.page}`, event])
        .reduceByKey((a) => a)
        .values()
        .filter((event) => event.kind === "purchase")
        .count(),
    node(rows) {
      const first = new Map<string, ShopEvent>();
      for (let i = 0; i < rows; i++) {
        const event = eventOf(i);
        const key = `${event.user}${event.page}`;
        if (!first.has(key)) first.set(key, event);
      }
      let count = 0;
      for (const { kind } of first.values()) if (kind === "purchase") count++;
      return count;
    },
  },
  {
    name: "shop-discounts",
    rows: 2_000_000,
    volley: (vc, rows) =>
      vc
        .range(0, rows)
        .map((i) => orderOf(i, 40_000))
        .map(withDiscount)
        .filter((order) => order.total > 20)
        .map((order): [string, number] => [order.day, order.total])
        .reduceByKey((a, b) => a + b)
        .values()
        .sum(),
    node(rows) {
      const totals = new Map<string, number>();
      for (let i = 0; i < rows; i++) {
        const order = withDiscount(orderOf(i, 40_000));
        if (order.total > 20) countIn(totals, order.day, order.total);
      }
      let sum = 0;
      for (const total of totals.values()) sum += total;
      return sum;
    },
  },
  {
    name: "shop-items",
    rows: 1_000_000,
    async volley(vc, rows) {
      const best = await vc
        .range(0, rows)
        .map((i) => ({ id: i, items: itemsOf(i) }))
        .flatMap((order) => order.items)
        .map((item): [string, number] => [item.sku, item.quantity * item.price])
        .reduceByKey((a, b) => a + b)
        .top(5, ([a, x], [b, y]) => x - y || (a < b ? -1 : 1));
      return best;
    },
    node(rows) {
      const sums = new Map<string, number>();
      for (let i = 0; i < rows; i++) {
        const order: { id: number; items: Item[] } = { id: i, items: itemsOf(i) };
        for (const item of order.items) countIn(sums, item.sku, item.quantity * item.price);
      }
      return [...sums].sort(([a, x], [b, y]) => y - x || (a < b ? 1 : -1)).slice(0, 5);
    },
  },
  {
    name: "shop-distinct-places",
    rows: 1_000_000,
    volley: (vc, rows) =>
      vc
        .range(0, rows)
        .map((i) => customerOf(i % 300_000))
        .map(({ name, country }) => ({ name, country }))
        .distinct()
        .count(),
    node(rows) {
      const seen = new Set<string>();
      for (let i = 0; i < rows; i++) {
        const { name, country }: Customer = customerOf(i % 300_000);
        seen.add(`${name}|${country}`);
      }
      return seen.size;
    },
  },
  {
    name: "shop-days-as-dates",
    rows: 1_000_000,
    async volley(vc, rows) {
      const counts = await vc
        .range(0, rows)
        .map(eventOf)
        .map((event): [Date, number] => [
          new Date(event.at - (event.at % 3_600_000)),
          event.kind === "purchase" ? 1 : 0,
        ])
        .reduceByKey((a, b) => a + b)
        .sortByKey()
        .collect();
      return counts.map(([hour, count]) => [hour.getTime(), count]);
    },
    node(rows) {
      const counts = new Map<number, number>();
      for (let i = 0; i < rows; i++) {
        const event = eventOf(i);
        const hour = new Date(event.at - (event.at % 3_600_000));
        countIn(counts, hour.getTime(), event.kind === "purchase" ? 1 : 0);
      }
      return [...counts].sort((a, b) => a[0] - b[0]);
    },
  },
  {
    name: "shop-nested-keys",
    rows: 1_000_000,
    volley: (vc, rows) =>
      vc
        .range(0, rows)
        .map((i) => orderOf(i, 2000))
        .map((order): [{ who: { customer: number }; day: string }, number] => [
          { who: { customer: order.customer }, day: order.day },
          order.amount,
        ])
        .reduceByKey((a, b) => a + b)
        .map(([{ who }, amount]) => (who.customer * amount) % 1009)
        .sum(),
    node(rows) {
      const sums = new Map<string, { customer: number; amount: number }>();
      for (let i = 0; i < rows; i++) {
        const order = orderOf(i, 2000);
        const key = `${order.customer}|${order.day}`;
        const known = sums.get(key);
        if (known === undefined) sums.set(key, { customer: order.customer, amount: order.amount });
        else known.amount += order.amount;
      }
      let total = 0;
      for (const { customer, amount } of sums.values()) total += (customer * amount) % 1009;
      return total;
    },
  },
];
