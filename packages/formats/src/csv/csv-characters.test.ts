import { expect, it } from "vitest";
import { csvCharacters, isTabSeparated } from "./csv-characters.js";

it("fills in defaults that fit together", () => {
  expect(csvCharacters({ quote: "'" }, "f")).toEqual({ sep: ",", quote: "'", escape: "'", nullValue: "" });
  expect(csvCharacters({ quote: "", escape: "\\" }, "f")).toMatchObject({ quote: "", escape: "\\" });
  for (const options of [{ sep: "" }, { sep: '"' }, { nullValue: "a,b" }, { nullValue: '"' }, { escape: "," }])
    expect(() => csvCharacters(options, "f")).toThrow(`${Object.keys(options)} must be`);
});

it("knows files of tabs by their names", () => {
  expect(["a.TSV", "a.tsv.gz", "a.tsv.zst", "a.tsv/b.csv", "atsv"].map((path) => isTabSeparated({ path }))).toEqual([
    true,
    true,
    true,
    false,
    false,
  ]);
});
