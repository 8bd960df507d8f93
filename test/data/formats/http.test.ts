/** Real data sets, read from an HTTP server with and without range requests. */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { DuckDBInstance } from "@duckdb/node-api";
import { afterAll, expect, it } from "vitest";
import { z } from "zod";
import { datasetFile } from "../../../examples/data/vega.ts";
import { startFixture } from "./kit.ts";

const { vc, newPath } = await startFixture();

const groupsFile = newPath(".parquet");
let sentBytes = 0;
let requests = 0;
const server = createServer((request, response) => {
  const [, mode, name] = request.url!.split("/");
  const bytes = readFileSync(name === "groups.parquet" ? groupsFile : datasetFile(name!));
  const range = mode === "ranges" ? /bytes=(\d+)-(\d+)/.exec(request.headers.range ?? "") : null;
  if (range === null) return void response.end(bytes);
  const [start, last] = [Number(range[1]), Math.min(Number(range[2]), bytes.length - 1)];
  requests++;
  sentBytes += last + 1 - start;
  response.writeHead(206, { "content-range": `bytes ${start}-${last}/${bytes.length}` });
  response.end(bytes.subarray(start, last + 1));
});
await once(server.listen(0, "127.0.0.1"), "listening");
const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

it.each(["ranges", "whole"])("reads CSV and Arrow files (%s)", async (mode) => {
  const airports = (path: string) => vc.csvFile(path, { minPartitions: 3 }).collect();
  expect(JSON.stringify(await airports(`${origin}/${mode}/airports.csv`))).toBe(
    JSON.stringify(await airports(datasetFile("airports.csv"))),
  );
  const flights: { delay: number }[] = JSON.parse(readFileSync(datasetFile("flights-200k.json"), "utf8"));
  const delays = vc.arrowFile(`${origin}/${mode}/flights-200k.arrow`, { schema: z.object({ delay: z.number() }) });
  expect(await delays.map(({ delay }) => delay).sum()).toBe(flights.reduce((sum, { delay }) => sum + delay, 0));
});

it("fetches only the requested column of a Parquet file", async () => {
  sentBytes = 0;
  const origins = vc.parquetFile(`${origin}/ranges/flights-3m.parquet`, { columns: ["origin"] });
  expect(await origins.count()).toBe(3_000_000);
  expect(sentBytes).toBeLessThan(readFileSync(datasetFile("flights-3m.parquet")).length / 3);
});

it("fetches adjacent column chunks together, also across row groups", async () => {
  const duckdb = await DuckDBInstance.create(":memory:", { threads: "1" });
  const columns = Array.from({ length: 8 }, (_, at) => `hash(i + ${at}) c${at}`);
  const select = `select i::int i, ${columns} from range(50000) t(i)`;
  await (await duckdb.connect()).run(`copy (${select}) to '${groupsFile}' (row_group_size 2048)`);
  duckdb.closeSync();
  requests = 0;
  const rows = vc.parquetFile(`${origin}/ranges/groups.parquet`, { minPartitions: 1 });
  expect(await rows.map((row) => Object.values(row)[0] as number).sum()).toBe(1_249_975_000);
  // There are 225 column chunks.
  expect(requests).toBeLessThan(10);
});
