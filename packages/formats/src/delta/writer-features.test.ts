import { expect, it } from "vitest";
import { neededProtocol } from "./metadata-rules.js";
import { mapsColumns, requireReadable } from "./protocol.js";
import { requireWritable } from "./writer-features.js";

function tableWith({ protocol = {}, configuration = {}, type = "long", metadata = {}, columns = [] }) {
  const schemaString = JSON.stringify({ type: "struct", fields: [{ name: "a", type, metadata }] });
  return {
    protocol: { minWriterVersion: 7, ...protocol },
    metadata: { configuration, schemaString },
    columns,
    partitionColumns: [],
  };
}

it.each([
  [{ protocol: { writerFeatures: ["deletionVectors", "generatedColumns"] } }, "keep insert overwrite rewrite"],
  [{ configuration: { "delta.appendOnly": "TRUE" } }, "keep insert"],
  [{ protocol: { minWriterVersion: 8 } }, ""],
  [{ protocol: { writerFeatures: ["icebergCompatV2"] } }, ""],
  [{ configuration: { "delta.enableRowTracking": "true" } }, ""],
  [{ configuration: { "delta.compatibility.symlinkFormatManifest.enabled": "true" } }, ""],
  [{ configuration: { "delta.universalFormat.enabledFormats": "iceberg" } }, ""],
  [{ metadata: { "delta.generationExpression": "b + 1" } }, ""],
  [{ metadata: { "delta.identity.start": 1 } }, ""],
  [{ metadata: { "delta.invariants": "{}" } }, ""],
  [{ type: { type: "map", keyType: "string", valueType: { type: "array", elementType: "variant" } } }, ""],
])("a table with %j allows the changes %j", (parts, allowed) => {
  for (const change of ["keep", "insert", "overwrite", "rewrite"]) {
    const check = expect(() => requireWritable("t", tableWith(parts), change));
    if (allowed.includes(change)) check.not.toThrow();
    else check.toThrow("cannot change");
  }
});

it("reads only known protocols, and knows which of them map columns", () => {
  requireReadable("t", { minReaderVersion: 3, readerFeatures: ["deletionVectors", "typeWidening-preview"] });
  expect(() => requireReadable("t", { minReaderVersion: 4 })).toThrow("version 4");
  expect(() => requireReadable("t", { minReaderVersion: 3, readerFeatures: ["catalogManaged"] })).toThrow(
    "catalogManaged",
  );
  const protocols = [
    { minReaderVersion: 2 },
    { minWriterVersion: 6 },
    { writerFeatures: ["columnMapping"] },
    { minReaderVersion: 3 },
  ];
  expect(protocols.map(mapsColumns)).toEqual([true, true, true, false]);
});

it("raises a protocol for a change feed and for NOT NULL", () => {
  const configuration = { "delta.enableChangeDataFeed": "true" };
  const needed = (protocol) => neededProtocol(tableWith({ protocol, configuration, columns: [{ forbidsNull: true }] }));
  expect([2, 5].map((minWriterVersion) => needed({ minWriterVersion }).minWriterVersion)).toEqual([4, 5]);
  expect(needed({ writerFeatures: ["invariants"] }).writerFeatures).toEqual(["invariants", "changeDataFeed"]);
  expect(needed({ writerFeatures: [] }).writerFeatures).toContain("invariants");
});
