import { expect, it } from "vitest";
import { INSTANT, listType, scalarType } from "../types/sql-type.js";
import { textConversions } from "./text-conversions.js";

const convert = (type, syntax) => textConversions([{ name: "a", type }], { formats: {}, ...syntax });
const INT = scalarType("INTEGER");

it("reads as text what the reader could change", () => {
  expect(
    [convert(listType(INT)), convert(INT, { exactIds: ["INTEGER"] }), convert(scalarType("BLOB"))].map(
      ({ columns }) => columns[0].type.sql,
    ),
  ).toEqual(["VARCHAR[]", "INTEGER", "VARCHAR"]);
  expect(convert(INT, { otherNulls: ["NA"] }).checks[0].text).toContain(`"a" IN ('NA') OR ltrim("a", ' ') = ''`);
  expect(
    [scalarType("TIMESTAMP"), INSTANT].map((type) =>
      convert(type, { columnFormats: [["a", "%H%z"]] })
        .conversions.get("a")
        .includes("timezone('UTC'"),
    ),
  ).toEqual([true, false]);
});
