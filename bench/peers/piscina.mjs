/**
 * Runs five of the workloads on a pool of two threads, with the same names and results as in bench/workloads/.
 * Each is the plain loop, split in two halves whose results the main thread merges. Arguments: name, runs, scale, then the
 * input paths.
 */
import { open } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { NODE_PEERS } from "./setup.mjs";
import { printTimedRuns } from "./timed-runs.mjs";

const { Piscina } = createRequire(join(NODE_PEERS, "package.json"))("piscina");
const [name, runs, scaleText, path] = process.argv.slice(2);
const sized = (size) => Math.max(1, Math.round((size * Number(scaleText)) / 1000)) * 1000;
const rounded = (value) => value.toPrecision(9);

const filename = new URL("piscina-thread.mjs", import.meta.url).href;
const pool = new Piscina({ filename, minThreads: 2, maxThreads: 2 });
const runAll = (task, inputs) => Promise.all(inputs.map((input) => pool.run(input, { name: task })));

function halvesOf(size, others, middle = size / 2) {
  return [
    { ...others, start: 0, end: middle },
    { ...others, start: middle, end: size },
  ];
}

/** Cuts the input after a line break. */
async function halvesOfFile() {
  const file = await open(path);
  const { size } = await file.stat();
  const { buffer } = await file.read({ position: size >> 1 });
  await file.close();
  return halvesOf(size, { path }, (size >> 1) + buffer.indexOf("\n") + 1);
}

function addUp(halves) {
  const [first, second] = halves;
  for (const [key, value] of second) first.set(key, (first.get(key) ?? 0) + value);
  return first;
}

function merge(halves) {
  const [first, second] = halves;
  const sorted = [];
  let at = 0;
  for (const value of first) {
    for (; second[at] < value; at++) sorted.push(second[at]);
    sorted.push(value);
  }
  return sorted.concat(second.slice(at));
}

const WORKLOADS = {
  "word-count": async () => {
    const counts = addUp(await runAll("countWords", await halvesOfFile()));
    let score = 0;
    for (const [word, count] of counts) score += count * word.length;
    return `${counts.size} ${score}`;
  },

  "csv-scan": async (time) => {
    const orders = await time("load", async () => {
      const [first, second] = await runAll("parseOrders", await halvesOfFile());
      return first.concat(second);
    });
    const total = await time("scan", () => {
      let sum = 0;
      for (const order of orders) {
        if (order.country === "CH") sum += order.quantity * order.price;
      }
      return sum;
    });
    return `${orders.length} ${rounded(total)}`;
  },

  "sort-by": async () => {
    const sorted = merge(await runAll("sortNumbers", halvesOf(sized(2_000_000))));
    return `${sorted.length} 0 ${rounded(sorted[0])} ${rounded(sorted.at(-1))}`;
  },

  distinct: async () => {
    const keyCount = sized(1_000_000);
    const [found, others] = await runAll("distinctUsers", halvesOf(keyCount * 2, { keyCount }));
    for (const user of others) found.add(user);
    return String(found.size);
  },

  "page-rank": async () => {
    const pages = sized(50_000);
    const links = new Map();
    for (let edge = 0; edge < sized(300_000); edge++) {
      const page = (edge * 7919) % pages;
      if (!links.has(page)) links.set(page, []);
      links.get(page).push(((edge * 104729) % 1000003) % pages);
    }
    let ranks = new Map([...links.keys()].map((page) => [page, 1]));
    for (let round = 0; round < 10; round++) {
      const ranked = [...links].flatMap(([page, targets]) => (ranks.has(page) ? [[ranks.get(page), targets]] : []));
      const middle = ranked.length >> 1;
      const sums = addUp(await runAll("spreadRanks", [ranked.slice(0, middle), ranked.slice(middle)]));
      ranks = new Map([...sums].map(([page, sum]) => [page, 0.15 + 0.85 * sum]));
    }
    let total = 0;
    for (const [page, rank] of ranks) total += (page % 7) * rank;
    return rounded(total);
  },
};

await printTimedRuns(WORKLOADS[name], Number(runs));
await pool.destroy();
