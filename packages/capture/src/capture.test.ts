import { deprecate } from "node:util";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { captureRoundTrip, deserializeHost, envelopeOf } from "@volley/testkit/driver/round-trip.js";
import { describe, expect, it } from "vitest";

const k = 3;
const helper = (x: number): number => x + k;
let counter = 0;
const fib = (n: number): number => (n < 2 ? n : fib(n - 1) + fib(n - 2));
const even = (n: number): boolean => (n === 0 ? true : odd(n - 1));
const odd = (n: number): boolean => (n === 0 ? false : even(n - 1));

describe("functions", () => {
  it("captures constants and helpers", () => {
    expect(captureRoundTrip((x: number) => x * k + helper(x))(5)).toBe(23);
  });
  it("serializes a function that captures nothing", () => {
    expect(captureRoundTrip((x: number) => Math.sqrt(x))(9)).toBe(3);
  });
  it("supports recursion and mutual recursion", () => {
    expect(captureRoundTrip(fib)(10)).toBe(55);
    expect(captureRoundTrip(even)(7)).toBe(false);
  });
  it("serializes functions wrapped by util.deprecate, as found in loggers", () => {
    process.noDeprecation = true;
    const log = Object.assign((x: number) => x, { destroy: deprecate((x: number) => x + k, "without need") });
    expect(captureRoundTrip(() => log.destroy(log(1)))()).toBe(4);
    expect(captureRoundTrip([log])[0]?.destroy(2)).toBe(5);
    Reflect.deleteProperty(process, "noDeprecation");
  });
  it("shares an assigned variable", () => {
    const [inc, get] = envelopeOf([() => ++counter, () => counter]).deserialize([0, 1], deserializeHost()) as [
      () => number,
      () => number,
    ];
    inc();
    inc();
    expect(get()).toBe(2);
    expect(counter).toBe(0);
  });
  it("deserializes number arrays with unboxed elements, regardless of other arrays", () => {
    setFlagsFromString("--allow-natives-syntax");
    const isBoxed = new Function("array", "return %HasObjectElements(array)") as (array: unknown[]) => boolean;
    setFlagsFromString("--no-allow-natives-syntax");
    const strings = ["a", "b", "c"];
    for (let i = 0; i < 200; i++) captureRoundTrip(() => strings)();
    const w = [0.5, 1.5, 2];
    const z = [0, 0, 0];
    const [weights, zeros] = captureRoundTrip(() => [w, z])() as [number[], number[]];
    expect([isBoxed(["a"]), isBoxed(weights), isBoxed(zeros)]).toEqual([true, false, false]);
  });
  it("finds the parent of methods with `super` that decorators have replaced", () => {
    class Plan {
      static level = 1;
      cost(x: number): number {
        return x;
      }
    }
    class Offer extends Plan {
      override cost(x: number): number {
        return super.cost(x) + 1;
      }
      static next(): number {
        return super.level + 1;
      }
    }
    const timed = (holder: object, key: string) => {
      const method = Reflect.get(holder, key) as Function;
      const value = function (this: unknown, ...args: unknown[]) {
        return ["timed", method.apply(this, args)];
      };
      Object.defineProperty(holder, key, { value });
    };
    timed(Offer.prototype, "cost");
    timed(Offer, "next");
    const offer = new Offer();
    const ask = (x: number) => [offer.cost(x), new Offer().cost(x), Offer.next()];
    expect(captureRoundTrip(ask)(2)).toEqual(ask(2));
  });
  it("keeps two counters from the same factory separate", () => {
    const make = () => {
      let count = 0;
      return { up: () => ++count, now: () => count };
    };
    const roots = [make(), make()];
    const [a, b] = envelopeOf(roots).deserialize([0, 1], deserializeHost()) as typeof roots;
    a?.up();
    a?.up();
    b?.up();
    expect([a?.now(), b?.now(), roots[0]?.now()]).toEqual([2, 1, 0]);
  });
});

class Point {
  x: number;
  constructor(x: number) {
    this.x = x;
  }
  double(): number {
    return this.x * 2;
  }
}
class Secret {
  #value = 1;
  static made = 0;
  static #hidden = 5;
  constructor(value: number) {
    this.#value = value;
    Secret.made++;
  }
  get value(): number {
    return this.#value;
  }
  #double(): number {
    return this.#value * 2;
  }
  doubled(): number {
    return this.#double() + Secret.#hidden;
  }
}
class Deeper extends Secret {
  #own = "deep";
  tell(): string {
    return `${this.#own}${super.doubled()}`;
  }
}

describe("classes", () => {
  it("serializes instances with their class", () => {
    const p = new Point(4);
    const q = captureRoundTrip(p);
    expect(q.double()).toBe(8);
    expect(q).not.toBe(p);
    expect(captureRoundTrip(() => new Point(2).double())()).toBe(4);
  });
  it("serializes private and static fields", () => {
    const made = Secret.made;
    const s = new Secret(7);
    const t = captureRoundTrip(s);
    expect([t.value, t.doubled()]).toEqual([7, 19]);
    expect((t.constructor as typeof Secret).made).toBe(made + 1);
    const d = captureRoundTrip(new Deeper(3));
    expect(d.tell()).toBe("deep11");
    expect(d instanceof (Object.getPrototypeOf(Object.getPrototypeOf(d)).constructor as typeof Secret)).toBe(true);
  });
});

describe("this", () => {
  it("is captured by arrow functions", () => {
    class Scale {
      factor = 5;
      by = (x: number) => x * this.factor;
    }
    expect(captureRoundTrip(new Scale().by)(4)).toBe(20);
  });
  it("is captured by arrow functions from another VM context, as in test runners", () => {
    const by = runInNewContext("(function () { return (x) => x * this.factor; }).call({ factor: 3 })") as (
      x: number,
    ) => number;
    expect(captureRoundTrip(by)(2)).toBe(6);
  });
});

it("includes additions to built-in objects made since the last capture", () => {
  const prototype = String.prototype as unknown as { shout?: () => string };
  const shout = () => (("ab" as unknown as typeof prototype).shout as () => string)();
  const before = captureRoundTrip(() => "ab".length);
  prototype.shout = function (this: string) {
    return `${this.toUpperCase()}!`;
  };
  const envelope = envelopeOf([shout]);
  delete prototype.shout;
  const there = envelope.deserialize([0], deserializeHost())[0] as typeof shout;
  expect([before(), there()]).toEqual([2, "AB!"]);
  delete prototype.shout;
});
