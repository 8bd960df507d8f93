import { expect, it } from "vitest";
import { showSchema } from "./show-schema.js";

it("shows only the essential ones of more than 30 columns, with text for nulls", () => {
  const columns = Array.from({ length: 31 }, (_, at) => ({ name: `c${at}`, type: { id: "SQLNULL" } }));
  expect(showSchema(columns, ({ name }) => name === "c1")).toEqual('{ "c1": "VARCHAR", ... }');
  expect(showSchema(columns.slice(1), () => false)).toContain('"c30": "VARCHAR" }');
});
