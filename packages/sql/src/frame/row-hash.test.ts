import { expect, it } from "vitest";
import { namesReadBy, rowHash } from "./row-hash.js";

const columns = ["fixed", "random", "varying"].map((variation) => ({ name: variation[0], variation }));

it("hashes the fixed columns, adds the varying ones, and leaves out random ones", () => {
  expect(rowHash(columns)).toMatch(/NOT IN \(lower\('r'\), lower\('v'\)\).*key1 := "v"\)$/);
  expect(rowHash(columns, ["F"])).toContain("c: lower(c) IN (lower('F'))");
  expect([rowHash(columns, ["r"]), rowHash(columns, ["v"])]).toEqual(["coalesce(0)", 'coalesce("v")']);
});

it("lists the names that a SELECT reads", () => {
  const read = (...select_list) => namesReadBy({ select_list, from_table: { alias: "o", sample: null } });
  expect(
    read(
      ...[
        ["o", "total"],
        ["s", "x"],
      ].map((column_names) => ({ class: "COLUMN_REF", column_names })),
    ),
  ).toEqual(["total", "s", "x"]);
  expect(read({ class: "STAR" })).toEqual(undefined);
});
