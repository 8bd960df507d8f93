/** Which helpers a stage gets copies of, and that these give what the helpers give. */

import { constantsOf } from "@volley/engine/closure/captured-values.js";
import { withTunedCopies } from "@volley/engine/closure/tuned-copies.js";
import { describe, expect, test } from "vitest";
import { travel } from "./testing/round-trip.js";

type Helper = (n: number, xs: readonly number[]) => unknown;

const NUMBERS = [0, -0, 7, -7, 2.5, 2 ** 31, 1.7e12 + 0.5, -1.7e12, 2 ** 53, 1e300, Number.NaN];
const answersOf = (helper: Helper) => NUMBERS.map((n, index) => helper(n, NUMBERS.slice(0, index)));

/** From a text, which no formatter or compiler has touched. */
const made = (text: string) => new Function(text)() as Helper;

/** What `helper` means in a function after its travel, and in that function's body where it stands in a stage. */
function helpersOf(root: Function): { revived: Helper; given: Helper } {
  const f = travel(root);
  const values = constantsOf(f, ["helper"]) as Helper[];
  return { revived: values[0] as Helper, given: withTunedCopies(f, ["helper"], values)[0] as Helper };
}

const calling = (helper: Helper) => (n: number) => helper(n, []);

describe("a helper", () => {
  test.each([
    "return (n) => (n * 31) % 1009",
    "return n=>({a:n%1e4,b:n%1e5})",
    "return (n, [first = 5, ...rest] /* ) */,) => // a remark\n (n + first) % rest.length",
    "return function hash(n) { return (n * 2654435761) % 97 }",
    "const m = 1e6; return function (n) {return(n%m)%1234}",
    "return (n, xs) => { let sum = n\n for (let d = 0; d < xs.length; d++)\n sum += xs[d] % 1000\n return sum }",
    "return (n, xs) => ({ ...xs, day: n % 86400000 })",
    "const inner = (n) => n % 5000, middle = (n) => -inner(n); return (n) => [middle(n), middle(n + 1)]",
  ])("is copied, and gives the same: %s", (text) => {
    const { revived, given } = helpersOf(calling(made(text)));
    expect(given).not.toBe(revived);
    expect(answersOf(given)).toEqual(answersOf(made(text)));
  });

  test.each([
    "return (n) => n + 1",
    "const inner = (n) => n * 2; return (n) => inner(n)",
    "function own(n) { return n % own.by }; own.by = 7; return own",
    "const own = (n) => n % own.by; own.by = 7; return own",
    "return function (n) { return n % arguments.length }",
    "return function (n) { 'use strict'; return n % 5000 }",
    "return (n) => { if (n < 0) throw new Error('negative'); return n % 5000 }",
    "const inner = (n) => n % 5000; return (n) => { try { return inner(n) } catch (error) { return error.stack } }",
    "let seed = 42; return () => (seed = (seed * 16807) % 2147483647)",
    "const mix = (n) => n % 5000; let last = 1; return (n) => (last = mix(last + n))",
    "return async (n) => n % 5000",
  ])("stays itself: %s", (text) => {
    const { revived, given } = helpersOf(calling(made(text)));
    expect(given).toBe(revived);
  });

  test("stays itself for who does more than call it", () => {
    const helper = made("return (n) => n % 5000");
    const { revived, given } = helpersOf((n: number) => [helper(n, []), String(helper)]);
    expect(given).toBe(revived);
  });

  test("shares its variables with its copy", () => {
    const text = "let seed = 1; const step = () => { seed *= 3 }; return () => (step(), seed % 1000)";
    const { revived, given } = helpersOf(calling(made(text)));
    expect(given).not.toBe(revived);
    expect([given, revived, given].map((next) => next(0, []))).toEqual([3, 9, 27]);
  });

  test("that has no state has one copy for all tasks", () => {
    const root = calling(made("return (n) => n % 6000"));
    expect(helpersOf(root).given).toBe(helpersOf(root).given);
  });
});

describe("a helper that is a member", () => {
  const objectsOf = (text: string) =>
    helpersOf(
      made(`const helper = { f: (n) => n % 5000, by: 7, own() { return this.by } }; return ${text}`),
    ) as unknown as Record<"revived" | "given", { f: Helper }>;

  test.each(["(n) => helper.f(n)", "(n, sums) => { sums[n] += (0, helper.f)(n) }"])("is copied for %s", (text) => {
    const { revived, given } = objectsOf(text);
    expect(given.f).not.toBe(revived.f);
    expect(answersOf(given.f)).toEqual(answersOf(revived.f));
  });

  test.each([
    "(n) => helper.f(n) + helper.by",
    "(n) => helper.f(n) + helper.own()",
    "(n) => [helper.f(n), String(helper.f)]",
    "(n, other) => { other.f = Math.abs; return helper.f(n) }",
    "(n, other) => { other[n] ??= Math.abs; return helper.f(n) }",
  ])("stays in its object for %s", (text) => {
    const { revived, given } = objectsOf(text);
    expect(given).toBe(revived);
  });
});
