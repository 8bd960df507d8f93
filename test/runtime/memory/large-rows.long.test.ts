/** Rows that are large, or whose key is, take no more memory and no more shuffled bytes than they must. */

import { afterAll, describe, expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";

const vc = await VolleyContext.create({ master: "local[1]", executorMemoryMiB: 128, logLevel: "silent" });
const plain = await VolleyContext.create({ master: "local[1]", optimize: { disable: ["sharedSortKeys"] } });
afterAll(() => Promise.all([vc.stop(), plain.stop()]));

it("notices huge rows that follow many small ones", async () => {
  // The 1,300 pages take more than the heap's 256 MiB, and are less than 1% of the keys.
  const pages = vc.range(0, 201_300, 1, 1).map((id): [number, { html: string }] => {
    return [id, { html: id < 200_000 ? "" : Buffer.alloc(250_000, String(id)).toString("latin1") }];
  });
  const lengths = pages.reduceByKey((first) => first, 4).map(([, { html }]) => html.length);
  expect(await lengths.sum()).toBe(1300 * 250_000);
});

describe("sortBy", () => {
  const strings = (context: VolleyContext) =>
    context.range(0, 6000, 1, 2).map((n) => `${(n * 7919) % 1500} ${"text ".repeat(40)}`);
  const pages = (context: VolleyContext) =>
    strings(context)
      .zipWithIndex()
      .map(([url, n]) => ({ n, url }));
  const cases: [string, number, (context: VolleyContext) => RDD<unknown>][] = [
    ["the row", 0.6, (context) => strings(context).sortBy((text) => text, { ascending: false })],
    ["a field", 0.6, (context) => pages(context).sortBy((page) => page.url, { numPartitions: 40 })],
    [
      "a field of cached rows",
      0.6,
      (context) =>
        pages(context)
          .cache()
          .sortBy((page) => page.url),
    ],
    [
      "an element",
      0.6,
      (context) =>
        strings(context)
          .zipWithIndex()
          .sortBy(([text]) => text, { compare: (a, b) => a.length - b.length }),
    ],
    ["a field of only some rows", 1, (context) => pages(context).sortBy(({ n, url }) => (n % 2000 === 0 ? "5" : url))],
  ];

  it.each(cases)("shuffles a key once if it is %s", async (_, ratioMax, sorted) => {
    const run = async (context: VolleyContext) => {
      const before = context.summary().shuffleBytesWritten;
      return { rows: await sorted(context).collect(), bytes: context.summary().shuffleBytesWritten - before };
    };
    const [shared, repeated] = [await run(vc), await run(plain)];
    expect(JSON.stringify(shared.rows)).toBe(JSON.stringify(repeated.rows));
    expect(shared.bytes / repeated.bytes).toBeLessThan(ratioMax);
  });
});
