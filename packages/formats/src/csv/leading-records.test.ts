import { expect, it } from "vitest";
import { isEmptyRow, leadingRecords } from "./leading-records.js";

const read = (text, skip, count) =>
  leadingRecords(
    { encoding: "utf-8", start: 0, bytes: { first: (length) => Buffer.from(text).subarray(0, length) } },
    { sep: ";", quote: '"', escape: '"' },
    skip,
    count,
  );

it("returns records with their offsets in bytes, without skipped and blank ones", () => {
  const records = read("title\né;b\r\n\nc\nd\n", 1, 2).map(
    ({ fields, start, end, row }) => `${fields} ${start}-${end} ${row}`,
  );
  expect(records).toEqual(["é,b 6-12 1", "c 13-15 3"]);
  expect(read(`"${"a\n".repeat(900)}";b\nc\n`, 0, 1)[0].fields[1]).toEqual("b");
  expect(read(';;\n"";\n;a\n', 0, 3).map(isEmptyRow)).toEqual([true, false, false]);
});
