import { cachedDataVersionTag, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasDescriptiveHiddenClass, hasHiddenClassOf, useHiddenClasses } from "./hidden-class.js";
import { extraKeys, isBareArray, someHaveHiddenProperties } from "./own-properties.js";

const hide = <T extends object>(value: T, key: PropertyKey): T => Object.defineProperty(value, key, { value: 1 });

const INDEXED: [string, (length: number) => ArrayLike<unknown>][] = [
  ["integers", (length) => Array.from({ length }, (_, i) => i)],
  ["doubles", (length) => Array.from({ length }, (_, i) => i + 0.5)],
  ["strings", (length) => Array.from({ length }, String)],
  ["holes", (length) => new Array<unknown>(length)],
  ["a Float64Array", (length) => new Float64Array(length)],
  ["a view of shared memory", (length) => new Int8Array(new SharedArrayBuffer(length))],
  ["a Buffer", (length) => Buffer.allocUnsafe(length)],
];

describe.each([false, true])("with hidden classes %s", (isOn) => {
  beforeAll(() => useHiddenClasses(isOn));
  afterAll(() => useHiddenClasses(false));

  it.each(INDEXED)("finds every extra key of %s, at any length", (_, make) => {
    for (const length of [0, 1, 64, 65, 5000]) {
      expect(extraKeys(make(length))).toEqual([]);
      for (const key of ["unit", "", " ", "items", "Shared", "buffer", "constructor", Symbol("tag")]) {
        expect(extraKeys(hide(make(length), key))).toEqual([key]);
        const enumerable = Object.defineProperty(make(length), key, { value: undefined, enumerable: true });
        expect(extraKeys(enumerable)).toEqual([key]);
      }
    }
  });

  it("accepts only arrays without a class or properties of their own as bare", () => {
    class Stack extends Array {}
    const bare = [[], [1, "a"], Object.freeze([1]), new Proxy([1], {})];
    const others = [new Stack(), Object.setPrototypeOf([1], null), /a/.exec("a"), Object.assign([1], { "-1": 0 })];
    expect(bare.map(isBareArray)).toEqual([true, true, true, true]);
    expect(others.map(isBareArray)).toEqual([false, false, false, false]);
  });

  it.each<[string, () => object]>([
    ["literals", () => ({ a: 1 })],
    ["objects in dictionary mode", () => Object.fromEntries(Array.from({ length: 2000 }, (_, i) => [`k${i}`, i]))],
    ["objects with sparse integer keys", () => ({ 5000000: 1 })],
    ["proxies", () => new Proxy({ a: 1 }, {})],
    ["Dates", () => new Date(0)],
  ])("finds a hidden property in the last of many %s", (_, make) => {
    const rows = [make(), null, make(), make()];
    expect(someHaveHiddenProperties(rows, rows.length)).toBe(false);
    for (const key of ["cents", 7, Symbol("tag")])
      expect(someHaveHiddenProperties([...rows, hide(make(), key)], rows.length + 1)).toBe(true);
  });
});

it("still compares hidden classes after V8 has discarded unused bytecode, and leaves the flag off", () => {
  useHiddenClasses(true);
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  setFlagsFromString("--no-expose-gc");
  try {
    for (const round of [0, 1]) {
      expect(hasDescriptiveHiddenClass({ round })).toBe(true);
      expect([hasHiddenClassOf({ round }, [{ round }]), hasHiddenClassOf({ round }, [{}])]).toEqual([true, false]);
      for (let i = 0; i < 10; i++) collect();
    }
    expect(() => new Function("a", "return %HasFastProperties(a)")).toThrow(SyntaxError);
  } finally {
    useHiddenClasses(false);
  }
});

it.each([false, true])("leaves the flag as the application had it: %s", (wasSet) => {
  const isSet = () => Boolean(new Function("return %IsSmi(1)"));
  if (wasSet) setFlagsFromString("--allow-natives-syntax");
  const tag = cachedDataVersionTag();
  try {
    useHiddenClasses(true);
    expect(hasHiddenClassOf({ tag }, [{ tag }])).toBe(true);
    expect(cachedDataVersionTag()).toBe(tag);
    if (wasSet) expect(isSet()).toBe(true);
    else expect(isSet).toThrow(SyntaxError);
  } finally {
    useHiddenClasses(false);
    setFlagsFromString("--no-allow-natives-syntax");
  }
});
