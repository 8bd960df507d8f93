/**
 * Sends the route-independent hostile requests to every route of both servers. The servers list their own routes, so
 * new routes are tested automatically.
 */

import { createSecrets } from "@volley/driver/net/secrets.js";
import { startServer as startDriverServer } from "@volley/driver/net/server.js";
import { encodeFrames, FRAMES_TYPE } from "@volley/engine/wire/frames.js";
import { requestHeaders } from "@volley/engine/wire/request-headers.js";
import { FetchBudget } from "@volley/executor/internal/net/fetch-budget.js";
import { startServer as startExecutorServer } from "@volley/executor/internal/server.js";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type RawResponse, requestText, sendRaw } from "../../kit/raw-http.js";

const secrets = createSecrets();
const SECRET = secrets.executor;
const CREDENTIALS = requestHeaders({ applicationId: "app", secret: SECRET }, "app-0");
/** No service may be reached by any request here. */
const unreachable = () => {
  throw new Error("should not be reached");
};
const services = {
  ...{ register: unreachable, report: unreachable, locations: unreachable },
  ...{
    launch: unreachable,
    kill: unreachable,
    inspect: unreachable,
    remove: unreachable,
    drain: unreachable,
    stop: unreachable,
  },
  ...{ usesTorrent: unreachable, pieces: unreachable, lock: unreachable, calls: unreachable, part: unreachable },
  ...{ block: unreachable, mapOutputs: unreachable },
  incomingBlocks: {
    ...{ takesBlocks: unreachable, cached: unreachable, hasOutput: unreachable, output: unreachable },
    incoming: new FetchBudget(1),
    cachedBytesMax: 1 << 20,
  },
};

interface Server {
  readonly port: number;
  readonly routes: readonly { readonly method: string; readonly url: string }[];
  close(): Promise<void>;
}
const servers = new Map<string, Server>();
const defects: unknown[] = [];
beforeAll(async () => {
  const onDefect = (error: unknown) => defects.push(error);
  const options = {
    host: "127.0.0.1",
    port: 0,
    secrets,
    applicationId: "app",
    isRegistered: (name: string) => name === "app-0",
    onDefect,
  };
  servers.set("driver", await startDriverServer(services, options));
  servers.set(
    "executor",
    await startExecutorServer(
      { ...services, defect: onDefect },
      { host: "127.0.0.1", secret: SECRET, applicationId: "app", incarnation: "app-0" },
    ),
  );
});
afterAll(async () => {
  for (const server of servers.values()) await server.close();
});

type Headers = Readonly<Record<string, string | readonly string[] | undefined>>;

/** Sends a request to each route with each supported content type, unless `headers` overrides it. */
async function sendToEachRoute(
  server: Server,
  headers: Headers,
  check: (answer: RawResponse, route: string) => void,
  method?: (own: string) => string,
): Promise<void> {
  for (const route of server.routes) {
    const path = route.url.replace(":name", "result_1");
    const line = `${method?.(route.method) ?? route.method} ${path}`;
    for (const type of ["application/json", "application/x-volley-frames", "application/octet-stream"]) {
      const text = requestText(server.port, line, CREDENTIALS, { "content-type": type, ...headers }, "{}");
      check(await sendRaw(server.port, text), `${line} ${type}`);
    }
  }
}

describe.each(["driver", "executor"])("every route of the %s's server", (name) => {
  const server = () => servers.get(name) as Server;
  const expectStatus = (status: number) => (answer: RawResponse, route: string) =>
    expect([route, answer.status]).toEqual([route, status]);

  it("is known", () => {
    const routes = server().routes.map(({ method, url }) => `${method} ${url}`);
    expect(routes.sort()).toMatchSnapshot();
  });

  it.each<[string, Headers]>([
    ["no secret", { authorization: undefined }],
    ["an empty secret", { authorization: "Bearer " }],
    ["a wrong secret of the same length", { authorization: `Bearer ${"x".repeat(SECRET.length)}` }],
    ["a secret that is one byte too short", { authorization: `Bearer ${SECRET.slice(1)}` }],
    ["a secret that is one byte too long", { authorization: `Bearer ${SECRET}x` }],
    ["the secret of another application", { authorization: `Bearer ${createSecrets().executor}` }],
    ["another scheme", { authorization: `Basic ${SECRET}` }],
    ["a duplicate authorization header", { authorization: [`Bearer ${SECRET}`, `Bearer ${SECRET}`] }],
    ["the secret as a cookie", { authorization: undefined, cookie: `authorization=Bearer ${SECRET}; token=${SECRET}` }],
  ])("answers 401 and nothing else to %s", async (_, headers) => {
    await sendToEachRoute(server(), headers, ({ status, body }, route) =>
      expect([route, status, body]).toEqual([route, 401, ""]),
    );
  });

  it.each<[string, Headers]>([
    ["no application", { "x-volley-application": undefined }],
    ["another application", { "x-volley-application": "other" }],
    ["no incarnation", { "x-volley-incarnation": undefined }],
    ["another incarnation", { "x-volley-incarnation": "app-1" }],
  ])("answers 410 with an error code to the right secret with %s", async (_, headers) => {
    await sendToEachRoute(server(), headers, ({ status, body }, route) => {
      // Each route is also sent the content types of the others.
      if (status === 415) return;
      // A registration names the new incarnation in its body.
      if (route.includes("/v1/register") && "x-volley-incarnation" in headers) return;
      expect([route, status, JSON.parse(body).code]).toEqual([route, 410, expect.stringMatching(/_LOST|_STOPPED/)]);
    });
  });

  it("does not accept the view or submit secret", async () => {
    for (const other of [secrets.view, secrets.submit]) {
      await sendToEachRoute(server(), { authorization: `Bearer ${other}` }, ({ status }, route) =>
        // An executor knows only one secret.
        expect([route, status]).toEqual([route, name === "driver" ? 403 : 401]),
      );
    }
  });

  it.each(["evil.example", "127.0.0.1.evil.example", "[::ffff:127.0.0.1]:1", "127.0.0.1", ""])(
    "answers 421 to the host %j",
    async (host) => {
      await sendToEachRoute(server(), { host }, expectStatus(421));
    },
  );

  it("answers 400 to no host", async () => {
    await sendToEachRoute(server(), { host: undefined }, expectStatus(400));
  });

  it("answers 403 to a page in a browser, its preflight included, and no Access-Control header", async () => {
    const origin = { origin: "https://evil.example" };
    await sendToEachRoute(server(), origin, expectStatus(403));
    await sendToEachRoute(
      server(),
      { ...origin, "access-control-request-method": "POST" },
      (answer, route) => {
        expect([route, answer.status]).toEqual([route, 403]);
        expect(answer.head.toLowerCase()).not.toContain("access-control");
      },
      () => "OPTIONS",
    );
  });

  it("answers 405 to another method", async () => {
    const other = (own: string) => (own === "POST" ? "GET" : "DELETE");
    await sendToEachRoute(
      server(),
      {},
      ({ status }, route) => expect([route, [404, 405].includes(status)]).toEqual([route, true]),
      other,
    );
  });

  it.each([
    "text/plain",
    "application/x-www-form-urlencoded",
    "application/json\ta",
    "application/json garbage",
    "application/json; charset=utf-8",
  ])("answers 415 to a body of type %j", async (type) => {
    await sendToEachRoute(server(), { "content-type": type }, (answer, route) => {
      // A GET has no body. 400, 404 and 500 come from handlers, which such a body must not reach.
      if (!route.startsWith("GET")) expect([route, answer.status]).toEqual([route, 415]);
    });
  });

  it("answers 415 to a compressed body", async () => {
    await sendToEachRoute(server(), { "content-encoding": "gzip" }, expectStatus(415));
  });

  it("answers 413 to an oversized body before it arrives", async () => {
    await sendToEachRoute(server(), { "content-length": String(10 ** 13) }, (answer, route) => {
      if (!route.startsWith("GET")) expect([route, [413, 415].includes(answer.status)]).toEqual([route, true]);
    });
  });

  it("answers 400 to two lengths", async () => {
    await sendToEachRoute(server(), { "transfer-encoding": "chunked" }, expectStatus(400));
  });

  it("answers 431 to a megabyte of headers", async () => {
    await sendToEachRoute(server(), { authorization: `Bearer ${"x".repeat(1 << 20)}` }, (answer, route) =>
      // The connection may be reset while the rest is still being sent.
      expect([route, [431, 0].includes(answer.status)]).toEqual([route, true]),
    ).catch((error: NodeJS.ErrnoException) => expect(["ECONNRESET", "EPIPE"]).toContain(error.code));
  });

  it("answers 401 to unknown paths without a secret, and to a secret in the URL", async () => {
    const { port } = server();
    for (const line of ["GET /", "POST /v1/nothing", "GET /metrics", "DELETE /v1/blocks/rdd_1_0", "TRACE /v1/kill"]) {
      const { status, body } = await sendRaw(
        port,
        requestText(port, line, CREDENTIALS, { authorization: undefined }, "{}"),
      );
      expect([line, status, body]).toEqual([line, 401, ""]);
    }
    for (const { method, url } of server().routes) {
      const path = `${url.replace(":name", "result_1")}?token=${SECRET}&authorization=Bearer%20${SECRET}`;
      const text = requestText(port, `${method} ${path}`, CREDENTIALS, { authorization: undefined }, "{}");
      expect([path, (await sendRaw(port, text)).status]).toEqual([path, 401]);
    }
  });

  it("does not upgrade to a WebSocket, with or without an origin", async () => {
    const upgrade = { connection: "Upgrade", upgrade: "websocket", "sec-websocket-key": "AAAAAAAAAAAAAAAAAAAAAA==" };
    await sendToEachRoute(server(), { ...upgrade, origin: "https://evil.example" }, expectStatus(403));
    await sendToEachRoute(server(), upgrade, ({ status }, route) => expect([route, status]).not.toEqual([route, 101]));
  });

  it.each<[string, string]>([
    ["a prototype", '{"__proto__":{"a":1}}'],
    ["a constructor's prototype", '{"constructor":{"prototype":{"a":1}}}'],
    ["100,000 levels", `${"[".repeat(100_000)}${"]".repeat(100_000)}`],
    ["100,000 levels of objects", `${'{"a":'.repeat(100_000)}1${"}".repeat(100_000)}`],
    ["a truncated document", '{"epoch":1,'],
    ["zero length", ""],
  ])("answers 400 to JSON of %s", async (_, body) => {
    const { port } = server();
    for (const { method, url } of server().routes) {
      if (method !== "POST") continue;
      const isFramed = url === "/v1/report" || url === "/v1/launch";
      const bytes = isFramed ? Buffer.concat(encodeFrames(body, [])).toString("latin1") : body;
      const type = isFramed ? FRAMES_TYPE : "application/json";
      const length = String(Buffer.byteLength(bytes, "latin1"));
      const text = requestText(port, `POST ${url}`, CREDENTIALS, { "content-type": type, "content-length": length });
      expect([url, (await sendRaw(port, Buffer.from(text + bytes, "latin1"))).status]).toEqual([url, 400]);
    }
    expect(({} as { a?: unknown }).a).toBeUndefined();
  });

  it.each<[string, (head: string) => string]>([
    ["lines that end without a carriage return", (head) => head.replaceAll("\r\n", "\n")],
    ["a header folded onto a second line", (head) => `${head}X-A: b\r\n c\r\n`],
    ["a space before a colon", (head) => `${head}X-A : b\r\n`],
    ["a NUL in a header", (head) => `${head}X-A: b\0c\r\n`],
    ["two lengths that differ", (head) => `${head}Content-Length: 3\r\n`],
    ["a negative length", (head) => head.replace(/Content-Length: \d+/, "Content-Length: -2")],
    ["another protocol", (head) => head.replace("HTTP/1.1", "HTTP/9.9")],
  ])("answers 400 to %s", async (_, change) => {
    const { port } = server();
    for (const { method, url } of server().routes) {
      const path = url.replace(":name", "result_1");
      const head = `${method} ${path} HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\nAuthorization: Bearer ${SECRET}\r\nContent-Length: 2\r\n`;
      const changed = change(head);
      const end = changed.includes("\r\n") ? "\r\n" : "\n";
      const { status } = await sendRaw(port, `${changed}${end}{}`);
      // Node's own parser answers, or closes.
      expect([path, [400, 505].includes(status)]).toEqual([path, true]);
    }
  });

  it("is matched only by its exact path", async () => {
    for (const line of ["GET /", "POST /v1/../v1/kill", "POST //v1/kill", "GET /v1/blocks/", "POST /v1/KILL"]) {
      const { status } = await sendRaw(server().port, requestText(server().port, line, CREDENTIALS, {}, "{}"));
      expect([line, [400, 404, 405].includes(status)]).toEqual([line, true]);
    }
  });

  it.each([
    "../../etc/passwd",
    "..%2f..%2fetc%2fpasswd",
    "%252e%252e",
    "..%5c",
    "%2fetc%2fpasswd",
    "result_1%00",
    "1e309",
    "-1",
    "<script>",
    "a".repeat(4096),
  ])("serves no block for the name %.30s", async (block) => {
    const { status } = await sendRaw(
      server().port,
      requestText(server().port, `GET /v1/blocks/${block}`, CREDENTIALS, {
        "content-length": undefined,
        "content-type": undefined,
      }),
    );
    expect([400, 404, 405, 414]).toContain(status);
  });

  it("reached no service", () => {
    expect(defects.map(String).filter((text) => !text.includes("should not be reached"))).toEqual([]);
  });
});
