import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type InferenceOptions, TypeInference } from "./infer.js";
import type { ValueType } from "./type.js";

function show(type: ValueType): string {
  if (type.kind === "list") return `${show(type.item)}[]`;
  if (type.kind === "map") return `map<${show(type.key)}, ${show(type.value)}>`;
  if (type.kind !== "struct") return "isWide" in type && type.isWide ? "wide bigint" : type.kind;
  if (type.isTuple) return `[${type.fields.map((field) => show(field.type)).join(", ")}]`;
  return `{ ${type.fields
    .map((field) => `${field.name}: ${show(field.type)}`)
    .sort()
    .join(", ")} }`;
}

function infer(values: readonly unknown[], options: Partial<InferenceOptions> = {}): string {
  return show(new TypeInference({ subject: "test", ...options }).addAll(values).type());
}

it.each<[unknown[], string, Partial<InferenceOptions>?]>([
  [[null, undefined], "unknown"],
  [[1, null], "number"],
  [[1, 2], "int32", { integers: true }],
  [[1, 2 ** 31], "safeint", { integers: true }],
  [[[1, 0.5]], "number[]", { integers: true }],
  [[1, 2n], "bigint"],
  [[1n, 2n ** 63n], "wide bigint"],
  [[{ a: null }, { b: "x" }, { a: true }], "{ a: boolean, b: string }"],
  [[new Set([1]), Float32Array.of(1), []], "number[]"],
  [
    [
      ["a", 1],
      [null, 2],
    ],
    "[string, number]",
  ],
  [[[1n, 2]], "[bigint, number]"],
  [[[1, 2]], "[number, number]", { isRow: true }],
  [[new Map([["k", new ArrayBuffer(1)]])], "map<string, bytes>"],
])("infers the type of %o", (values, expected, options) => {
  expect(infer(values, options)).toBe(expected);
});

it.each<[unknown[], string]>([
  [[{ a: [{ b: 1 }] }, { a: [{ b: "2" }] }], 'field "a[].b" has the value "2", but also 1'],
  [[{ a: 0.5 }, { a: 1n }], 'field "a" has the value 1n, but also 0.5'],
  [[{ a: ["x", 1] }, { a: ["x"] }], 'field "a[]" has the value 1, but also "x"'],
  [[{ a: /x/ }], "no type for RegExp"],
])("rejects %o", (values, message) => {
  expect(() => infer(values)).toThrow(message);
});

it("names the field of a circular value", () => {
  const loop: unknown[] = [];
  loop.push(loop);
  expect(() => infer([{ a: 1, loop }])).toThrow(/field "loop" .* circular/);
});

it("does not depend on the order of the values", async () => {
  const scalar = fc.constantFrom<unknown>(null, 1, 0.5, 2n, "a");
  const item = fc.oneof(scalar, fc.array(scalar, { maxLength: 2 }), fc.record({ a: scalar }));
  const outcome = (values: unknown[]) => {
    try {
      return infer(values);
    } catch (error) {
      return (error as { code: string }).code;
    }
  };
  const property = fc.property(fc.array(fc.array(item, { maxLength: 2 }), { maxLength: 3 }), (values) => {
    expect(outcome(values.toReversed())).toBe(outcome(values));
  });
  await fc.assert(property, { seed: 1, numRuns: 5000 });
});
