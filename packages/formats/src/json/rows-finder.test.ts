import { expect, it } from "vitest";
import { arrayLines } from "./array-lines.js";

/** Returns the lines of a text that arrives in chunks of `size` bytes. */
function linesOf(text, size, options, encoding = "utf8") {
  const bytes = Buffer.from(text, encoding);
  const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
    bytes.subarray(at * size, (at + 1) * size),
  );
  return Buffer.concat([...arrayLines(chunks, "a.json", options)]).toString(encoding);
}

const rowsOf = (lines) => lines.split("\n").flatMap((line) => (line.trim() === "" ? [] : [JSON.parse(line)]));

it.each([
  ['{"a":[1,{"a":[2]},[3]]}', ["a"], [1, { a: [2] }, [3]]],
  ['{"x":{"a":[0]},"y":[{"a":[0]}],"z":"a","a" :\n [1,\r\n2],"b":[0]}\n', ["a"], [1, 2]],
  ['{"x":"\\"a\\":[0]\\\\","a":["]"],"y":"}"}', ["a"], ["]"]],
  ['{"b":[0],"a":{"c":{"b":[0]},"b":[1],"d":{"b":[0]}},"e":{"b":[0]}}', ["a", "b"], [1]],
  ['{"a":{"b":[0]},"a.b":[1]}', ["a.b"], [1]],
  ['{"\\u0061":{"größe":[1]}}', ["a", "größe"], [1]],
  ['{"a":[1]}\n{"a":[]}\n{"n":2,"a":[2,3]}', ["a"], [1, 2, 3]],
  ['{"a":[]}', ["a"], []],
])("finds the rows of %j at %j, however it is cut", (text, rowsAt, rows) => {
  for (const size of [1, 2, 7, 1000]) {
    expect(rowsOf(linesOf(text, size, { rowsAt }))).toEqual(rows);
    const inPlace = linesOf(text, size, { rowsAt, keepsOffsets: true });
    expect([rowsOf(inPlace), inPlace.length]).toEqual([rows, Buffer.byteLength(text)]);
  }
});

it("decodes a key in the file's encoding", () => {
  expect(rowsOf(linesOf('{"größe":[1]}', 3, { rowsAt: ["größe"], encoding: "windows-1252" }, "latin1"))).toEqual([1]);
});

it.each([
  ['{"x":1,"y":{"a":[1]}}', ["a"], 'lacks the key "a" of rowsAt. The keys there begin with ["x","y"]'],
  ['{"a":{"c":1},"b":[1]}', ["a", "b"], 'lacks the key "b" of rowsAt. The keys there begin with ["c"]'],
  ['{"a":[1],"x":1}\n{"error":1}', ["a"], 'lacks the key "a" of rowsAt. The keys there begin with ["error"]'],
  ['[{"a":[1]}]', ["a"], "not an object"],
  ['{"a":null}', ["a"], 'no array under the key "a"'],
  ['{"a":[{"b":[1]}]}', ["a", "b"], 'no object under the key "a"'],
  ['{"a":[1],"a":[2]}', ["a"], "twice"],
  ['{"a":[1,2', ["a"], "incomplete"],
  ['{"a":[1,2],"b', ["a"], "incomplete"],
])("refuses %j with the keys %j", (text, rowsAt, problem) => {
  for (const size of [1, 1000]) expect(() => linesOf(text, size, { rowsAt })).toThrow(problem);
});
