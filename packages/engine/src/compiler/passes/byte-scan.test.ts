import { LocalContext } from "@volley/testkit/engine/local-context.js";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { RDD } from "../../rdd/rdd.js";

type Split = (line: string) => string[];

function textFile(bytes: Uint8Array): RDD<string> {
  const vc = new LocalContext(1);
  vc.store.files.set("in.txt", bytes);
  return vc.textFile("in.txt", 1);
}

function linesOf(bytes: Buffer): string[] {
  const lines = bytes.toString().split(/\r\n|\r|\n/);
  return lines.at(-1) === "" ? lines.slice(0, -1) : lines;
}

const character = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom(..." \n\t,.|'_-", "\r", "\r\n", "  ", "\0") },
  { weight: 6, arbitrary: fc.constantFrom(..."aSsz09", "12.5", "1e3", "0x1F") },
  { weight: 2, arbitrary: fc.constantFrom(..."éÉßΣİ\u212aſ“\u00a0\u2003\ufeff漢😀") },
);
const file = fc
  .tuple(fc.array(character, { maxLength: 40 }), fc.constantFrom("", "\n", "\n "))
  .map(([characters, tail]) => Buffer.concat([Buffer.from(`x${characters.join("")}`), Buffer.from(tail, "latin1")]));

it.each(["\xff", "\xc3"])("bytes that are not UTF-8 fail a scan of words and of fields", async (tail) => {
  const lines = textFile(Buffer.from(`a b,${tail}`, "latin1"));
  const error = { message: expect.stringContaining("UTF-8") };
  await expect(lines.flatMap((line) => line.split(" ")).countByValue()).rejects.toMatchObject(error);
  await expect(lines.map((line) => line.split(",")[1]).collect()).rejects.toMatchObject(error);
});

describe("words", () => {
  it.each<Split>([
    (line) => line.split(" "),
    (line) => line.split("|"),
    (line) => line.split("\t"),
    (line) => line.split(/s/i),
    (line) => line.split(/\s+/),
    (line) => line.split(/[\s,.]+/),
    (line) => line.split(/[^a-z]+/i),
    (line) => line.trim().split(/\s+/),
    (line) => line.toLowerCase().split(/\W+/).filter(Boolean),
    (line) => line.split(" ").filter((word) => word.length > 1),
    (line) => line.split(",").filter((word) => word !== "" && word !== "é"),
    (line) => line.match(/[a-z]+/gi) ?? [],
    (line) => line.match(/[^ ]+/g) || [],
    (line) => line.toUpperCase().match(/\S+/g) ?? [],
  ])("are those of %s", async (split) => {
    const distinctWords = (bytes: Uint8Array) => textFile(bytes).flatMap(split).distinct(1);
    expect(await distinctWords(Buffer.from("a")).explain()).toContain("t.files.words(");
    const property = fc.property(file, async (bytes) => {
      const expected = new Map<string, number>();
      for (const word of linesOf(bytes).flatMap(split)) expected.set(word, (expected.get(word) ?? 0) + 1);
      expect([...(await textFile(bytes).flatMap(split).countByValue())]).toEqual([...expected]);
    });
    await fc.assert(property, { seed: 3, numRuns: 40 });
  });

  it.each<Split>([
    (line) => line.split(""),
    (line) => line.split(", "),
    (line) => line.split("é"),
    (line) => line.split(" ", 2),
    (line) => line.split(/\W/),
    (line) => line.split(/(\s)+/),
    (line) => line.split(/a|b/),
    (line) => line.split(/[\u{1F600}]+/u),
    (line) => line.match(/\w+/) ?? [],
    (line) => line.slice(1).split(" "),
    (line) => line.split(" ").filter(() => line !== ""),
  ])("of %s are split as strings", async (split) => {
    expect(await textFile(Buffer.from("a")).flatMap(split).distinct().explain()).not.toContain("byteScan");
  });

  it("are not split before an operator that numbers the lines", async () => {
    const words = textFile(Buffer.from("the header\na b"))
      .zipWithIndex()
      .filter(([, index]) => index > 0)
      .keys()
      .flatMap((line) => line.split(" "));
    expect([...(await words.countByValue()).keys()]).toEqual(["a", "b"]);
  });
});

describe("fields", () => {
  it.each<(line: string) => unknown>([
    (line) => line.split(",")[1],
    (line) => line.split(" ").length,
    (line) => {
      const [id, , price] = line.split(",");
      return { id, price: Number(price) * 2, isA: id === "a" };
    },
    (line) => {
      const fields = line.split(",") as [string, string];
      return [parseInt(fields[0], 10), Number.parseFloat(fields[1]), +fields[1], { line }];
    },
  ])("are those of %s", async (parse) => {
    expect(
      await textFile(Buffer.from("a"))
        .map(parse as never)
        .explain(),
    ).toContain("t.files.fields(");
    const property = fc.property(file, async (bytes) => {
      expect(
        await textFile(bytes)
          .map(parse as never)
          .collect(),
      ).toEqual(linesOf(bytes).map(parse));
    });
    await fc.assert(property, { seed: 4, numRuns: 75 });
  });

  it("keep one object that a row holds twice", async () => {
    const rows = textFile(Buffer.from("a,b")).map((line) => {
      const cell = { id: line.split(",")[0] };
      return [cell, cell];
    });
    expect(await rows.map(([a, b]) => a === b).collect()).toEqual([true]);
  });

  it("come from a replaced `split`", async () => {
    const { split } = String.prototype;
    const rows = textFile(Buffer.from("a;b")).map((line) => line.split(";")[1]);
    String.prototype.split = function (this: string, ...args: [string]) {
      return Reflect.apply(split, this, args).map((part: string) => (args[0] === ";" ? `${part}!` : part));
    } as typeof split;
    try {
      expect(await rows.collect()).toEqual(["b!"]);
    } finally {
      String.prototype.split = split;
    }
  });
});
