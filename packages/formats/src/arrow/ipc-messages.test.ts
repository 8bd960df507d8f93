import { Table, tableFromArrays, tableToIPC } from "apache-arrow";
import { expect, it } from "vitest";
import { countRowsBefore, readBlock, readLayout } from "./ipc-messages.js";

const { batches } = tableFromArrays({ a: Int32Array.of(1, 2, 3) });
const inputOf = (bytes) => ({ size: bytes.length, read: (start, length) => bytes.slice(start, start + length) });
const encoded = (format) => tableToIPC(new Table([...batches, ...batches]), format);

it("finds the batches of a file and of a stream", () => {
  for (const input of ["file", "stream"].map(encoded).map(inputOf)) {
    const layout = readLayout(input);
    const [first, second] = layout.blocks();
    expect([first.offset, second.offset, input.size].map((end) => countRowsBefore(input, layout, end))).toEqual([
      0, 3, 6,
    ]);
    expect(readBlock(input, layout.schema, first).length).toEqual(second.offset - first.offset);
  }
});

it("refuses truncated and concatenated ones", () => {
  const blocks = (bytes) => [...readLayout(inputOf(bytes)).blocks()];
  expect(() => blocks(encoded("file").slice(0, -1))).toThrow("footer is missing");
  expect(() => blocks(encoded("stream").slice(0, -9))).toThrow("is incomplete");
  expect(() => blocks(Uint8Array.of(...encoded("stream"), 0))).toThrow("data follows its end");
});
