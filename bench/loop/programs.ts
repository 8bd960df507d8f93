/** Untuned programs, each beside the plain loop that it replaces. Both must return the same answer. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parquetReadObjects } from "hyparquet";
import type { RDD, VolleyContext } from "volley";
import { checkFile } from "../../examples/format-check.ts";
import { type Click, clickOf, type Order, orderOf, vectorOf } from "./rows.ts";

type Run = () => unknown;

/** Each function prepares its input, which is not timed, and returns the part that is. */
export interface Program {
  readonly name: string;
  volley(vc: VolleyContext, directory: string): Promise<Run> | Run;
  loop(directory: string): Run;
  /** For programs over an array: the rows, and the work that a pool of threads does on a chunk of them. */
  readonly pool?: { rows(): unknown[]; chunk(rows: never[]): unknown[] | Promise<unknown[]>; chunkRows: number };
}

export const [ORDERS, CLICKS] = [200_000, 500_000];
const VECTORS = 50_000;
const SOURCES = join(import.meta.dirname, "../../packages/engine/src");
const SOURCE_FILES = 200;

const generate = <T>(length: number, rowOf: (index: number) => T) => Array.from({ length }, (_, at) => rowOf(at));
const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0);
const totalOf = (order: Order) => order.items.reduce((total, item) => total + item.quantity * item.price, 0);

function overArray<T>(name: string, rows: () => T[], keep: (row: T) => boolean, map: (row: T) => unknown): Program {
  const chunk = (part: T[]) => part.filter(keep).map(map);
  return {
    name,
    volley(vc) {
      const all = rows();
      return () => vc.parallelize(all).filter(keep).map(map).collect();
    },
    loop: () => chunk.bind(undefined, rows()),
    pool: { rows, chunk, chunkRows: 5_000 },
  };
}

function overCache<T>(
  name: string,
  [count, rowOf]: [number, (index: number) => T],
  volley: (rows: RDD<T>) => Promise<unknown>,
  loop: (rows: T[]) => unknown,
): Program {
  return {
    name,
    async volley(vc) {
      const rows = vc.range(0, count, 1, 2).map(rowOf).cache();
      await rows.count();
      return () => volley(rows);
    },
    loop: () => loop.bind(undefined, generate(count, rowOf)),
  };
}

function sumsByKey(pairs: Iterable<readonly [string, number]>): [string, number][] {
  const sums = new Map<string, number>();
  for (const [key, value] of pairs) sums.set(key, (sums.get(key) ?? 0) + value);
  return [...sums].sort();
}

const sumByKey = async (pairs: RDD<[string, number]>) => (await pairs.reduceByKey((a, b) => a + b).collect()).sort();
const revenueOf = (order: Order): [string, number] => [order.customer.address.country, totalOf(order)];
const isLarge = (order: Order) => order.items.some((item) => item.quantity * item.price > 300);

function readClicks(directory: string): Click[] {
  const lines = readFileSync(join(directory, "clicks/part-00000.json"), "utf8").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line) as Click);
}

const scaled = (vector: number[]) => vector.map((value) => value / 4);
const added = (a: number[], b: number[]) => a.map((value, at) => value + b[at]!);

function sourceFiles(): string[] {
  const names = readdirSync(SOURCES, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".ts"));
  return names
    .sort()
    .slice(0, SOURCE_FILES)
    .map((name) => join(SOURCES, name));
}

async function checkEach(paths: string[]): Promise<unknown[]> {
  const results: unknown[] = [];
  for (const path of paths) results.push(await checkFile(path));
  return results;
}

export const PROGRAMS: readonly Program[] = [
  {
    name: "slow rows: Prettier over source files",
    volley(vc) {
      const paths = sourceFiles();
      return () => vc.parallelize(paths).mapAsync(checkFile).collect();
    },
    loop: () => checkEach.bind(undefined, sourceFiles()),
    pool: { rows: sourceFiles, chunk: checkEach, chunkRows: 1 },
  },
  overArray(
    "array: filter flat rows",
    () => generate(CLICKS, clickOf),
    (click) => click.kind === "purchase",
    (click) => ({ user: click.user, hour: Math.floor(click.at / 3600) }),
  ),
  overArray(
    "array: totals of orders",
    () => generate(ORDERS, orderOf),
    (order) => order.coupon === null,
    (order) => ({ id: order.id, day: order.placedAt.getUTCDay(), total: totalOf(order) }),
  ),
  overArray(
    "array: norms of vectors",
    () => generate(VECTORS, vectorOf),
    (vector) => vector.length > 0,
    (vector) => Math.sqrt(vector.reduce((total, value) => total + value * value, 0)),
  ),
  overCache(
    "cache: revenue by country",
    [ORDERS, orderOf],
    (orders) => sumByKey(orders.map(revenueOf)),
    (orders) => sumsByKey(orders.map(revenueOf)),
  ),
  overCache(
    "cache: find orders by their items",
    [ORDERS, orderOf],
    (orders) => orders.filter(isLarge).collect(),
    (orders) => orders.filter(isLarge),
  ),
  overCache(
    "cache: units by city",
    [ORDERS, orderOf],
    (orders) => sumByKey(orders.map((order) => [order.customer.address.city, order.items.length])),
    (orders) => sumsByKey(orders.map((order) => [order.customer.address.city, order.items.length])),
  ),
  overCache(
    "cache: mean of vectors",
    [VECTORS, vectorOf],
    (vectors) => vectors.map(scaled).reduce(added),
    (vectors) => vectors.map(scaled).reduce(added),
  ),
  {
    name: "Parquet: revenue by country",
    volley: (vc, directory) => () => sumByKey(vc.parquetFile<Order>(join(directory, "orders")).map(revenueOf)),
    loop: (directory) => async () => {
      const pairs: [string, number][] = [];
      for (const part of ["part-00000.parquet", "part-00001.parquet"]) {
        const { buffer: file } = new Uint8Array(readFileSync(join(directory, "orders", part)));
        for (const order of await parquetReadObjects({ file })) pairs.push(revenueOf(order as Order));
      }
      return sumsByKey(pairs);
    },
  },
  {
    name: "JSON: seconds by page",
    volley: (vc, directory) => () =>
      sumByKey(vc.jsonFile<Click>(join(directory, "clicks"), { minPartitions: 2 }).map(({ page, at }) => [page, at])),
    loop: (directory) => () => sumsByKey(readClicks(directory).map(({ page, at }) => [page, at])),
  },
  {
    name: "JSON: first click of each user",
    volley: (vc, directory) => () =>
      vc
        .jsonFile<Click>(join(directory, "clicks"), { minPartitions: 2 })
        .keyBy((click) => click.user)
        .reduceByKey((a, b) => (b.at < a.at ? b : a))
        .map(([, click]) => click.at)
        .sum(),
    loop: (directory) => () => {
      const first = new Map<string, Click>();
      for (const click of readClicks(directory))
        if (click.at < (first.get(click.user)?.at ?? Infinity)) first.set(click.user, click);
      return sum(Array.from(first.values(), (click) => click.at));
    },
  },
];

/** @public The threads of the pool load it by its name. */
export function runChunk({ name, rows }: { name: string; rows: never[] }): unknown {
  return PROGRAMS.find((program) => program.name === name)?.pool?.chunk(rows);
}
