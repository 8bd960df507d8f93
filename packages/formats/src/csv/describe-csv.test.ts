import { expect, it } from "vitest";
import { describeCsv } from "./describe-csv.js";

it.each([
  ["id;n\n1;2\n", {}, "id|n", "1;2\n"],
  ['"a,b"\t"c"\n1\t2\n', {}, "a,b|c", "1\t2\n"],
  ["ref;amount, EUR\r\nR1;12,50\r\nR2;3,25", {}, "ref|amount, EUR", "R1;12,50\r\nR2;3,25"],
  ["ref;amount, EUR\r\nR1;12,50\r\nR2;3", {}, "ref|amount, EUR", "R1;12,50\r\nR2;3"],
  ["id,a;b\n1,2;3\n", {}, "id|a;b", "1,2;3\n"],
  ["id, a;b\n1, 2;3\n", {}, "id|a;b", "1, 2;3\n"],
  ["sep=;\na,b;c\n1;2", {}, "a,b|c", "1;2"],
  ["a;b\n1;2", { hasDefaultSep: false }, "a;b", "1;2"],
  ['\n,\n a ," b"\n1,2', {}, "a| b", "1,2"],
  ["Orders\na,b\n1,2", { skip: 1 }, "a|b", "1,2"],
  ["1,2\n3,4", { header: false }, "_c0|_c1", "1,2\n3,4"],
  ["Orders\n ID ;Total\n1;2", { declared: ["total", "id"] }, "id|total", "1;2"],
])("%j with %j has the columns %s", (contents, { declared, ...options }, names, rows) => {
  const text = { encoding: "utf-8", start: 0, bytes: { first: (length) => Buffer.from(contents).subarray(0, length) } };
  const stated = { sep: ",", quote: '"', escape: '"', hasDefaultSep: true, header: true, ...options };
  const found = describeCsv(
    text,
    { path: "/a.csv" },
    stated,
    declared?.map((name) => ({ name, isRequired: true })),
  );
  expect([found.names.join("|"), contents.slice(found.dataStart)]).toEqual([names, rows]);
});
