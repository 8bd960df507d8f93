import { expect, it } from "vitest";
import { typeName } from "../table/table-types.js";
import { parseMetadata } from "./table-metadata.js";

const schemaOf = (id, types) => ({
  "schema-id": id,
  fields: types.map((type, at) => ({ id: at + 1, name: `c${at}`, type })),
});
const METADATA = {
  "format-version": 2,
  "current-schema-id": 1,
  "current-snapshot-id": 20,
  schemas: [
    schemaOf(0, ["int"]),
    schemaOf(1, ["long", "timestamp", "timestamptz", "timestamptz_ns", "fixed[4]", "decimal(9, 2)"]),
  ],
  "partition-specs": [{ "spec-id": 3, fields: [{ "source-id": 1, transform: "bucket[16]" }] }],
  snapshots: [10, 20, 30].map((id) => ({ "snapshot-id": id, "schema-id": 0, "manifest-list": `list-${id}` })),
};

it.each([
  [undefined, "list-20", "long timestamp_ntz timestamp timestamp_ns binary decimal(9,2)"],
  [10n, "list-10", "integer"],
])("the snapshot %s has the manifests of %s, and the types %s", (id, manifestList, types) => {
  const parsed = parseMetadata("t", METADATA, id);
  expect([parsed.manifestList, parsed.columns.map(({ type }) => typeName(type)).join(" ")]).toEqual([
    manifestList,
    types,
  ]);
  expect(parsed.idToSpec.get(3)).toEqual([{ fieldId: 1000, sourceId: 1, transform: "bucket", parameter: 16 }]);
});

it.each([
  [{ "format-version": 4 }, undefined, "version 4"],
  [{ "current-snapshot-id": 40 }, undefined, "not among its snapshots"],
  [{}, 40n, "no snapshot 40"],
])("refuses the metadata %j", (changes, id, message) => {
  expect(() => parseMetadata("t", { ...METADATA, ...changes }, id)).toThrow(message);
});
