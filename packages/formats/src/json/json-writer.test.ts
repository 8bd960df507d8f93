import { expect, it } from "vitest";
import { arrayWriter, jsonWriter } from "./json-writer.js";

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

it.each([
  [[], "[]\n"],
  [[""], "[]\n"],
  [['"é"\n2\n', "3\n"], '[\n"é",\n2,\n3\n]\n'],
  [["1", "2", "\n", "3\n4", "\n"], "[\n12,\n3,\n4\n]\n"],
])("writes the pieces of lines %j as one array", (pieces, text) => {
  const chunks = [];
  const array = arrayWriter({ write: (bytes) => chunks.push(bytes) });
  for (const piece of pieces) array.write(Buffer.from(piece), 0);
  array.finish();
  expect(Buffer.concat(chunks).toString()).toBe(text);
});
