import { expect, it } from "vitest";
import { requireSameDecimal, sampledBytes, storedColumns } from "./sample-csv.js";

it.each([
  [",", ";", ",", "a,1.200", true],
  [",", ";", ",", 'a,"1,200"', true],
  [",", ";", ",", "1,200,0.200,1.20", false],
  [",", ";", ";", "1.200", false],
  [",", ";", "\t", "1.200", true],
  [",", ",", ",", 'a,"1.212,50"', false],
  [".", ",", ";", "1.200;1,5", true],
  [".", "\t", ";", "1.200;1,5", true],
  [".", ",", ";", "1.200;1.5", false],
  [".", undefined, ";", "1.200;1,5", false],
])(
  "after files with the decimal mark %j and the separator %j, one separated by %j with %s is refused: %s",
  (decimal, sampledSep, sep, rows, isRefused) => {
    const check = expect(() =>
      requireSameDecimal(
        { bytes: { first: () => Buffer.from(rows) } },
        {},
        { quoting: { sep }, isSepFound: true },
        { formats: [["a", { decimal }]], sep: sampledSep },
      ),
    );
    (isRefused ? check : check.not).toThrow("two ways");
  },
);

it("samples whole lines, and only the columns in the file", () => {
  expect(
    [true, false].map((isWhole) =>
      String(sampledBytes({ bytes: { chunks: () => [Buffer.from("a\nb\rc")] } }, {}, 0, isWhole)),
    ),
  ).toEqual(["a\nb\rc", "a\nb\r"]);
  expect(storedColumns({ partitionValues: [["a", "b"]] }, [{ name: "a" }, { name: "b" }])).toEqual([{ name: "b" }]);
});
