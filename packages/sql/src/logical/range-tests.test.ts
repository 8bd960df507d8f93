import { expect, it } from "vitest";
import { fieldsOf, operandOf, rangeTestOf } from "./range-tests.js";

const A = { class: "", column_names: ["_0"] };
const ONE = { class: "", sql: "1" };
const TWO = { class: "", sql: "2" };
const compare = (type, left = A, right = ONE) => ({ type: `COMPARE_${type}`, left, right });
const show = (test) =>
  test?.tests?.map(show).join(` ${test.kind} `) ?? (test?.value ? test.operator + test.value.sql : test?.kind);
const testOf = (tree) => show(rangeTestOf(tree, (constant) => constant));

it("mirrors a comparison whose constant is on the left", () => {
  const types = ["EQUAL", "LESSTHAN", "LESSTHANOREQUALTO", "GREATERTHAN", "GREATERTHANOREQUALTO"];
  expect(types.map((type) => testOf(compare(type)))).toEqual(["=1", "<1", "<=1", ">1", ">=1"]);
  expect(types.map((type) => testOf(compare(type, ONE, A)))).toEqual(["=1", ">1", ">=1", "<1", "<=1"]);
});

it.each([
  [">=1 and <=2", { type: "COMPARE_BETWEEN", input: A, lower: ONE, upper: TWO }],
  ["=1 or =2", { type: "COMPARE_IN", children: [A, ONE, TWO] }],
  ["=1", { type: "CONJUNCTION_AND", children: [compare("EQUAL"), compare("NOTEQUAL")] }],
  [undefined, { type: "CONJUNCTION_OR", children: [compare("EQUAL"), compare("EQUAL", A, A)] }],
  ["isNull", { type: "OPERATOR_IS_NULL", children: [A] }],
  ["isNotNull", { type: "OPERATOR_IS_NOT_NULL", children: [A] }],
])("derives the test %s (%#)", (expected, tree) => {
  expect(testOf(tree)).toEqual(expected);
});

it("follows fields and casts, but not TRY_CAST", () => {
  const field = (struct, text) => ({
    class: "",
    function_name: "struct_extract",
    arguments: [struct, { literal: { kind: "STRING", text } }].map((expression) => ({ expression })),
  });
  const cast = { class: "CAST", child: field(A, "x") };
  expect([cast, { ...cast, try_cast: true }].map(operandOf)).toEqual([
    { column: "_0", path: ["x"], isCast: true },
    undefined,
  ]);
  expect(fieldsOf([field(cast, "y"), A]).map(({ path }) => path)).toEqual([["x", "y"], []]);
});
