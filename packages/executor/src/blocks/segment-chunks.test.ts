import { expect, it } from "vitest";
import { segmentChunks } from "./segment-chunks.js";

const OUTPUT = {
  offsets: Float64Array.of(0, 4, 4, 10),
  checksums: [11, 0, 13],
  location: { at: "disk", path: "a", offset: 100 },
};
const CHUNKS = { offsets: Float64Array.of(0, 4, 7, 10), checksums: [21, 22, 23] };

it.each([
  [{}, ["100+4 11", "", "104+6 13"]],
  [{ chunks: CHUNKS }, ["100+4 21", "", "104+3 22,107+3 23"]],
  [{ partitions: Uint32Array.of(1, 4, 5) }, ["", "100+4 11", "", "", "", "104+6 13", ""]],
])("case %#: finds the bytes and the checksums of each reduce partition", (parts, expected) => {
  const describe = ({ location, crc32 }) => `${location.offset}+${location.length} ${crc32}`;
  expect(
    expected.map((_, at) =>
      segmentChunks({ ...OUTPUT, ...parts }, at)
        .map(describe)
        .join(),
    ),
  ).toEqual(expected);
});
