/**
 * Sends every airport through an HTTP API that fails and limits its rate, and then runs the same job again for free.
 *
 * The API is a local server that estimates the UTC offset of a longitude. It fails one call in fifty, and responds
 * with 429 to more than 1,000 calls per second.
 */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VolleyContext } from "volley";
import { z } from "zod";
import { datasetFile } from "./data/vega.ts";

let calls = 0;
let recentCalls = 0;
setInterval(() => (recentCalls = 0), 1_000).unref();
const server = createServer((request, response) => {
  if (++calls % 50 === 0) response.writeHead(503).end();
  else if (++recentCalls > 1_000) response.writeHead(429, { "retry-after": "1" }).end();
  else response.end(String(Math.round(Number(request.url?.slice(1)) / 15)));
});
await once(server.listen(0, "127.0.0.1"), "listening");
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

const Airport = z.object({ iata: z.string(), longitude: z.number() });

async function utcOffset({ longitude }: z.infer<typeof Airport>): Promise<number> {
  const response = await fetch(`${url}/${longitude}`);
  const text = await response.text();
  if (response.ok) return Number(text);
  const retryAfterMs = 1_000 * Number(response.headers.get("retry-after"));
  throw Object.assign(new Error(`status ${response.status}`), { status: response.status, retryAfterMs });
}

const vc = await VolleyContext.create({ appName: "HTTP API" });
const path = mkdtempSync(join(tmpdir(), "utc-offsets-"));
for (const run of ["first", "second"]) {
  const callsBefore = calls;
  const offsets = vc.csvFile(datasetFile("airports.csv"), { schema: Airport }).mapAsync(utcOffset, {
    concurrency: 16,
    retry: { when: (error) => error.status === undefined || error.status === 429 || error.status >= 500 },
    timeoutMs: 10_000,
    rateLimit: { calls: 900, perMs: 1_000 },
    onError: () => null,
    memoize: { path, key: (airport) => airport.iata },
  });
  const count = await offsets.filter((offset) => offset === -6).count();
  console.log(`${run} run: ${count} airports near UTC-6, ${calls - callsBefore} calls`);
}
await vc.stop();
server.close();
rmSync(path, { recursive: true });
