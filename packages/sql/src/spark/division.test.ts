import { expect, it } from "vitest";
import { connect, unlessByZero } from "./division.js";
import { literalOperand, Operand } from "./operand.js";

const divide = (sql) => unlessByZero("x", literalOperand(sql) ?? new Operand(sql), (x, y) => `${x} / ${y}`);

it("checks a divisor that may be zero", () => {
  expect(["2", "-0.5", "0", "0.0", "y"].map((sql) => divide(sql).includes("by zero"))).toEqual([
    false,
    false,
    true,
    true,
    true,
  ]);
  expect(divide("y")).toMatch(/y <> 0 THEN x \/ y.*y = 0 AND x IS NOT NULL/s);
});

it("divides only if the left side has not decided, and evaluates that side once", () => {
  expect(connect("AND", "a", "b")).toEqual("(a AND b)");
  expect(connect("AND", "a", divide("y"))).toContain("(a) IS NOT FALSE");
  expect(connect("OR", "a", divide("y"))).toContain("(a) IS NOT TRUE");
  expect(connect("OR", "random() > 0", divide("y")).match(/random/g).length).toEqual(1);
});
