import { queryObjects } from "node:v8";
import { encodeRows } from "@volley/engine/columnar/block-writer.js";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { Accumulator, LongAccumulator } from "@volley/engine/lineage/accumulator.js";
import { expect, it, vi } from "vitest";
import type { Driver } from "../runtime/driver.js";
import { SharedVariables } from "./shared-variables.js";

const classes: ClassRegistry = {
  idOf: () => undefined,
  byId: () => {
    throw new Error("should not be reached");
  },
};

function sharedVariables(): SharedVariables {
  const driver = { putBlock: () => {} } as Partial<Driver> as Driver;
  return new SharedVariables(driver, classes, () => ({ bytes: new Uint8Array(), driverCopier: () => () => undefined }));
}

it("rejects a broadcast from another context, where its id means a different value", () => {
  const one = sharedVariables();
  const other = sharedVariables();
  const broadcast = one.broadcast([1, 2]);
  other.broadcast("of the same number");
  expect(one.handle(broadcast)).toEqual({ type: "broadcast", data: { id: 0 } });
  expect(() => other.handle(broadcast)).toThrow(expect.objectContaining({ code: "INVALID_ARGUMENT" }));
});

class Longest extends Accumulator<string, string> {
  text = "";
  get isZero() {
    return this.text === "";
  }
  get value() {
    return this.#shown();
  }
  #shown() {
    return this.text.toUpperCase();
  }
  add(text: string) {
    if (text.length > this.text.length) this.text = text;
  }
  merge(other: Longest) {
    this.add(other.#shown());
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

it("accumulators may have private methods, which hold no state", () => {
  const shared = sharedVariables();
  const longest = shared.register(new Longest());
  longest.add("abc");
  shared.merge(encodeRows([[0, { text: "longer" }]], classes));
  expect(longest.value).toBe("LONGER");
  shared.merge(encodeRows([[0, { text: "x" }]], classes));
  expect(longest.value).toBe("LONGER");
});

class Spread extends Accumulator<number, number> {
  #low = Number.POSITIVE_INFINITY;
  #high = Number.NEGATIVE_INFINITY;
  get isZero() {
    return this.#low > this.#high;
  }
  get value() {
    return this.#high - this.#low;
  }
  add(value: number) {
    this.#low = Math.min(this.#low, value);
    this.#high = Math.max(this.#high, value);
  }
  merge(other: Spread) {
    this.add(other.#low);
    this.add(other.#high);
  }
  reset() {
    this.#low = Number.POSITIVE_INFINITY;
    this.#high = Number.NEGATIVE_INFINITY;
  }
  copy() {
    const same = new Spread();
    same.#low = this.#low;
    same.#high = this.#high;
    return same;
  }
}

it("rejects an accumulator with a private field of its own or of a parent class", () => {
  class Wider extends Spread {}
  expect(() => sharedVariables().register(new Spread())).toThrow(/Spread keeps state in the private member #low/);
  expect(() => sharedVariables().register(new Wider())).toThrow(/Wider keeps state in the private member #low/);
});

it("forgets the accumulators that were garbage-collected, and keeps the others", async () => {
  const shared = sharedVariables();
  const longest = shared.register(new Longest());
  // `queryObjects` collects garbage before it counts.
  const weakRefs = () => queryObjects(WeakRef, { format: "count" });
  const before = weakRefs();
  for (let count = 0; count < 1000; count++) shared.register(new LongAccumulator());
  await vi.waitFor(() => expect(weakRefs() - before).toBeLessThan(100), { timeout: 30_000 });
  shared.merge(encodeRows([[0, { text: "kept" }]], classes));
  expect(longest.value).toBe("KEPT");
});
