/**
 * `npm run bench loop whole-scripts`: three shapes of scripts on 16 slots, relative to the time of their rows divided by 16. The rows
 * block without using a core, so the times hold on a machine with fewer. The last figure shows that many cheap rows stay in one loop.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VolleyContext } from "volley";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";

const SLOTS = 16;
const ROWS = 640;
const ROW_MS = 100;
const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
process.on("exit", () => rmSync(directory, { recursive: true }));

function block(ms: number): number {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  return ms;
}

function list(lines: number, value: number): string {
  const path = join(directory, `${lines}.txt`);
  writeFileSync(path, new Array(lines).fill(value).join("\n"));
  return path;
}

async function timeOf(run: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await run();
  return performance.now() - start;
}

const entriesOf = (count: string) => Array.from({ length: Number(count) }, (_, id) => ({ id, ms: ROW_MS }));
/** Like a package's object, the result cannot be copied. */
const parse = (ms: number | string) => ({ convert: () => block(Number(ms)) });

const SHAPES: [name: string, master: string, run: (vc: VolleyContext) => Promise<unknown>][] = [
  [
    "flatMap of two inputs",
    "local[16]",
    (vc) =>
      vc
        .textFile(list(2, ROWS / 2))
        .flatMap(entriesOf)
        .map(({ ms }) => block(ms))
        .collect(),
  ],
  [
    "map and mapAsync",
    "local[16]",
    (vc) =>
      vc
        .textFile(list(ROWS, ROW_MS))
        .map(parse)
        .mapAsync(async ({ convert }) => convert())
        .collect(),
  ],
  [
    "four executors",
    "local-cluster[4,4,2048]",
    (vc) =>
      vc
        .textFile(list(ROWS, ROW_MS))
        .map((ms) => block(Number(ms)))
        .collect(),
  ],
];

console.log(FIGURE_HEADINGS.join("\n"));
for (const [name, master, run] of SHAPES) {
  await using vc = await VolleyContext.create({
    master,
    progress: false,
    ...(master === "local[16]" && { executorMemoryMiB: 8_192 }),
  });
  await vc
    .range(0, 3 * SLOTS, 1, 3 * SLOTS)
    .map(() => block(700))
    .collect();
  const value = (await timeOf(() => run(vc))) / ((ROWS * ROW_MS) / SLOTS);
  console.log(figureRow({ name: `${name}, relative to the limit`, value, unit: "times", goal: 1.3 }));
}

function hashOf(word: string): number {
  let hash = 0;
  for (let at = 0; at < word.length; at++) hash = (hash * 31 + word.charCodeAt(at)) % 1_000;
  return hash;
}

await using vc = await VolleyContext.create({ master: "local[1]", progress: false });
const wordsOf = (line: number) => `a line with the number ${line % 100} has these ten words`.split(" ");
const chained = () => vc.range(500_000).flatMap(wordsOf).map(hashOf).sum();
const nested = () =>
  vc
    .range(500_000)
    .flatMap((line) => wordsOf(line).map(hashOf))
    .sum();
const [chainedMs, nestedMs]: [number[], number[]] = [[], []];
for (let run = 0; run < 5; run++) {
  chainedMs.push(await timeOf(chained));
  nestedMs.push(await timeOf(nested));
}
const value = Math.min(...chainedMs) / Math.min(...nestedMs);
console.log(
  figureRow({ name: "a cheap loop after flatMap, relative to one function", value, unit: "times", goal: 1.5 }),
);
