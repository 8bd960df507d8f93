/** Rows with private members move between executors and are rejected by name on the driver. */

import { expect, it } from "vitest";
import { onEveryMaster } from "../../kit/masters.ts";

class Point {
  #x: number;
  #y: number;
  readonly label: string;
  constructor(x: number, y: number, label = "p") {
    this.#x = x;
    this.#y = y;
    this.label = label;
  }
  get norm() {
    return this.#x ** 2 + this.#y ** 2;
  }
  plus(other: Point) {
    return new Point(this.#x + other.#x, this.#y + other.#y, this.label);
  }
  toString() {
    return `${this.label}(${this.#x},${this.#y})`;
  }
}

class Named extends Point {
  readonly #names: string[];
  #seen = new Set<number>();
  constructor(x: number, names: readonly string[]) {
    super(x, x + 1, "n");
    this.#names = names.map((name) => name.trim());
  }
  see(n: number) {
    this.#seen.add(n);
    return this;
  }
  override toString() {
    return `${super.toString()}${this.#names.join("+")}${[...this.#seen].join()}${this.#length()}`;
  }
  #length() {
    return this.#names.length;
  }
}

const points = Array.from({ length: 40 }, (_, i) => new Point(i % 7, i % 5));
const named = Array.from({ length: 12 }, (_, i) => new Named(i, [` a${i} `, "b"]).see(i));
const all = [...points, ...named];

onEveryMaster("rows of classes with private members", (context) => {
  /** The instances reach the executors in a closure, which keeps private members. */
  const rows = () =>
    context()
      .range(0, all.length, 1, 4)
      .map((i) => all[i]!);

  it("pass through shuffles and caches", async () => {
    const rdd = rows().cache();
    expect((await rdd.repartition(3).map(String).collect()).sort()).toEqual(all.map(String).sort());
    const byNorm = await rdd
      .keyBy((point) => point.norm % 4)
      .reduceByKey((a, b) => a.plus(b))
      .mapValues(String)
      .collect();
    const expected = new Map<number, Point>();
    for (const point of all) {
      const known = expected.get(point.norm % 4);
      expected.set(point.norm % 4, known === undefined ? point : known.plus(point));
    }
    const labels = (pairs: Iterable<readonly [number, unknown]>) =>
      [...pairs].map(([key, text]) => `${key}:${String(text).slice(1)}`).sort();
    expect(labels(byNorm)).toEqual(labels(expected));
    const norms = rdd.sortBy((point) => point.norm).map((point) => point.norm);
    expect(await norms.collect()).toEqual(all.map((point) => point.norm).sort((a, b) => a - b));
  });
  it("keep their identity and their non-enumerable properties inside other rows", async () => {
    const found = await context()
      .parallelize([1, 2], 2)
      .map((n) => {
        const point = Object.defineProperty(new Point(n, n), "id", { value: n });
        return { twice: [point, point], map: new Map([["k", new Named(n, ["z"])]]) };
      })
      .repartition(1)
      .map(({ twice: [a, b], map }) => [a === b, Reflect.get(a as Point, "id"), String(a), String(map.get("k"))])
      .collect();
    expect(found.sort()).toEqual([1, 2].map((n) => [true, n, String(new Point(n, n)), String(new Named(n, ["z"]))]));
  });
  it("are rejected by name where the driver would have to read or create them", async () => {
    const rejection = { code: "ROW_NOT_TRANSFERABLE", message: expect.stringMatching(/Point.*#x.*ordinary field/) };
    const actions = [
      () => rows().collect(),
      () => rows().first(),
      () => rows().reduce((a, b) => a.plus(b)),
      () => rows().fold(new Point(0, 0), (a, b) => a.plus(b)),
      () => context().parallelize(points).count(),
    ];
    for (const action of actions) await expect((async () => action())()).rejects.toMatchObject(rejection);
    expect(await rows().count()).toBe(all.length);
  });
});
