import { expect, it } from "vitest";
import { joinedNames, joinKind, joinOnKeys } from "./joins.js";

const frame = (qualifier, ...names) => ({ columns: names.map((name) => ({ name, id: name, qualifier })) });

it("accepts Spark's names of joins", () => {
  expect(["cross", "LEFT_OUTER", "right", "outer", "left_semi", "anti"].map(joinKind).join()).toEqual(
    "inner,left,right,full,semi,anti",
  );
  expect(() => joinKind("right_semi")).toThrow("one of");
});

it.each([
  ["left", "left.k, hidden right.k, left.a, right.b"],
  ["right", "right.k, hidden left.k, left.a, right.b"],
  ["full", "coalesce.k, hidden left.k, hidden right.k, left.a, right.b"],
  ["anti", "left.k, left.a"],
])("in a %s join, the columns come from %s", (how, expected) => {
  const { columns, values } = joinOnKeys(frame("l", "a", "k"), frame("r", "k", "b"), how, ["k"]);
  expect(
    columns
      .map(({ name, isHidden }, at) => `${isHidden ? "hidden " : ""}${values[at].side ?? values[at].name}.${name}`)
      .join(", "),
  ).toBe(expected);
});

it("knows the names of the result if it knows those of the sides that count", () => {
  const names = (right, how) => joinedNames(["a", "K"], right, ["k"], how)?.join();
  expect([
    names(["k", "b"], "inner"),
    names(undefined, "semi"),
    names(undefined, "left"),
    names(["b"], "inner"),
  ]).toEqual(["k,a,b", "k,a", undefined, undefined]);
});
