/** Tests which functions and classes are shared by two tasks on a thread, and which are copied. */

import { deserializeHost, envelopeOf } from "@volley/testkit/driver/round-trip.js";
import { describe, expect, test } from "vitest";

/** Deserializes the root for two tasks. `change` is the mutation that the first task applies. */
function deserializeTwice<T>(root: T, change: (made: T) => void = () => undefined): [T, T] {
  const envelope = envelopeOf([root]);
  const deserialize = () => envelope.deserialize([0], deserializeHost())[0] as T;
  const first = deserialize();
  change(first);
  return [first, deserialize()];
}

class Point {
  static readonly dimensions = 2;
  x: number;
  constructor(x: number) {
    this.x = x;
  }
  double() {
    return times(this.x, 2);
  }
}
class Named extends Point {
  get name() {
    return `point ${this.x}`;
  }
}
const times = (a: number, b: number) => a * b;

describe("shared between tasks", () => {
  test("classes that capture code and primitives, with their parents and instances", () => {
    const [first, second] = deserializeTwice([Point, Named, new Named(3)] as const);
    expect(second[0]).toBe(first[0]);
    expect(second[1]).toBe(first[1]);
    expect(second[2]).not.toBe(first[2]);
    expect(Object.getPrototypeOf(second[2])).toBe(first[1].prototype);
    expect([second[2].double(), second[2].name, second[0].dimensions]).toEqual([6, "point 3", 2]);
  });

  test("not between two functions with the same source in one task", () => {
    const make = (by: number) => (x: number) => x * by;
    for (const [a, b, c] of deserializeTwice([make(2), make(2), make(3)] as const)) {
      expect(a).not.toBe(b);
      expect([a(5), b(5), c(5)]).toEqual([10, 10, 15]);
    }
  });

  test("not when a captured value has changed", () => {
    const deserialize = (by: number) => {
      class Scaled {
        get by() {
          return by;
        }
      }
      return envelopeOf([Scaled]).deserialize([0], deserializeHost())[0] as typeof Scaled;
    };
    const two = deserialize(2);
    const three = deserialize(3);
    const again = deserialize(3);
    expect([new two().by, new three().by, new again().by]).toEqual([2, 3, 3]);
    expect(again).toBe(three);
    expect(three).not.toBe(two);
  });
});

describe("copied for each task", () => {
  const changes: readonly [string, (made: typeof Point) => void][] = [
    ["a static", (made) => Object.assign(made, { dimensions: 3 })],
    ["a new property", (made) => Object.assign(made, { extra: 1 })],
    ["a new method", (made) => Object.assign(made.prototype, { extra: () => 1 })],
    ["another method", (made) => Object.defineProperty(made.prototype, "double", { value: () => 7 })],
    ["a property of a method", (made) => Object.assign(made.prototype.double, { calls: 1 })],
    ["a frozen class", (made) => Object.freeze(made)],
    ["another parent", (made) => Object.setPrototypeOf(made.prototype, { extra: 1 })],
  ];
  test.each(changes)("after %s", (_, change) => {
    const [first, second] = deserializeTwice(Point, change);
    expect(second).not.toBe(first);
    expect([second.dimensions, new second(2).double()]).toEqual([2, 4]);
    expect(Object.getOwnPropertyNames(second.prototype)).toEqual(["constructor", "double"]);
    expect(Object.getPrototypeOf(second.prototype)).toBe(Object.prototype);
  });

  test("subclasses of a modified class", () => {
    const [first, second] = deserializeTwice([Point, Named] as const, ([parent]) =>
      Object.assign(parent.prototype, { extra: 1 }),
    );
    expect(second[1]).not.toBe(first[1]);
    expect("extra" in second[1].prototype).toBe(false);
  });

  test("code that captures an object or assigns to a captured variable", () => {
    const table = { n: 0 };
    let count = 0;
    class Keeps {
      #own = 1;
      up() {
        return ++table.n + this.#own;
      }
    }
    const [first, second] = deserializeTwice({ Keeps, up: () => ++count });
    expect([new first.Keeps().up(), new first.Keeps().up(), new second.Keeps().up()]).toEqual([2, 3, 2]);
    expect([first.up(), first.up(), second.up()]).toEqual([1, 2, 1]);
  });
});
