/** The web UI and the history server behind a forwarded port or a reverse proxy. */

import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { startHistory } from "../../kit/history-server.ts";
import { runVolley } from "../../kit/volley-command.ts";

async function send(url: URL | string, headers: Record<string, string>, method = "GET"): Promise<IncomingMessage> {
  const sent = request(url, { method, headers }).end(method === "POST" ? "{}" : undefined);
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  return response.resume();
}

it("the web UI accepts a forwarded port and the listed proxy, and no other name or origin", async () => {
  const allowedHosts = ["jobs.example.com"];
  await using vc = await VolleyContext.create({ master: "local", uiPort: 0, allowedHosts, logLevel: "silent" });
  const link = vc.uiWebUrl!;
  const entered = await send(link, { host: "jobs.example.com", "x-forwarded-proto": "https" });
  expect(entered.headers["set-cookie"]![0]).toMatch(/; Secure$/);
  const cookie = entered.headers["set-cookie"]![0]!.split(";")[0]!;
  const cancel = async (host: string, origin: string) => {
    const headers = { host, origin, cookie, "content-type": "application/json" };
    return (await send(new URL("jobs/0/cancel", link), headers, "POST")).statusCode;
  };

  expect(await cancel("localhost:8080", "http://localhost:8080")).toBe(204);
  expect(await cancel("jobs.example.com", "https://jobs.example.com")).toBe(204);
  expect(await cancel("10.1.2.3:4040", "https://jobs.example.com")).toBe(204);
  expect(await cancel("localhost:8080", "http://localhost:8081")).toBe(403);
  expect(await cancel("jobs.example.com", "https://jobs.example.com.evil.example")).toBe(403);
  expect(await cancel("evil.example:8080", "http://evil.example:8080")).toBe(421);
  // A proxy may serve the pages under a path.
  const page = await (await fetch(new URL("/", link), { headers: { cookie } })).text();
  expect(page).toContain('src="ui.js"');
  expect(page).not.toMatch(/(href|src)="\//);
});

it("the history server takes the names of a proxy", async () => {
  const link = await startHistory([tmpdir(), "--allowed-hosts", "a.example.com,b.example.com"]);
  expect((await send(link, { host: "c.example.com" })).statusCode).toBe(421);
  expect((await send(link, { host: "b.example.com" })).statusCode).toBe(200);
});

it("neither server listens on a public address without a list of hosts", async () => {
  const starting = VolleyContext.create({ master: "local", uiPort: 0, uiHost: "0.0.0.0" });
  await expect(starting).rejects.toMatchObject({
    code: "INVALID_OPTION",
    message: expect.stringContaining("allowedHosts"),
  });
  const result = await runVolley(["history", tmpdir(), "--host", "0.0.0.0"]);
  expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining("--allowed-hosts") });
});
