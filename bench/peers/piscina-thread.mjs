/** The work of one thread of piscina.mjs. Each function handles one half of a job. */
import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";

const linesOf = ({ path, start, end }) => createInterface({ input: createReadStream(path, { start, end: end - 1 }) });

export async function countWords(range) {
  const counts = new Map();
  for await (const line of linesOf(range)) {
    for (const word of line.split(" ")) counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  return counts;
}

/** A pool does not say which thread gets a later call, so the parsed rows have to return to the main thread. */
export async function parseOrders(range) {
  const orders = [];
  for await (const line of linesOf(range)) {
    const [id, day, customer, country, quantity, price, note] = line.split(",");
    orders.push({ id: Number(id), day, customer, country, quantity: Number(quantity), price: Number(price), note });
  }
  return orders;
}

export function sortNumbers({ start, end }) {
  return Array.from({ length: end - start }, (_, i) => (((start + i) * 7919) % 2_000_003) / 7).sort((a, b) => a - b);
}

export function distinctUsers({ start, end, keyCount }) {
  const found = new Set();
  for (let i = start; i < end; i++) found.add(`user-${(i * 7919) % keyCount}`);
  return found;
}

/** `pages` has the rank and the targets of each page. */
export function spreadRanks(pages) {
  const sums = new Map();
  for (const [rank, targets] of pages) {
    for (const target of targets) sums.set(target, (sums.get(target) ?? 0) + rank / targets.length);
  }
  return sums;
}
