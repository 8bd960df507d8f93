import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { SqlSession, sum } from "volley/sql";
import { startMinio } from "../kit/minio.ts";
import { startFixture } from "./fixture.ts";

const minio = await startMinio();
afterAll(() => minio.stop());
const { vc, duckDb, directory } = await startFixture({ master: "local[2]", s3: minio.options });
const session = await SqlSession.create(vc, { distribute: "always", maxPartitionBytes: 500_000 });

it.each(["parquet", "csv", "json"] as const)("writes and reads %s on S3", async (format) => {
  const numbers = session.sql`select range as id, range % 2 as parity, md5(range::varchar) as hash from range(40000)`;
  const path = `s3://test/${format}`;
  await numbers.write[format](path, { partitionBy: "parity" });
  const frame =
    format === "csv"
      ? session.read.csv(path)
      : format === "json"
        ? session.read.json(path)
        : session.read.parquet(path);
  const totals = session.sql`select parity, count(distinct hash) n, sum(id) total from ${frame} group by 1 order by 1`;
  expect(await totals.collect()).toEqual([
    { parity: 0, n: 20_000, total: 399_980_000 },
    { parity: 1, n: 20_000, total: 400_000_000 },
  ]);
});

it("fetches only the column chunks that a query reads over HTTP", async () => {
  const path = join(directory, "wide.parquet");
  await duckDb.run(
    `COPY (SELECT range % 10 AS n, sha256(range::VARCHAR) AS hash FROM range(60000)) TO '${path}' (ROW_GROUP_SIZE 20480)`,
  );
  const bytes = readFileSync(path);
  let sent = 0;
  const server = createServer((request, response) => {
    const range = /bytes=(\d+)-(\d*)/.exec(request.headers.range ?? "");
    const start = Number(range?.[1] ?? 0);
    const body = bytes.subarray(start, range?.[2] ? Number(range[2]) + 1 : undefined);
    const contentRange = range ? { "content-range": `bytes ${start}-${start + body.length - 1}/${bytes.length}` } : {};
    response.writeHead(range ? 206 : 200, {
      "accept-ranges": "bytes",
      etag: '"1"',
      "content-length": body.length,
      ...contentRange,
    });
    if (request.method === "GET") sent += body.length;
    response.end(body);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    server.close();
    server.closeAllConnections();
  });

  const frame = session.read.parquet<{ n: number }>(
    `http://127.0.0.1:${(server.address() as AddressInfo).port}/wide.parquet`,
  );
  expect(await frame.agg((c) => ({ total: sum(c.n) })).first()).toEqual({ total: 270_000 });
  expect(sent).toBeLessThan(bytes.length / 10);
});
