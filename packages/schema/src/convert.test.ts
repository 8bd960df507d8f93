import { expect, it } from "vitest";
import { z } from "zod";
import { converterTo } from "./convert.js";
import { describeIssue, typeOfSchema, type ZodSchema } from "./from-zod.js";

/** Returns the row that a reader would return, or the reason why it is bad. */
function read(given: z.ZodType, source: "text" | "json" | "columnar", value: unknown): unknown {
  const schema = given as unknown as ZodSchema;
  const input = converterTo(typeOfSchema(schema, "in"), source)(value);
  const result = schema.safeParse(input);
  return result.success ? result.data : describeIssue(result.error.issues, input);
}

const price = z.string().meta({ decimal: { precision: 4, scale: 2 } });

it.each([
  ["12.5", "12.50"],
  ["-.5", "-0.50"],
  ["1e1", "10.00"],
  ["0099.990", "99.99"],
  ["-0", "0.00"],
  [3n, "3.00"],
])("pads the decimal %o to its scale", (value, expected) => {
  expect(read(price, "columnar", value)).toBe(expected);
});

it.each(["100", "0.001", "1.005", ".", "", "NaN"])("rejects the decimal %j instead of rounding it", (value) => {
  expect(read(z.object({ price }), "text", { price: value })).toBe(
    `field "price" has the value "${value}": expected a decimal of at most 4 digits, 2 of them after the point`,
  );
});

it("does not take a decimal from a JSON number, which may have been rounded", () => {
  expect(read(price, "json", 1.5)).toContain("expected string");
});

it("converts a tuple from an array and from a struct", () => {
  const pair = z.tuple([z.date(), z.bigint()]);
  expect(read(pair, "json", ["1970-01-01", "5"])).toEqual([new Date(0), 5n]);
  expect(read(pair, "columnar", { 0: new Date(0), 1: 5 })).toEqual([new Date(0), 5n]);
});

it("converts at every depth of a recursive schema", () => {
  const Tree = z.object({
    id: z.bigint(),
    get children() {
      return z.array(Tree);
    },
  });
  const tree = (id: (n: number) => unknown) => ({
    id: id(1),
    children: [{ id: id(2), children: [{ id: id(3), children: [] }] }],
  });
  expect(read(Tree, "json", tree(String))).toEqual(tree(BigInt));
});
