import { expect, it } from "vitest";
import { VectorScratch } from "./vector-scratch.js";

it("gives one array for one source, while that keeps its length", () => {
  const [scratch, source] = [new VectorScratch(true), [1, 2]];
  expect(scratch.like(source)).toBe(scratch.like(source));
  source.push(3);
  expect(scratch.like(source)).toHaveLength(3);
});

it("gives one of the source's class, whatever was made in between", () => {
  const [scratch, source] = [new VectorScratch(true), new Float64Array(2)];
  scratch.like(source);
  scratch.make(Int8Array as never, 2);
  expect(scratch.like(source)).toBeInstanceOf(Float64Array);
  expect(scratch.like(new Float32Array(2))).toBeInstanceOf(Float32Array);
  expect([scratch.like("ab"), scratch.like("ab"), scratch.like(undefined)]).toEqual([undefined, undefined, undefined]);
});

it("gives each row a typed array of its own where their memory may be reached", () => {
  const [scratch, source] = [new VectorScratch(true, false), new Float64Array(2)];
  expect(new Set([1, 2, 3].map(() => scratch.like(source))).size).toBe(3);
});
