import { expect, it } from "vitest";
import { flatLineReader } from "./flat-lines.js";

function read(line) {
  const window = { bytes: Buffer.from(`${line}\n${" ".repeat(8)}`), at: 0 };
  return flatLineReader('{"a":1,"b":2}', undefined)(window);
}

it.each(["-12.5", "0", "1e3", "0.1234567890123", "true", "false", "null", '""', '"é😀"', '"a\\"\\n\\u00e9"'])(
  "reads %s as JSON.parse does",
  (value) => {
    for (const line of [`{"a":${value},"b":1}`, ` { "a" : 1 ,\t"b" : ${value} }\r`])
      expect(read(line)).toEqual(JSON.parse(line));
  },
);

it("keeps long integers, and leaves invalid lines and other keys to the general parser", () => {
  expect(read('{"a":9007199254740993,"b":1}').a).toBe(9007199254740993n);
  const values = ["01", "1.", ".5", "-", "+1", "tru", "nulll", '"a', '"\t"', '"\\x"', "[1]"];
  const others = ['{"a":1}', '{"b":1,"a":2}', '{"a":1,"b":2,"c":3}', '{"a":1,"b":2}x', '{"a":1,"b":2,}'];
  expect([...values.map((value) => `{"a":${value},"b":1}`), ...others].filter(read)).toEqual([]);
});
