import { expect, it } from "vitest";
import { vectorLoops } from "./vector-loops.js";

const looped = <T>(value: T) => vectorLoops(value) as T;

class Own extends Float64Array {}
const VECTORS = [
  Float32Array.of(0.1, -0, 3),
  Int8Array.of(100, 7),
  new Float64Array(0),
  Own.of(1, 2),
  Buffer.from("ab"),
];

it.each(VECTORS as Float64Array[])("does what the methods of %o do", (vector) => {
  const answersOf = (of: Float64Array) => {
    const seen: unknown[] = [];
    of.forEach((...args) => void seen.push(args));
    return [seen, of.map((v, i, all) => v * 2 + i + all.length), of.reduce((text, v, i) => text + v + i, "")];
  };
  expect(answersOf(looped(vector))).toStrictEqual(answersOf(vector));
});

it("calls methods that somebody has replaced", () => {
  const vector: Float64Array = Object.assign(new Float64Array(2), { map: () => 1, reduce: () => 2, forEach: () => 3 });
  const of = looped(vector);
  expect([of.map(Number), of.reduce(Number, 0), of.forEach(Number)]).toEqual([1, 2, 3]);
});

it("leaves other values as they are", () => {
  for (const value of [[1], "a", null, undefined, Own, Buffer, Map]) expect(vectorLoops(value)).toBe(value);
});

it.each([Array, Uint8Array, Float64Array] as ArrayConstructor[])("makes what %o.from makes", (made) => {
  const lengths = [0, 4, 2.5, -1, "3", undefined].map((length) => ({ length }));
  const sources = [...lengths, { length: 2, 1: 300 }, ["1", "2.5"], new Set([4]), "12"] as ArrayLike<unknown>[];
  const makers = [Number, (v: unknown, i: number) => v ?? i / 2, (_: unknown, i: number) => (i === 2 ? "x" : -i)];
  for (const source of sources)
    for (const f of makers) expect(looped(made).from(source, f)).toStrictEqual(made.from(source, f));
});
