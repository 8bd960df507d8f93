import { expect, it } from "vitest";
import { TableNames } from "./table-names.js";

const names = new TableNames(undefined, {});
names.warehouses.set("spark_catalog", "/w").set("main", "/m");

it.each([
  ["Orders", "default", "/w/orders"],
  ["orders", "shop", "/w/shop.db/orders"],
  ["Spark_Catalog.default.orders", "main.shop", "/w/orders"],
  ["sales.orders", "main.shop", "/m/sales.db/orders"],
])("the table %s, from the database %s, is at %s", (name, database, path) => {
  expect(names.resolve(name.split("."), database).path).toBe(path);
});

it.each(["..", "a/b", "_delta_log", ""])("%j is not a name", (name) => {
  expect(() => names.resolve([name])).toThrow("cannot name");
});
