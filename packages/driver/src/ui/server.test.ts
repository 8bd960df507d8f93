import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createSecrets } from "../net/secrets.js";
import { EventLog } from "../observe/event-log.js";
import { startUi, type UiServer } from "./server.js";

const secrets = createSecrets();
const events = new EventLog(Date.now, (error) => expect.unreachable(String(error)));
const cancelled: number[] = [];
const options = {
  ...{ host: "127.0.0.1", port: 0, secrets, insecure: false, applicationId: "app", events },
  cancelJob: (jobId: number) => cancelled.push(jobId),
  describeTask: async (taskId: number) => `the stack of ${taskId}`,
};
let ui: UiServer;
let origin: string;
beforeAll(async () => {
  events.append({ kind: "jobStart", jobId: 5, description: "a job", stageIds: [], tags: [] });
  ui = await startUi(options);
  origin = `http://127.0.0.1:${ui.port}`;
});
afterAll(() => ui.close());

type Headers = Record<string, string>;
const fetchPath = (method: string, path: string, headers: Headers = {}) =>
  fetch(origin + path, { method, headers, redirect: "manual", ...(method === "POST" ? { body: "{}" } : {}) });
const bearer = (secret: string): Headers => ({ authorization: `Bearer ${secret}`, "content-type": "application/json" });

async function cookieOf(link: string): Promise<string> {
  const entered = await fetch(link);
  expect(entered.status).toBe(200);
  return entered.headers.get("set-cookie") as string;
}

/** Returns the registered routes, with a number for each id parameter. */
const routes = () => ui.routes.map(({ method, url }) => [method, url.replace(":id", "5")] as const);

describe("the web UI", () => {
  it("logs a browser in with a one-time link and an HttpOnly cookie", async () => {
    const link = ui.link();
    const cookie = await cookieOf(link);
    expect(cookie).toMatch(/^volley-app=[\w-]{43}; Path=\/; HttpOnly; SameSite=Strict$/);
    const page = await fetchPath("GET", "/overview", { cookie: `other=1; ${cookie.split(";")[0]}` });
    expect([page.status, await page.text()]).toEqual([200, expect.stringContaining("a job")]);
    expect((await fetch(link)).status).toBe(401);
    expect((await fetch(link, { headers: { cookie: cookie.split(";")[0]! } })).status).toBe(200);
  });

  it("serves the icon that browsers request by default", async () => {
    const icon = await fetchPath("GET", "/favicon.ico", bearer(secrets.view));
    expect([icon.status, icon.headers.get("content-type")]).toEqual([200, "image/svg+xml"]);
  });

  it("rejects every route when credentials are missing or wrong", async () => {
    const invalidCredentials: Headers[] = [
      {},
      { cookie: `volley-app=${"a".repeat(43)}` },
      { cookie: `volley-app=${secrets.view}` },
      bearer(createSecrets().view),
      { authorization: `Basic ${secrets.view}` },
    ];
    for (const [method, path] of routes()) {
      for (const headers of invalidCredentials)
        expect([path, (await fetchPath(method, path, headers)).status]).toEqual([path, 401]);
      const expected = path === "/enter" ? 401 : 403;
      expect([path, (await fetchPath(method, path, bearer(secrets.executor))).status]).toEqual([path, expected]);
    }
    expect((await fetchPath("GET", `/?code=${secrets.view}`)).status).toBe(401);
    expect((await fetchPath("GET", "/no/such/page")).status).toBe(401);
    expect(cancelled).toEqual([]);
  });

  it("accepts only its own host and origin, and forbids framing", async () => {
    const own = bearer(secrets.submit);
    for (const [method, path] of routes()) {
      const foreign = await fetchPath(method, path, { ...own, origin: "https://evil.example" });
      expect([path, foreign.status]).toEqual([path, 403]);
      expect(foreign.headers.get("content-security-policy")).toMatch(/default-src 'self'.*frame-ancestors 'none'/);
      expect(foreign.headers.get("x-frame-options")).toBe("DENY");
      expect([...foreign.headers.keys()].filter((name) => name.startsWith("access-control"))).toEqual([]);
    }
    for (const host of ["evil.example", `127.0.0.1.evil.example:${ui.port}`, "127.0.0.1"]) {
      const sent = request(`${origin}/`, { headers: { ...own, host } }).end();
      const [answer] = (await once(sent, "response")) as [IncomingMessage];
      answer.resume();
      expect([host, answer.statusCode]).toEqual([host, 421]);
    }
    expect((await fetchPath("OPTIONS", "/jobs/5/cancel", { origin: "https://evil.example" })).status).toBe(403);
    expect(cancelled).toEqual([]);
  });

  it("cancels a job from the page's script or with the submit secret", async () => {
    const cookie = (await cookieOf(ui.link())).split(";")[0]!;
    const json = { "content-type": "application/json" };
    const cancel = async (headers: Headers) => (await fetchPath("POST", "/jobs/5/cancel", headers)).status;
    expect(await cancel(bearer(secrets.view))).toBe(403);
    expect(await cancel({ ...json, cookie })).toBe(403);
    expect(await cancel({ cookie, origin, "content-type": "text/plain" })).toBe(415);
    expect((await fetchPath("GET", "/jobs/5/cancel", { cookie })).status).toBe(405);
    expect(cancelled).toEqual([]);
    expect(await cancel({ ...json, cookie, origin })).toBe(204);
    expect(await cancel(bearer(secrets.submit))).toBe(204);
    expect(cancelled).toEqual([5, 5]);
  });

  it("shows a task's stack only to those who may cancel it", async () => {
    const ask = (id: string, secret: string) => fetchPath("POST", `/tasks/${id}/stack`, bearer(secret));
    expect((await ask("5", secrets.view)).status).toBe(403);
    expect((await ask("1e3", secrets.submit)).status).toBe(400);
    expect(await (await ask("5", secrets.submit)).json()).toEqual({ text: "the stack of 5" });
  });

  it.each(["<script>", "1e309", "-1", "%00", "5.0", "../5"])("rejects the job and stage id %s", async (id) => {
    for (const kind of ["jobs", "stages"]) {
      const { status } = await fetchPath("GET", `/${kind}/${id}`, bearer(secrets.view));
      expect([400, 404]).toContain(status);
    }
  });

  it("notifies open pages of changes", async () => {
    const next = async () => (await fetchPath("GET", "/changes", bearer(secrets.view))).json();
    const { version } = (await next()) as { version: number };
    expect(await next()).toEqual({ version });
    events.append({ kind: "jobEnd", jobId: 5, outcome: "succeeded" });
    expect(await next()).toEqual({ version: version + 1 });
    events.append({
      kind: "taskProgress",
      taskId: 0,
      stageId: 0,
      rowsDone: 1,
      rowsFailed: 0,
      rowsReused: 0,
      stalledMs: 0,
    });
    expect(await next()).toEqual({ version: version + 2 });
  });

  it("uses the next port if the requested one is in use", async () => {
    const other = await startUi({ ...options, port: ui.port });
    expect(other.port).toBeGreaterThan(ui.port);
    await other.close();
  });

  it("does not listen on a public address without TLS", async () => {
    await expect(startUi({ ...options, host: "0.0.0.0" })).rejects.toMatchObject({ code: "INVALID_OPTION" });
  });
});
