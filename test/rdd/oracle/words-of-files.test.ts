/**
 * Tests programs over text files whose lines and words need not be materialized as strings. Results must match arrays,
 * even if only part of the file is ASCII.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import type { RDD } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";

const directory = mkdtempSync(join(tmpdir(), "volley-words-"));
const path = join(directory, "text.txt");
const lines = Array.from({ length: 3000 }, (_, i) =>
  i % 7 === 0 ? "" : `The ${i % 50}  fox's, Straße ${i % 3 === 0 ? "ΟΔΟΣ" : "and"} incomprehensibilities${i % 11} `,
);
writeFileSync(path, lines.join("\n"));
afterAll(() => rmSync(directory, { recursive: true }));

type Rows<T> = Pick<T[], "map" | "filter" | "flatMap">;

/** Steps that work on both an RDD and an array. The tests count their output rows. */
const PROGRAMS: readonly ((rows: Rows<string>) => Rows<string>)[] = [
  (rows) => rows,
  (rows) => rows.filter((line) => line.length > 0),
  (rows) => rows.map((line) => line.trim()),
  (rows) => rows.flatMap((line) => line.split(" ")),
  (rows) => rows.flatMap((line) => line.toLowerCase().split(/\W+/).filter(Boolean)),
  (rows) => rows.flatMap((line) => line.match(/[a-z']+/gi) ?? []).filter((word) => word !== "fox's"),
  (rows) =>
    rows
      .flatMap((line) => line.split(/\s+/))
      .filter((word) => word.length > 2)
      .map((word) => word.toUpperCase()),
  (rows) =>
    rows
      .flatMap((line) => line.split(" "))
      .filter((word) => word !== "")
      .map((word) => word.toLowerCase())
      .filter((word) => word.length > 3),
  (rows) => rows.flatMap((line) => line.split(" ")).filter((word) => word.toLowerCase() !== "the"),
  (rows) => rows.filter((line) => line !== "").flatMap((line) => line.split(" ")),
  (rows) => rows.flatMap((line) => line.split(" ")).filter((word) => word.trim().length > 0),
];

function counted(rows: Iterable<string>): Map<string, number> {
  const counts = new Map<string, number>();
  for (const row of rows) counts.set(row, (counts.get(row) ?? 0) + 1);
  return counts;
}

const FIRST = 20;
function numbered(line: string) {
  const [article, number, , animal, street] = line.split(" ");
  return { number: Number(number) * 2, animal, street: `${article}${street}` };
}
const isLater = ({ number }: { number: number }) => number > FIRST;

onEveryMaster("lines and words of a file", (context) => {
  it.each(PROGRAMS.map((program) => [String(program), program] as const))("%s", async (_, program) => {
    const expected = counted(program(lines) as string[]);
    const rows = program(context().textFile(path, 3) as unknown as Rows<string>) as unknown as RDD<string>;
    expect(new Map(await rows.countByValue())).toEqual(expected);
    expect(new Set(await rows.distinct().collect())).toEqual(new Set(expected.keys()));
    const pairs = rows.map((word): [string, number] => [word, 1]);
    expect(new Map(await pairs.reduceByKey((a, b) => a + b).collect())).toEqual(expected);
    expect(await rows.count()).toBe([...expected.values()].reduce((a, b) => a + b, 0));
  });

  it("pairs created in the function that splits the line", async () => {
    const pairs = context()
      .textFile(path, 3)
      .flatMap((line) => line.split(" ").map((word): [string, number] => [word.toLowerCase(), 2]));
    const expected = counted(lines.flatMap((line) => line.split(" ").map((word) => word.toLowerCase())));
    expect(new Map(await pairs.reduceByKey((a, b) => a + b).collect())).toEqual(
      new Map([...expected].map(([word, count]) => [word, 2 * count])),
    );
    expect(new Map(await pairs.countByKey())).toEqual(expected);
  });

  it("fields of lines that a helper function splits", async () => {
    const rows = context()
      .textFile(path, 3)
      .map((line) => numbered(line))
      .filter((row) => isLater(row));
    const expected = lines.map((line) => numbered(line)).filter((row) => isLater(row));
    expect(await rows.collect()).toEqual(expected);
    expect(await rows.explain()).toContain("t.files.fields(");
  });
});
