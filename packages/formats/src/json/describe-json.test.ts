import { expect, it } from "vitest";
import { describeJson } from "./describe-json.js";

const describe = (text, path = "/a.json", multiLine, rows) =>
  describeJson({ start: 0, bytes: { first: () => Buffer.from(text) } }, { path }, multiLine, rows);

it("tells lines from an array and from indented objects", () => {
  expect(
    ["{}\n{}", "[1]", "[{}]\n[{}]", "[{}]\n", "[\n{}]", "[]", '{\n"a":1}'].map((text) => describe(text)).join(),
  ).toEqual("lines,lines,lines,array,array,array,values");
  expect([describe("{}", "/a", true), describe("[{}]", "/a", undefined, "arrays")]).toEqual(["values", "lines"]);
});

it("refuses a file that must be lines, and is not", () => {
  expect(() => describe('{\n"a":1}', "/a.jsonl.gz")).toThrow("each line");
  expect(() => describe("[{}]", "/a", false, "objects")).toThrow("each line");
  expect(() => describe("[\n1]")).toThrow("each line");
});
