import { afterAll, expect, it } from "vitest";
import { Inspector } from "./inspector.js";

const inspector = Inspector.open();
afterAll(() => inspector.close());

let ran = 0;
const hit = () => ++ran;

/** Each function changes `ran` if any part of it runs. */
const FUNCTIONS: Readonly<Record<string, Function>> = {
  "a plain function": () => hit(),
  "a default value that calls": (a = hit()) => a,
  "a default value that assigns": (a = (ran += 1)) => a,
  "a default value that is a function": (a = () => hit()) => a(),
  "an arrow that returns an arrow":
    (a = (ran += 1)) =>
    () => [a, hit()],
  "an arrow that returns an object": (a = (ran += 1)) => ({ a, b: hit() }),
  "an arrow that calls a member": (a = 1) => (() => a).call(ran++),
  "an async arrow": async (a = (ran += 1)) => a,
  patterns: (
    { a = (ran += 1), b: { c } }: { a: number; b: { c: number } },
    [d = (ran += 1), ...e]: number[],
    ...[f]: number[]
  ) => [a, c, d, e, f, hit()],
  "a method": {
    m(a = (ran += 1)) {
      return [a, hit()];
    },
  }.m,
  "a function with a name": function named(a = (ran += 1), /* ( */ b = hit()) {
    hit();
    return [a, b];
  },
  "a generator": function* () {
    yield hit();
  },
  "a generator with a default value that calls": function* (a = hit()) {
    yield a;
    hit();
  },
  "an async generator": async function* (a = (ran += 1)) {
    yield a;
  },
};

it.each(Object.entries(FUNCTIONS))("finds a frame without running any code: %s", (_name, fn) => {
  expect(inspector.evaluateInFrame(fn, "this, 1")).toEqual([undefined, 1]);
  expect(inspector.evaluateInFrame(fn, "this, 2")).toEqual([undefined, 2]);
  expect(ran).toBe(0);
});
