import { describe, expect, it } from "vitest";
import { LocalContext } from "../testing/local-context.js";
import { REMAINDER } from "./large-remainders.js";

const ROWS = [0, -0, 7, -7, 2.5, 2 ** 31, 1.7e12 + 0.5, -1.7e12, 2 ** 53, 1e300, Number.NaN].map((at, n) => ({
  at,
  n,
}));

/** From a text, which no formatter or compiler has touched. */
const functionOf = (text: string) => new Function(`return ${text}`)() as (row: (typeof ROWS)[number]) => unknown;

/** Of the stage, which has given what the function gives: over objects, and over columns. */
async function checkedSource(text: string): Promise<string> {
  const f = functionOf(text);
  const rows = new LocalContext(1).parallelize(ROWS, 2);
  expect(
    await rows
      .mapPartitions((all) => all)
      .map(f)
      .collect(),
  ).toEqual(ROWS.map(f));
  expect(await rows.map(f).collect()).toEqual(ROWS.map(f));
  return rows.map(f).explain();
}

describe("a remainder", () => {
  it.each([
    "(row) => row.at % 86400000",
    "({ at, n }) => at % n",
    "(row) => [(row.at * 3) % 7, row.at % -row.n]",
    "(row) => ((row.at % 1e10) * 2654435761) % 1009 % row.n",
    "(row) => (((row.at))) /* % */ % ((row.n, 5000))",
    "(row) => row.at % (row.at % 4099)",
    "r=>{if(r.n>3)return(r.at+1)%r.n;return typeof(r.at%1e3)}",
    "(row) => { let a = row.at; return [a++ % a++, a]; }",
    "(row) => { let sum = 0; for (let d = 0; d < 9; d++) sum += (row.at + d) % 1000; return sum; }",
    "(row) => (BigInt(row.n) * 2n ** 40n) % BigInt(7)",
    "(row) => [String(row.at) % 1000, row.at % String(row.n), new Date(row.at) % 1000]",
  ])("that may be large is taken by a division: %s", async (text) => {
    expect(await checkedSource(text)).toContain(`${REMAINDER}(`);
  });

  it.each([
    "(row) => row.at % 2",
    "(row) => BigInt(row.n) % 1000n",
    "(row) => [1, 2].some((x) => (x * row.at) % 1000 > 5)",
    "(row) => { let a = row.n\n row.at % 1000 || a++\n return a }",
  ])("stays as it is: %s", async (text) => {
    expect(await checkedSource(text)).not.toContain(`${REMAINDER}(`);
  });

  it("of a number by a bigint fails as the operator does", async () => {
    const rows = new LocalContext(1).parallelize(ROWS, 1).map(functionOf("(row) => (row.n + 1e12) % BigInt(5)"));
    await expect(rows.collect()).rejects.toThrow(/Cannot mix BigInt/);
  });
});
