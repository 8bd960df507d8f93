import { expect, it } from "vitest";
import { withoutFooter } from "./footer.js";

it.each([
  ["a;1\nb;2\n", 0, "a;1\nb;2\n"],
  ["a;1\nb;\n;\n;;\n", 0, "a;1\nb;\n"],
  ["a;1\r\n;\r\nTotal;1\r\n;\r\n", 1, "a;1\r\n"],
  ["a;1\nb;2\nc;3\nd", 2, "a;1\nb;2\n"],
  ["Total;1\n", 1, ""],
])("reads %j without %i lines, in chunks of any size", (text, lines, kept) => {
  for (let size = 1; size <= text.length; size++) {
    const chunks = text.match(new RegExp(`.{1,${size}}`, "gs")).map((part) => Buffer.from(part));
    expect(Buffer.concat([...withoutFooter(chunks, { lines, sep: ";" })]).toString()).toBe(kept);
  }
});
