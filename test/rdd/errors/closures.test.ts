/** Values that a function may not use on executors, and misuse of shared variables. */

import { createWriteStream } from "node:fs";
import { createServer } from "node:net";
import { devNull } from "node:os";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { Accumulator, Broadcast, LongAccumulator, VolleyContext } from "volley";
import { checkError, errorOf, errorSuite } from "./kit.ts";

const FILE = fileURLToPath(import.meta.url);

const wrong = (value: unknown) => value as never;

class Longest extends Accumulator<string, string> {
  text = "";
  get isZero() {
    return this.text === "";
  }
  get value() {
    return this.text;
  }
  add(text: string) {
    if (text.length > this.text.length) this.text = text;
  }
  merge(other: Longest) {
    this.add(other.text);
  }
  reset() {
    this.text = "";
  }
  copy() {
    const same = new Longest();
    same.text = this.text;
    return same;
  }
}

class Hidden extends Longest {
  #seen = 0;
  override add(text: string) {
    this.#seen++;
    super.add(text.slice(0, this.#seen));
  }
}

errorSuite("closures", FILE, (rejects) => {
  rejects(
    "an RDD in a function",
    { code: "CONTEXT_IN_CLOSURE", says: /an RDD is used.*use join.*\(other, captured at/s, points: "place" },
    (vc) => {
      const other = vc.range(0, 3);
      return vc
        .range(0, 9)
        .map((x) => [x, other])
        .collect();
    },
  );
  rejects(
    "the context in a function",
    { code: "CONTEXT_IN_CLOSURE", says: /the VolleyContext is used.*\(vc, captured at/s, points: "place" },
    (vc) =>
      vc
        .range(0, 9)
        .map((x) => vc.range(0, x))
        .collect(),
  );
  rejects(
    "an RDD nested in a captured value",
    { code: "CONTEXT_IN_CLOSURE", says: /tools\.lists\[0\]/, points: "place" },
    (vc) => {
      const tools = { lists: [vc.range(0, 3)] };
      return vc
        .range(0, 9)
        .map(() => tools.lists.length)
        .collect();
    },
  );
  rejects(
    "a promise in a function",
    { code: "CLOSURE_CAPTURE", says: /`later`.*a promise.*await it first/s, points: "place" },
    (vc) => {
      const later = Promise.resolve(1);
      return vc.range(0, 9).foreach(() => later);
    },
  );
  rejects(
    "a server in a function",
    { code: "CLOSURE_CAPTURE", says: /`config\.server`.*Server.*vc\.setup.*vc\.resource/s, points: "place" },
    (vc) => {
      const config = { server: createServer() };
      return vc
        .range(0, 9)
        .map((x) => (config.server.listening ? x : 0))
        .collect();
    },
  );
  rejects(
    "a running generator in a function",
    { code: "CLOSURE_CAPTURE", says: /`numbers`.*generator.*array/s, points: "place" },
    (vc) => {
      const numbers = (function* () {
        yield 1;
      })();
      return vc
        .range(0, 9)
        .map(() => numbers.next().value as number)
        .collect();
    },
  );
  rejects(
    "an AbortSignal in a function",
    { code: "CLOSURE_CAPTURE", says: /`signal`.*Pass the signal to the action/s, points: "place" },
    (vc) => {
      const { signal } = new AbortController();
      return vc
        .range(0, 9)
        .filter(() => signal.aborted)
        .collect();
    },
  );
  rejects(
    "the WriteStream of a file in a function",
    { code: "CLOSURE_CAPTURE", says: /`file`.*overwrite each other.*saveAsTextFile/s, points: "place" },
    (vc) => {
      const file = createWriteStream(devNull);
      return vc
        .range(0, 9)
        .foreach((n) => void file.write(`${n}\n`))
        .finally(() => file.end());
    },
  );
  rejects(
    "a promise in a broadcast",
    { code: "CLOSURE_CAPTURE", says: /`\.later` of the value passed to broadcast is a promise.*await it first/s },
    (vc) => vc.broadcast({ later: Promise.resolve(1) }),
  );

  rejects("the value of a destroyed broadcast", { code: "BROADCAST_DESTROYED", says: /destroyed/ }, async (vc) => {
    const table = vc.broadcast([1]);
    await table.destroy();
    return table.value;
  });
  rejects(
    "a destroyed broadcast in a function",
    { code: "BROADCAST_DESTROYED", says: /destroyed/, points: "place" },
    async (vc) => {
      const table = vc.broadcast([1]);
      await table.destroy();
      return vc
        .range(0, 9)
        .map((x) => table.value[x] ?? 0)
        .collect();
    },
  );
  rejects(
    "a broadcast destroyed after an RDD that uses it was created",
    { code: "BROADCAST_DESTROYED", says: /destroyed/, points: "place" },
    async (vc) => {
      const table = vc.broadcast([1]);
      const rdd = vc.range(0, 9).map((x) => table.value[x] ?? 0);
      expect(await rdd.count()).toBe(9);
      await table.destroy();
      return rdd.collect();
    },
  );
  rejects("a broadcast destroyed twice", { code: "BROADCAST_DESTROYED", says: /destroyed/ }, async (vc) => {
    const table = vc.broadcast([1]);
    await table.destroy();
    await table.destroy();
  });
  rejects(
    "a broadcast that no context created",
    { code: "INVALID_ARGUMENT", says: /another context.*broadcast\(\)/s, points: "place" },
    (vc) => {
      const table = new Broadcast(0, () => 1);
      return vc
        .range(0, 9)
        .map(() => table.value)
        .collect();
    },
  );
  rejects(
    "an accumulator that is not registered",
    { code: "ACCUMULATOR_UNREGISTERED", says: /vc\.register/, points: "place" },
    (vc) => {
      const longest = new Longest();
      return vc.range(0, 9).foreach((x) => longest.add(String(x)));
    },
  );
  rejects(
    "a LongAccumulator that is not registered",
    { code: "ACCUMULATOR_UNREGISTERED", says: /vc\.register/, points: "place" },
    (vc) => {
      const sum = new LongAccumulator();
      return vc.range(0, 9).foreach((x) => sum.add(x));
    },
  );
  rejects(
    "an accumulator with a private field",
    { code: "INVALID_ARGUMENT", says: /#seen.*use an ordinary field/ },
    (vc) => vc.register(new Hidden()),
  );
  rejects("an accumulator registered twice", { code: "INVALID_ARGUMENT", says: /already registered/ }, (vc) =>
    vc.register(vc.register(new Longest())),
  );
  rejects(
    "register of a value that is not an accumulator",
    { code: "INVALID_ARGUMENT", says: /extends Accumulator/ },
    (vc) => vc.register(wrong({ add() {} })),
  );
  rejects(
    "an accumulator without copy",
    { code: "INVALID_ARGUMENT", says: /class Longest has no method copy\(\)/ },
    (vc) => vc.register(Object.assign(new Longest(), { copy: undefined as never })),
  );
  rejects(
    "adding a non-integer to a longAccumulator on the driver",
    { code: "INVALID_ARGUMENT", says: /whole numbers, not 0.5; use a doubleAccumulator/ },
    (vc) => vc.longAccumulator().add(0.5),
  );
  rejects(
    "adding a non-integer to a longAccumulator in a task",
    { code: "INVALID_ARGUMENT", says: /whole numbers, not 0.5; use a doubleAccumulator/, points: "place" },
    (vc) => {
      const sum = vc.longAccumulator();
      return vc.range(0, 9).foreach(() => sum.add(0.5));
    },
  );
});

it("a broadcast of another context is not mistaken for one of this context", async () => {
  const [one, two] = await Promise.all([
    VolleyContext.create({ master: "local[1]" }),
    VolleyContext.create({ master: "local[1]" }),
  ]);
  try {
    const table = one.broadcast([1]);
    two.broadcast(["other"]);
    const error = await errorOf(() =>
      two
        .range(0, 2)
        .map(() => table.value[0] ?? 0)
        .collect(),
    );
    checkError(error, { code: "INVALID_ARGUMENT", says: /another context/, points: "place" }, FILE);
    const mixed = await errorOf(() => two.range(0, 2).union(one.range(0, 2)));
    checkError(mixed, { code: "INVALID_ARGUMENT", says: /different contexts/ }, FILE);
    expect(await two.range(0, 4).count()).toBe(4);
  } finally {
    await Promise.all([one.stop(), two.stop()]);
  }
});
