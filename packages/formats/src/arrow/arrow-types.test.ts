import * as arrow from "apache-arrow";
import { expect, it } from "vitest";
import { arrowLeafTypes, arrowSchema, storedTypeOf } from "./arrow-types.js";

const leafType = arrowLeafTypes(arrow, new arrow.Null());

it("reads the type that it writes", () => {
  const leaves = [
    ...["string", "number", "int32", "bigint", "boolean", "bytes", "unknown"].map((kind) => ({ kind })),
    { kind: "decimal", precision: 9, scale: 2 },
  ];
  const stored =
    "int8 int16 uint8 uint32 uint64 float32 date timestamp_ms timestamp_ns local_timestamp_us time_us".split(" ");
  expect(leaves.map(leafType).map(storedTypeOf)).toMatchObject(leaves);
  expect(stored.map((name) => storedTypeOf(leafType({ kind: "number", stored: name })).stored)).toEqual(stored);
  const type = {
    kind: "map",
    key: leaves[0],
    value: { kind: "list", item: { kind: "struct", fields: [{ name: "b", type: leaves[1] }] } },
  };
  expect(storedTypeOf(arrowSchema(arrow, [{ name: "a", type }], leafType).fields[0].type)).toEqual(type);
});
