import { expect, it } from "vitest";
import { formatRow } from "./format-row.js";

class Point {
  x = 1;
}
class Account {
  readonly name = "a";
  readonly #balance = 5;
  get balance(): number {
    return this.#balance;
  }
}
class Savings extends Account {}
class Exported extends Account {
  toJSON(): unknown {
    return new Set([this.balance]);
  }
}

it.each<[string, unknown, string]>([
  ["a Set", new Set(["a", 1]), '["a",1]'],
  ["a Map", new Map<unknown, unknown>().set(1, new Set([2n])).set("1", null), '[[1,[2]],["1",null]]'],
  ["a Map with object keys", new Map([[{ id: 1 }, "x"]]), '[[{"id":1},"x"]]'],
  ["a typed array", Float64Array.of(1.5, Number.NaN), '[1.5,"NaN"]'],
  ["a bigint array", BigInt64Array.of(-1n), "[-1]"],
  ["an ArrayBuffer", Uint8Array.of(1, 2).buffer, "[1,2]"],
  ["a DataView", new DataView(Uint8Array.of(1, 2, 3).buffer, 1, 1), "[2]"],
  ["numbers that are not finite", [Number.NaN, 1 / 0, -1 / 0], '["NaN","Infinity","-Infinity"]'],
  ["boxed primitives", [Object(Number.NaN), Object(1n), Object("s"), Object(false)], '["NaN",1,"s",false]'],
  ["dates", [new Date(0), new Date(Number.NaN)], '["1970-01-01T00:00:00.000Z","Invalid Date"]'],
  ["a RegExp", /a+/g, '"/a+/g"'],
  ["a regular expression match", /(b)/.exec("ab"), '["b","b"]'],
  [
    "an Error",
    Object.assign(new RangeError("bad", { cause: new Error("root") }), { code: 7 }),
    '{"name":"RangeError","message":"bad","cause":{"name":"Error","message":"root"},"code":7}',
  ],
  ["the missing side of an outer join", ["k", [1, undefined]], '["k",[1,null]]'],
  ["an instance with public fields", new Point(), '{"x":1}'],
  ["an instance with toJSON", new Exported(), "[5]"],
  ["a URL", new URL("https://example.com/"), '"https://example.com/"'],
])("writes %s, also when nested", (_, value, json) => {
  expect(formatRow(value)).toBe(json);
  expect(formatRow({ a: [new Set([value])] })).toBe(`{"a":[[${json}]]}`);
});

const circular = new Set<unknown>();
circular.add(circular);

it.each<[string, unknown]>([
  ["a function", () => 1],
  ["a symbol", Symbol("s")],
  ["a symbol key", { [Symbol("s")]: 1 }],
  ["a promise", Promise.resolve(1)],
  ["a WeakMap", new WeakMap()],
  ["an iterator", [1].values()],
  ["URLSearchParams", new URLSearchParams("a=1")],
  ["inherited private fields", new Savings()],
  ["an array with a named property", Object.assign([1], { total: 1 })],
  ["a Map with a named property", Object.assign(new Map(), { total: 1 })],
  ["a Set that contains itself", circular],
])("rejects %s, also when nested", (_, value) => {
  for (const row of [value, { a: [new Map([["k", value]])] }])
    expect(() => formatRow(row)).toThrowError(expect.objectContaining({ code: "ROW_NOT_TRANSFERABLE" }));
});

it("names the property that it rejects", () => {
  expect(() => formatRow({ user: { account: new Account() } })).toThrow(/"account" is an instance of Account/);
});
