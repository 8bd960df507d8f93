import { expect, it } from "vitest";
import { jsonWriter } from "./json-writer.js";

it("writes lines without the partition keys", () => {
  const writer = jsonWriter({ partitionBy: ["p"] });
  const buffer = writer.createBuffer();
  buffer.add({ p: 1, a: 2 });
  buffer.addStored(["x", "{}"], 1);
  const written = [];
  writer.open({ write: (bytes, rows) => written.push(String(bytes), rows) }).write(buffer.stored());
  expect(written).toEqual(['{"a":2}\n{}\n', 2]);
  buffer.clear();
  expect([buffer.length(), buffer.bytes()]).toEqual([0, 0]);
});
