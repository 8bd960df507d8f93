import { describe, expect, it } from "vitest";
import { isRecord, parseJson } from "volley/schema";
import { PrunedLineParser } from "./pruned-lines.js";

const WANTED = ["id", "tags", "absent"];
const LINE = String.raw`{"id":-10.5e3, "a.b":"x\"\u00e9","tags":[1, {"k":[]}],"rest":{"m":[null ,true],"n":0},"z":false}`;

function trainedOn(line: string): PrunedLineParser {
  const parser = new PrunedLineParser(WANTED);
  for (let i = 0; i < 20; i++) parser.parse(line);
  return parser;
}

function outcomeOf(parse: () => unknown): unknown {
  try {
    const value = parse();
    return isRecord(value) ? WANTED.map((name) => value[name]) : value;
  } catch (error) {
    return (error as Error).message;
  }
}

describe("PrunedLineParser", () => {
  it("builds only the wanted fields, also of lines that lack some keys", () => {
    const parser = trainedOn(LINE);
    expect(parser.parse(LINE)).toStrictEqual({ id: -10_500, tags: [1, { k: [] }] });
    expect(parser.parse('{"id": 9007199254740993, "z": 1}')).toStrictEqual({ id: 9007199254740993n });
    expect(parser.parse('{"id":1,"z":1,"id":2}')).toMatchObject({ id: 2 });
  });

  it("agrees with parseJson on every line that differs by one character", () => {
    const parser = trainedOn(LINE);
    for (let at = 0; at <= LINE.length; at++) {
      for (const text of ["", ...'"\\,:{}[] \t\u00010-+.eux']) {
        for (const removed of [0, 1]) {
          const line = LINE.slice(0, at) + text + LINE.slice(at + removed);
          expect([line, outcomeOf(() => parser.parse(line))]).toEqual([line, outcomeOf(() => parseJson(line))]);
          // Matching lines keep the pattern in use.
          expect(parser.parse(LINE)).not.toHaveProperty("z");
        }
      }
    }
  });
});
