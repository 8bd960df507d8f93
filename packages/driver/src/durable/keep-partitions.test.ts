import { expect, it } from "vitest";
import { type Candidate, keepPartitions } from "./keep-partitions.js";

const SIZE = 9;

/** "ab" is a partition of two whole files, and "a3-6" one of a range. With "?" in front, its rows are missing. */
function candidateOf(text: string, partition: number): Candidate {
  const [, isMissing, names = "", start = 0, end = SIZE] = /^(\?)?([a-z]+)(?:(\d)-(\d))?$/.exec(text) ?? [];
  return {
    keys: [...names],
    pieces: Array.from(names, () => [Number(start), Number(end) - Number(start)]),
    rows: isMissing ? "missing" : { directory: "rows-0", partition },
  };
}

it.each([
  { files: "abc", stored: "ab c", chosen: "ab c", others: "" },
  { files: "axbc", stored: "ab c", chosen: "c", others: "axb" },
  { files: "bc", stored: "ab c", chosen: "c", others: "b" },
  { files: "ba", stored: "ab", chosen: "", others: "ba" },
  { files: "abc", stored: "ab bc c", chosen: "ab c", others: "" },
  { files: "ab", stored: "?ab a", chosen: "a", others: "b" },
  { files: "aa", stored: "a", chosen: "a", others: "a" },
  { files: "a", stored: "?a0-3 ?a3-9", chosen: "", others: "a" },
  { files: "a", stored: "?a0-2 ?a2-4 a4-6 ?a6-9", chosen: "?a0-2 ?a2-4 a4-6 ?a6-9", others: "" },
  { files: "a", stored: "a0-4 ?a4-9 ?a0-3 a3-6 a6-9", chosen: "a0-4 ?a4-6 a6-9", others: "" },
])("keeps $chosen of $stored for the files $files", ({ files, stored, chosen, others }) => {
  const listed = Array.from(files, (key) => ({ path: key, key, start: 0, end: SIZE }));
  const kept = keepPartitions(listed, stored.split(" ").map(candidateOf));
  const strings = kept.partitions.map(({ file, pieces, from }) => {
    const [start = 0, length = 0] = pieces[0] ?? [];
    const range = length === SIZE ? "" : `${start}-${start + length}`;
    return `${from ? "" : "?"}${files.slice(file, file + pieces.length)}${range}`;
  });
  expect([strings.join(" "), Array.from(kept.others, (index) => files[index]).join("")]).toEqual([chosen, others]);
});
