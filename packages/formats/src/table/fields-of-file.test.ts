import { expect, it } from "vitest";
import { fieldsOfFile, requireColumnMapping } from "./fields-of-file.js";

const field = (name, more) => ({ name, physicalName: `col-${name}`, type: { kind: "primitive" }, ...more });

it("refuses a file that ignores the mapping of all columns", () => {
  const check = (...stored) =>
    requireColumnMapping("/f", [field("a"), field("b", { unusedPhysicalName: "old" })], stored);
  expect(() => check("a", "COL-B")).not.toThrow();
  expect(() => check("A")).toThrow('stores the column "a"');
  expect(() => check("col-a", "old")).toThrow('as "old"');
});

it("uses ids only if the file has them", () => {
  const columns = [field("a", { id: 1, mappedNames: ["a"] })];
  expect(fieldsOfFile({ defaults: { 1: "7" } }, columns, true)).toMatchObject([{ id: 1, initialDefault: "7" }]);
  const type = { kind: "map", key: {}, value: { kind: "array", element: { kind: "struct", fields: columns } } };
  expect(fieldsOfFile({}, [{ ...columns[0], type }], false)[0].type.value.element.fields[0].id).toEqual(undefined);
  expect(() => fieldsOfFile({}, [field("a", { id: 1 })], false)).toThrow("no field ids");
});
