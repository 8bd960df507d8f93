/**
 * Generates scripts that go on between their actions: they change variables and arrays, cache and unpersist, and lose cached
 * partitions and executors. Some of their actions fail, and some of their rows are random. A script is the body of an async
 * function of `vc`, `print`, `Partitioner`, `evict`, `kill` and `isCut`.
 */

import type { Choices } from "./choices.ts";
import type { Generator } from "./program.ts";

const PRELUDE = `let rate = 1;
const options = { direction: 1, shift: 0 };
class Order {
  static fee = 0;
  constructor(key, amount) { this.key = key; this.amount = amount; }
  gross() { return this.amount * rate; }
  get total() { return this.amount + Order.fee; }
}
class ByShift extends Partitioner { getPartition(key) { return (key + options.shift) % 3; } }
const partitioner = new ByShift(3);
const plain = (order, amount) => new Order(order.key, amount % 1009);
const next = (order, amount) => Object.assign(plain(order, amount), { noise: order.noise });
let parse = (order) => order.amount;
const breakAt = (key) => { if (key === 1) throw new Error("planned failure"); };
const outcome = (action) => action.then(() => "succeeded", (error) => /planned failure/.test(error.message) ? "failed" : error.stack);
const cache = (rdd) => rdd.isCheckpointed || rdd.cache();
const seen = new Set([undefined]);
const countNew = (values) => -seen.size + values.reduce((all, value) => all.add(value), seen).size;
const linked = (order) => {
  const tags = [order.key];
  order.items = [0, 1, 2].map((at) => ({ order, tags, at }));
  for (const item of order.items) item.siblings = order.items;
  return order;
};
const isLinked = ({ items }, order) => items?.every((item) => item.order === order && item.siblings === items && item.tags === items[0].tags);
const describe = (order) => [order instanceof Order, order.key, order.amount, order.gross(), order.total, isLinked(order, order)].join();
const batch = Array.from({ length: 12 }, (_, i) => new Order(i % 4, i));`;

interface Handle {
  readonly name: string;
  readonly isOrdered: boolean;
  /** Whether `first()` may leave out an ancestor. */
  readonly hasUnion: boolean;
  readonly isPlaced?: boolean;
}

const AMOUNTS = [
  "order.amount + rate",
  "order.gross() + 1",
  "order.total",
  "order.amount + options.shift",
  "order.amount + 1",
  "parse(order)",
];
const PAIRS = "map((order) => [order.key, order])";
const SUMS = "reduceByKey((a, b) => plain(a, a.amount + b.amount + rate))";

class Script {
  readonly lines: string[] = [];
  readonly #handles: Handle[] = [];
  readonly #choices: Choices;
  /** A local checkpoint does not survive the loss of its executor. */
  #hasLocalCheckpoint = false;

  constructor(choices: Choices) {
    this.#choices = choices;
  }

  source(): void {
    const slices = this.#choices.pick(2, 1, 3);
    const numbers = `vc.range(0, 9, 1, ${slices}).map((i) => new Order(i % 3, i + rate))`;
    const cursor = `vc.fromAsyncIterable(Array.from({ length: 7 }, (_, i) => new Order(i % 2, i)), ${slices})`;
    this.#add(this.#choices.pick(`vc.parallelize(batch, ${slices})`, numbers, cursor), {
      isOrdered: true,
      hasUnion: false,
    });
  }

  derive(): void {
    const choices = this.#choices;
    const parent = this.#pick();
    const { name, isOrdered, hasUnion } = parent;
    if (parent.isPlaced) return this.#join(parent);
    const amount = choices.pick(...AMOUNTS);
    const narrow = (calls: string) => this.#add(`${name}.${calls}`, parent);
    const shuffled = (calls: string, rest = {}) =>
      this.#add(`${name}.${calls}`, { isOrdered: false, hasUnion: false, ...rest });
    const inOrder = (calls: string) => (isOrdered ? narrow(calls) : narrow("map(linked)"));
    const rank = choices.pick("options.direction * (a.amount - b.amount)", "(a.gross() % 7) - (b.gross() % 7)");
    choices.oneOf<unknown>(
      () => narrow(`map((order) => next(order, ${amount}))`),
      () => narrow(`map((order) => next(order, ${amount})).cache()`),
      () => narrow(`map((order) => linked(next(order, ${amount}))).cache()`),
      () => narrow(`filter((order) => (${amount}) % 4 !== 0)`),
      () =>
        narrow(
          `map((order) => Object.assign(next(order, ${amount}), { noise: Math.random() }))${choices.pick(".cache()", "")}`,
        ),
      () => shuffled(`map((order) => [order.key, plain(order, ${amount})]).${SUMS}.values()`),
      () => shuffled(`${PAIRS}.partitionBy(partitioner)`, { isPlaced: true }),
      () => {
        const compare = `(a, b) => ${rank} || a.amount - b.amount || a.key - b.key`;
        return shuffled(
          `map((order) => plain(order, ${amount})).sortBy((order) => order.amount * 4 + order.key, { compare: (x, y) => (${compare})(new Order(x % 4, x >> 2), new Order(y % 4, y >> 2)) })`,
          { isOrdered: true },
        );
      },
      () =>
        inOrder(
          `filter((order) => (${amount}) % 3 !== 0).zipWithIndex().map(([order, index]) => order instanceof Order ? next(order, order.total + index) : order)`,
        ),
      () => inOrder(`map((order) => next(order, ${amount})).sliding(2).map(([first]) => first)`),
      () => {
        const other = this.#pick();
        if (other.isPlaced) return this.#join(other);
        return this.#add(`${name}.union(${other.name})`, { isOrdered: isOrdered && other.isOrdered, hasUnion: true });
      },
      () => {
        const saved = this.#add(`${name}.map((order) => next(order, ${amount}))`, { isOrdered, hasUnion });
        const method = choices.pick("checkpoint", "localCheckpoint");
        this.#hasLocalCheckpoint ||= method === "localCheckpoint";
        // The variable changes while the action is pending, and before the checkpoint is written.
        this.lines.push(
          `${saved}.${method}();`,
          `{ const counting = ${saved}.count(); rate++; print(await counting); print(isCut(${saved})); }`,
        );
      },
    );
  }

  /** Only the other side is shuffled, by the same partitioner. */
  #join({ name }: Handle): void {
    const other = `vc.range(0, 4, 1, 2).map((key) => [key, key])`;
    this.#add(`${name}.join(${other}).map(([, [order, key]]) => next(order, order.amount + key))`, {
      isOrdered: false,
      hasUnion: false,
    });
  }

  change(): void {
    const changes = [
      "rate++",
      "Order.fee += 10",
      "options.direction *= -1",
      "options.shift++",
      "for (const order of batch) order.amount += 100",
    ];
    this.lines.push(`${this.#choices.pick(...changes, "rate++", "batch.pop()")};`);
  }

  disturb(): void {
    const { name } = this.#pick();
    const steps = [`await evict(${name}, ${this.#choices.below(2)})`, `await ${name}.unpersist()`, `cache(${name})`];
    const kills = this.#choices.oneIn(150) && !this.#hasLocalCheckpoint;
    this.lines.push(`${kills ? "await kill()" : this.#choices.pick(...steps, "await evict()")};`);
  }

  /** Unpersists an RDD after an action has stored it, and after another RDD has been derived from it. */
  retire(): void {
    const { name } = this.#pick();
    this.lines.push(`cache(${name});`);
    this.act();
    this.derive();
    this.lines.push(`await ${name}.unpersist();`);
    if (this.#choices.oneIn(2)) this.lines.push(`cache(${name});`);
    this.change();
  }

  /** Draws the random rows of a cache twice, with `unpersist` in between. */
  replicate(): void {
    const parent = this.#pick();
    if (parent.isPlaced) return this.act();
    const noisy = "map((order) => Object.assign(plain(order, order.amount), { noise: Math.random() }))";
    const name = this.#add(`${parent.name}.${noisy}.cache()`, parent);
    const draw = `print(countNew(await ${name}.map((order) => order.noise).collect()));`;
    this.lines.push(draw, `await ${name}.unpersist();`, `cache(${name});`, draw);
  }

  /** Runs an action that fails for some rows, in a helper of its lineage or in a function of its own. */
  fail(): void {
    const choices = this.#choices;
    const parent = this.#pick();
    const { name, isPlaced } = parent;
    if (isPlaced) return this.act();
    choices.oneOf<unknown>(
      // The failed action has written a cache or a shuffle with values that change afterwards.
      () => {
        const stored = choices.oneIn(2)
          ? this.#add(`${name}.map((order) => next(order, order.amount + rate)).cache()`, parent)
          : this.#add(`${name}.map((order) => [order.key, plain(order, order.amount + rate)]).${SUMS}.values()`, {
              isOrdered: false,
              hasUnion: false,
            });
        this.lines.push(`print(await outcome(${stored}.map((order) => breakAt(order.key)).count()));`, "rate++;");
        this.act();
      },
      () =>
        this.lines.push(
          "parse = (order) => breakAt(order.key) ?? order.amount + 500;",
          `print(await outcome(${name}.count()));`,
          `parse = (order) => order.amount + ${choices.below(5)};`,
        ),
      () => this.lines.push(`print(await outcome(${name}.map((order) => breakAt(order.key)).count()));`),
      // Nothing changes, so the second action reuses the shuffle.
      () =>
        this.lines.push(`{
  const calls = vc.longAccumulator();
  const sums = ${name}.map((order) => (calls.add(1), [order.key, 1])).reduceByKey((a, b) => a + b);
  print(await outcome(sums.map(([key]) => breakAt(key)).count()));
  print((await sums.values().collect()).reduce((a, b) => a + b, 0) >= calls.value);
}`),
    );
  }

  act(): void {
    const { name, isOrdered, hasUnion, isPlaced } = this.#pick();
    const sort = isOrdered ? "" : ".sort()";
    const all = `(await ${name}.map(describe).collect())${sort}`;
    const random = `${name}.filter(() => Math.random() < 0.5).zipWithIndex().map(([, index]) => index + Math.floor(Math.random()))`;
    const action = this.#choices.pick(
      all,
      all,
      `(await ${name}.collect()).map(describe)${sort}`,
      `countNew(await ${name}.map((order) => order.noise).collect())`,
      `countNew(await ${name}.map((order) => order.noise).collect())`,
      hasUnion ? all : `(await ${name}.take(1)).length`,
      `(await ${random}.collect()).every((index, at) => index === at)`,
    );
    this.lines.push(`print(${isPlaced ? `(await ${name}.lookup(1)).map(describe).sort()` : action});`);
  }

  /** Recent RDDs are the most likely. */
  #pick(): Handle {
    const back = this.#choices.pick(0, 0, 0, 1, 1, 2, 3, 5);
    return this.#handles[Math.max(0, this.#handles.length - 1 - back)] as Handle;
  }

  #add(code: string, handle: Omit<Handle, "name">): string {
    const name = `r${this.#handles.length}`;
    this.#handles.push({ ...handle, name });
    this.lines.push(`const ${name} = ${code};`);
    return name;
  }
}

export const script: Generator = (choices) => {
  const steps = new Script(choices);
  choices.group(() => steps.source());
  choices.list(choices.pick(10, 16, 24), () =>
    steps[
      choices.pick(
        "act",
        "act",
        "act",
        "derive",
        "derive",
        "derive",
        "change",
        "change",
        "disturb",
        "disturb",
        "source",
        "retire",
        "replicate",
        "fail",
      )
    ](),
  );
  choices.group(() => steps.change());
  steps.lines.push("await evict();");
  choices.list(2, () => steps.act());
  return [PRELUDE, ...steps.lines].join("\n");
};
