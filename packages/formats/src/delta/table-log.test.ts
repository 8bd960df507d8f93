import { expect, it } from "vitest";
import { currentFiles, logName, mappingMode, resolveUri } from "./table-log.js";

it.each([
  ["/t", "p=a%20b/f", "/t/p=a b/f"],
  ["/t", "file://localhost/u/f", "/u/f"],
  ["s3://b/t", "s3a://c/f", "s3://c/f"],
])("in the table %s, %s is %s", (table, uri, path) => {
  expect(resolveUri(table, uri)).toEqual(path);
});

it("refuses a local file in a remote table", () => {
  expect(() => resolveUri("s3://b/t", "/u/f")).toThrow("another kind of storage");
});

it("removes a file only with the vector that it was added with", () => {
  const file = (path, offset) => ({ path, deletionVector: { storageType: "u", pathOrInlineDv: "v", offset } });
  const actions = [{ add: file("a", 2) }, { remove: file("a", 1) }, { add: file("b", 1) }, { remove: file("%62", 1) }];
  expect([...currentFiles("/t", actions).keys()]).toEqual(["/t/a"]);
});

it("names commits with 20 digits, and maps columns only if the protocol does", () => {
  expect(logName(12)).toEqual("_delta_log/00000000000000000012.json");
  const metadata = { configuration: { "delta.columnMapping.mode": "Name" } };
  expect([1, 2].map((minReaderVersion) => mappingMode({ protocol: { minReaderVersion }, metadata }))).toEqual([
    "none",
    "name",
  ]);
});
