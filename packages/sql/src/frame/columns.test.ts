import { expect, it } from "vitest";
import { columnsNamed, findColumn, findFieldPath, requireDistinctNames, scopeOf, withIds } from "./columns.js";

const columns = withIds([
  { name: "k", qualifier: "l" },
  { name: "K", qualifier: "r" },
  { name: "a", qualifier: "l" },
  { name: "a", qualifier: "r", isHidden: true },
  { name: "l.k" },
]);

it.each([
  ["A", 2, []],
  ["r.a", 3, []],
  ["l.k", 4, []],
  ["R.k.x.y", 1, ["x", "y"]],
])("%s means column %d and its fields %j", (name, index, fields) => {
  expect(findFieldPath(columns, name)).toEqual({ column: columns[index], fields });
});

it("refuses missing and ambiguous names", () => {
  expect(() => findColumn(columns, "k")).toThrow('select("l.k")');
  expect(() => findColumn(columns, "a.x")).toThrow('unnest("a")');
  expect(() => requireDistinctNames(columns)).toThrow('two columns named "k"');
  expect(() => requireDistinctNames(columns.slice(2))).not.toThrow();
});

it("generates ids for repeated and hidden names, and expands stars", () => {
  expect(columns.map(({ id, name }) => id === name)).toEqual([false, false, true, false, true]);
  expect(
    ["*", "r.*", "L.A"].map((name) =>
      columnsNamed({ columns }, [name])
        .map(({ name }) => name)
        .join(),
    ),
  ).toEqual(["k,K,a,l.k", "K,a", "A"]);
});

it("finds the side of a name in a join", () => {
  const scope = scopeOf({ columns: [columns[2]] }, { columns: [columns[1]] });
  expect(scope.find("k")).toMatchObject({ side: "right", id: columns[1].id });
  expect([["l", "a", "x"], ["a"], ["z"]].map(scope.findPath)).toEqual([["left", "a", "x"], undefined, undefined]);
});
