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

it.each([
  [[]],
  [[{ a: 1n, b: [new Date(0), undefined, Number.NaN] }, null, "text"]],
  [["~~", "~~", ',"~~",']],
  [[[1, "~~", 2], { a: ["~~", "~~", "~~"] }]],
])("encodes the batch %# as it does each row", (rows) => {
  const [together, single] = [0, 1].map(() => jsonWriter({ partitionBy: [] }).createBuffer());
  together.addAll(rows);
  for (const row of rows) single.add(row);
  expect(together.stored()).toEqual(single.stored());
});
