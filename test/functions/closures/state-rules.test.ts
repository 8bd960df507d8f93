/** The rules for state in a user's functions: what fails, what gets only advice, and when Volley says so. */

import { EventEmitter } from "node:events";
import { createRequire } from "node:module";
import { afterAll, describe, expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { warningsOf, warningWith } from "../../kit/warnings.ts";

const MODIFIED = { code: "CAPTURE_MODIFIED", details: { warning: "CAPTURE_MODIFIED" } };
const vc = await VolleyContext.create({ master: "local[2]", warnings: "strict" });
afterAll(() => vc.stop());
const here = import.meta.url;

class Point {
  x = 0;
}

const CLIENTS: Record<string, () => unknown> = {
  "a function": () => (x: number) => x,
  "a promise": () => Promise.resolve([1]),
  "a CommonJS module": () => createRequire(here)("node:path"),
  "an object of Node": () => new EventEmitter(),
  "a formatter": () => new Intl.NumberFormat("de"),
  "a plain object of clients": () => ({ format: new Intl.NumberFormat("de"), inner: { twice: (x: number) => 2 * x } }),
};

const DATA: Record<string, () => unknown> = {
  "a number": () => 0,
  "a flag": () => true,
  "an array": () => [],
  "an empty object": () => ({}),
  "a Map": () => new Map(),
  "a RegExp": () => /a/,
  "an error": () => new TypeError("the first error"),
  "a URL": () => new URL("https://example.com"),
  "an instance of the program's class": () => new Point(),
  "an instance of a class that the task declares": () => new (class Local {})(),
  "a list beside a function": () => ({ items: [], add: (x: number) => x + 1 }),
  "a list beside a client": () => ({ items: [], format: new Intl.NumberFormat("de") }),
};

/** Each returns a function that stores what `create` returns, in a place that was unset. */
const HOLDERS: Record<string, (create: () => unknown) => () => unknown> = {
  "a variable with ??=": (create) => {
    let held: unknown;
    return () => (held ??= create());
  },
  "a variable with an early return": (create) => {
    let held: unknown = null;
    return () => {
      if (held !== null) return held;
      held = create();
      return held;
    };
  },
  "a private field": (create) => {
    const holder = new (class {
      #held: unknown;
      get() {
        return (this.#held ??= create());
      }
    })();
    return () => holder.get();
  },
  "a static field": (create) => {
    class Holder {
      static held: unknown;
      readonly name = "holder";
    }
    return () => (Holder.held ??= create());
  },
};

const run = (f: () => unknown) => vc.range(0, 4, 1, 2).foreach(() => void f());

describe.each(Object.entries(HOLDERS))("%s", (_, hold) => {
  it("gets only advice for a client", async () => {
    const warnings = warningsOf(vc);
    for (const [name, create] of Object.entries(CLIENTS))
      await expect(run(hold(create)), name).resolves.toBeUndefined();
    expect(warnings).toEqual([
      expect.stringMatching(/creates a client in `\w+`.*vc\.setup.*state-rules\.test\.ts:\d+\)/),
    ]);
  });

  it.each(Object.entries(DATA))("is modified by %s", async (_, create) => {
    await expect(run(hold(create))).rejects.toMatchObject(MODIFIED);
  });
});

it("takes a client under a key of a plain object or a Map for data", async () => {
  const byName: Record<string, unknown> = { first: null };
  const byId = new Map<number, unknown>();
  await expect(run(() => (byName.first ??= new EventEmitter()))).rejects.toMatchObject(MODIFIED);
  await expect(run(() => (byName.second ??= new EventEmitter()))).rejects.toMatchObject(MODIFIED);
  await expect(run(() => byId.set(1, new EventEmitter()))).rejects.toMatchObject(MODIFIED);
});

it("fails if a variable that holds a function gets another", async () => {
  let step: () => unknown = () => (step = () => "body");
  await expect(run(() => step())).rejects.toMatchObject(MODIFIED);
});

it("accepts a memo and a helper with state from vc.setup, and a broadcast that fills a field", async () => {
  const memo = await vc.setup(() => new Map<number, number>());
  let calls = 0;
  const helper = () => ++calls;
  const own = await vc.setup(() => helper);
  const shape = vc.broadcast(
    new (class {
      corners: number[] | undefined;
    })(),
  );
  await expect(run(() => [memo.set(1, own()), (shape.value.corners ??= [1])])).resolves.toBeUndefined();
});

describe("the rows of parallelize", () => {
  type Item = { id: number; inner: { area?: number } };
  const items = () => vc.parallelize(Array.from({ length: 40 }, (_, id): Item => ({ id, inner: {} })));
  const edit = (item: Item) => {
    if (item.id === 13) item.inner.area = 1;
  };

  it.each<[string, (rows: RDD<Item>) => Promise<void>]>([
    ["foreach", (rows) => rows.foreach(edit)],
    ["foreachAsync", (rows) => rows.foreachAsync(async (item) => edit(await Promise.resolve(item)))],
    ["foreach after filter", (rows) => rows.filter(({ id }) => id > 2).foreach(edit)],
    ["foreach after repartition", (rows) => rows.repartition(3).foreach(edit)],
    ["foreach after zipWithIndex", (rows) => rows.zipWithIndex().foreach(([item]) => edit(item))],
  ])("must not be modified by %s", async (_, act) => {
    const message = expect.stringMatching(/a row of `parallelize`.*state-rules\.test\.ts:\d+\)/);
    await expect(act(items())).rejects.toMatchObject({ ...MODIFIED, message });
  });

  it("may be read by foreach, and modified by map, whose results foreach may modify", async () => {
    const total = vc.longAccumulator();
    await items().foreach(({ id }) => total.add(id));
    await items().foreachAsync(async ({ id }) => total.add(id));
    await items()
      .map((item) => Object.assign(item, { id: 1 }))
      .foreach((item) => total.add(++item.id));
    expect(total.value).toBe(780 + 780 + 80);
  });
});

describe.each(["local[1]", "local-cluster[1,1,1024]"])("a slow task on %s", (master) => {
  /** These rows would take more than ten minutes. */
  const endless = (context: VolleyContext) => context.range(0, 100_000, 1, 1);
  const nap = () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);

  it("fails its action long before its end", { timeout: 60_000 }, async ({ onTestFinished }) => {
    const context = await VolleyContext.create({ master, logLevel: "silent" });
    onTestFinished(() => context.stop());
    const ids: number[] = [];
    const note = (id: number) => [ids.push(id), nap()];
    await expect(endless(context).foreach(note)).rejects.toMatchObject(MODIFIED);
    // Open calls may have changed something for the moment, so their task is checked only at its end.
    const calls = context.range(0, 20, 1, 1).foreachAsync(async (id) => note(id));
    await expect(calls).rejects.toMatchObject(MODIFIED);
  });
});

it("lets a task run to its end if the error is lowered, and then warns", async ({ onTestFinished }) => {
  const lenient = await VolleyContext.create({ master: "local[1]", warnings: { CAPTURE_MODIFIED: "warn" } });
  onTestFinished(() => lenient.stop());
  const warnings = warningsOf(lenient);
  let count = 0;
  const numbered = lenient.range(0, 100, 1, 1).map(() => ++count);
  expect(await numbered.max()).toBe(100);
  expect(warnings).toEqual([warningWith("CAPTURE_MODIFIED", "a task modifies `count`")]);
});

it("reports the change, and no error of its own, after a function that returns pairs", async () => {
  let count = 0;
  const rows = vc.parallelize([...Array(300).keys()], 1);
  await expect(rows.map((id) => [id, count++]).collect()).rejects.toMatchObject(MODIFIED);
  const byKey = rows.map((id): [number, number] => [id % 3, count++]).reduceByKey((a, b) => a + b);
  await expect(byKey.collect()).rejects.toMatchObject(MODIFIED);
});
