import { expect, it } from "vitest";
import { schemaTree } from "./schema-tree.js";
import { decimalOf, listType } from "./sql-type.js";

it("has Spark's layout", () => {
  expect(schemaTree([{ name: "a", type: listType(decimalOf({ precision: 5, scale: 2 })) }])).toEqual(
    "root\n |-- a: list\n |    |-- element: decimal(5,2)",
  );
});
