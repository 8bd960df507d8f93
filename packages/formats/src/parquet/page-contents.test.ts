import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { levelsMaxOf, pageContents, pageSections } from "./page-contents.js";

const pathOf = (...types) => ["", ...types].map((repetition_type) => ({ element: { repetition_type } }));
const v1 = (num_values, size) => ({
  type: "DATA_PAGE",
  uncompressed_page_size: size,
  data_page_header: { num_values, encoding: "PLAIN" },
});
// The length of the definition levels, a run of three 1s, and one byte of values.
const PAGE = Buffer.from([2, 0, 0, 0, 6, 1, 9]);
const contents = (header) => pageContents(header, gzipSync(PAGE), "GZIP", pathOf("OPTIONAL"));

it("splits a page into levels and values", () => {
  expect(levelsMaxOf(pathOf("OPTIONAL", "REPEATED", "REQUIRED"))).toEqual({ repetition: 1, definition: 2 });
  expect(
    Object.values(pageSections(v1(3, 7), PAGE, { repetition: 0, definition: 1 })).map((part) => [...part]),
  ).toEqual([[], [6, 1], [9]]);
  expect(() => pageSections(v1(3, 5), PAGE.subarray(0, 5), { repetition: 0, definition: 1 })).toThrow(
    "longer than the page",
  );
});

it("checks the sizes in a header", () => {
  expect(contents(v1(3, 7))).toEqual(PAGE);
  expect(() => contents(v1(4, 7))).toThrow("fewer levels");
  expect(() => contents(v1(3, 8))).toThrow("7 bytes instead of 8");
  expect(() => contents(v1(-1, 7))).toThrow("invalid header");
});

it("leaves the levels of a version 2 page out of the compression", () => {
  const data_page_header_v2 = {
    num_values: 3,
    num_nulls: 0,
    repetition_levels_byte_length: 0,
    definition_levels_byte_length: 2,
  };
  const header = { type: "DATA_PAGE_V2", uncompressed_page_size: 3, data_page_header_v2 };
  expect([...pageContents(header, Buffer.from([6, 1, ...gzipSync("\t")]), "GZIP", pathOf("OPTIONAL"))]).toEqual([
    6, 1, 9,
  ]);
});
