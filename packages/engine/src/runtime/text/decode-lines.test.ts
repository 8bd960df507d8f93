import { expect, it } from "vitest";
import { linesDecoder } from "./decode-lines.js";

const decodeLines = linesDecoder({ encoding: "utf-8" });

it("decodes a single non-ASCII character at any position and byte alignment", () => {
  for (let offset = 0; offset < 5; offset++) {
    for (let length = 0; length < 70; length++) {
      for (let at = 0; at <= length; at++) {
        const text = `${"a".repeat(at)}é${"b".repeat(length - at)}`;
        const bytes = new TextEncoder().encode(" ".repeat(offset) + text).subarray(offset);
        const [line] = decodeLines(bytes);
        if (line !== text) expect([offset, length, at, line]).toEqual([]);
      }
    }
  }
  expect(decodeLines(new TextEncoder().encode("abc"))).toEqual(["abc"]);
});

it("handles a mix of CRLF, CR and LF line endings", () => {
  expect(decodeLines(new TextEncoder().encode("a\r\nb\r\n\r\n"))).toEqual(["a", "b", ""]);
  expect(decodeLines(new TextEncoder().encode("a\r\nb\rc\nd\r\r\n"))).toEqual(["a", "b", "c", "d", ""]);
});
