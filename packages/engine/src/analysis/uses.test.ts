import { expect, it } from "vitest";
import { FunctionInfo } from "./function-info.js";
import { type Use, useOfArgument } from "./uses.js";

const helpers = new Map([
  ["price", FunctionInfo.of("(o) => o.price", new Map())],
  ["identity", FunctionInfo.of("(o) => o", new Map())],
]);

/** Prints a use: `*` escapes, `_` is unused, `?` is tested, `v<item>` is a vector, and `v!` assumes purity. */
function show(use: Use): string {
  if (use.kind === "array") return `[${use.elements.map(show)}]`;
  if (use.kind === "object") return `{${Object.entries(use.fields).map(([name, field]) => `${name}:${show(field)}`)}}`;
  if (use.kind !== "vector") return { unused: "_", tested: "?", escapes: "*" }[use.kind];
  return `v${use.assumesPurity ? "!" : ""}${use.item.kind === "escapes" ? "" : `<${show(use.item)}>`}`;
}

it.each([
  ["() => 1", "_"],
  ["(r) => r.a + r['b']", "{a:*,b:*}"],
  ["({ a, b: unused }) => a", "{a:*,b:_}"],
  ["([, { price }]) => price", "[_,{price:*}]"],
  ["({ a = next() }) => 1", "{a:*}"],
  ["(r) => { const alias = r; const { a } = alias; return a; }", "{a:*}"],
  ["(r) => price(r) * r.quantity", "{price:*,quantity:*}"],
  ["(r) => { { const r = other; return r; } }", "_"],
  ["(r) => { for (var i = 0; i < 2; i++) { if (i) return late.b; var late = r; } }", "{b:*}"],
  ["(x) => { let s = 0; for (let i = 0; i < x.length; i++) s += x[i]; return s; }", "v"],
  ["({ x }) => x.map((v, i) => v * x[i])", "{x:v!}"],
  ["(x) => () => x.length", "v!<_>"],
  ["function* (x) { yield x.length; }", "v!<_>"],
  ["(r) => (r.items ?? []).reduce((sum, item) => sum + item.price, 0)", "{items:v!<{price:*}>}"],
  ["(r) => r.items.reduce((first) => first).price", "{items:v!}"],
  ["(r) => r.items.filter((item) => item.isPaid).map(({ sku }) => sku)", "{items:v!<{isPaid:*,sku:*}>}"],
  ["(r) => r.items.filter((item) => item.isPaid)", "{items:v!}"],
  ["(r) => r.items.find((item) => !item.gift)?.sku", "{items:v!<{gift:?,sku:*}>}"],
  ["(r) => { for (const { sku } of r.items) if (sku === null) return 1; }", "{items:v!<{sku:?}>}"],
  ["(r) => { let item; for (item of r.items); return item; }", "{items:v!}"],
  ["(r) => (r.user && r.user.id) + (r.a ? r.b : r.c).id", "{user:{id:*},a:?,b:{id:*},c:{id:*}}"],
  ["(r) => r.user || 1", "{user:*}"],
  ["(r) => r.user === r.other", "{user:*,other:*}"],
  ["(r) => r", "*"],
  ["(r) => identity(r).a", "*"],
  ["(r) => unknown(r)", "*"],
  ["(r) => r.method()", "*"],
  ["(r) => (r?.method)()", "*"],
  ["(r) => { r.a = 1; }", "*"],
  ["(r) => { ({ b: r.a } = other); }", "*"],
  ["(r) => { for (r.a of other); }", "*"],
  ["(r) => delete r?.a", "*"],
  ["(r) => 'a' in r", "*"],
  ["(r) => r.toString", "*"],
  ["({ a, ...rest }) => a", "*"],
  ["(...all) => 1", "*"],
  ["function (r) { return arguments[0]; }", "*"],
  ["(x) => x[key]", "*"],
  ["(x) => x.map((v, i, all) => all)", "*"],
  ["(x) => x.subarray(1)", "*"],
  ["(r) => { var a = r, b = a; var a = b; }", "*"],
])("%s uses its argument as %s", (source, expected) => {
  expect(show(useOfArgument(FunctionInfo.of(source, helpers), 0))).toBe(expected);
});
