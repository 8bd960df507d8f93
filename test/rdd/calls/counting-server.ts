/** An HTTP server that records every call, and a client for it. */
import { EventEmitter, once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";

/** Returns the status of the response to the `attempt`-th call for `id`, or undefined to never respond. */
type Respond = (id: number, attempt: number) => number | undefined;

/** The server responds with twice the number in the path, and is closed after the test. */
export async function countingServer(respond: Respond = () => 200, delayMs = 0) {
  const calls: { id: number; atMs: number }[] = [];
  const timesOf = (id: number) => calls.filter((call) => call.id === id).map(({ atMs }) => atMs);
  const events = new EventEmitter();
  const server = createServer((request, response) => {
    const id = Number(request.url!.slice(1));
    calls.push({ id, atMs: performance.now() });
    const status = respond(id, timesOf(id).length);
    if (status !== undefined) setTimeout(() => response.writeHead(status).end(String(2 * id)), delayMs);
    events.emit("call");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  async function call(id: number): Promise<number> {
    const response = await fetch(`${url}/${id}`);
    const text = await response.text();
    if (response.ok) return Number(text);
    const { status } = response;
    throw Object.assign(new Error(`status ${status}`), { status, retryAfterMs: status === 429 ? 300 : undefined });
  }
  async function received(count: number): Promise<void> {
    while (calls.length < count) await once(events, "call");
  }
  return { url, calls, timesOf, call, received };
}

export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "volley-calls-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  return directory;
}

export function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index);
}
