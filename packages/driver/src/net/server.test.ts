import { request as httpRequest } from "node:http";
import { connect } from "node:net";
import { encodeFrames, FRAMES_TYPE } from "@volley/engine/wire/frames.js";
import { WIRE_VERSION } from "@volley/engine/wire/messages.js";
import { requestHeaders } from "@volley/engine/wire/request-headers.js";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { HttpError } from "./http-error.js";
import { createSecrets } from "./secrets.js";
import { type DriverServer, startServer } from "./server.js";

const secrets = createSecrets();
const bearer = `Bearer ${secrets.executor}`;
const identity = requestHeaders({ applicationId: "app", secret: secrets.executor }, "i");
const calls: string[] = [];
const defects: unknown[] = [];
let server: DriverServer;

beforeAll(async () => {
  server = await startServer(
    {
      register: (request) => {
        calls.push(`register ${request.executorId}`);
        if (request.executorId === "taken") throw new HttpError(409, "PROTOCOL", "in use");
        if (request.executorId === "defect") throw new Error("a secret path /home/someone");
        return { epoch: 1, heartbeatIntervalMs: 1000, applicationId: "app" };
      },
      report: () => {
        calls.push("report");
        return { epoch: 1, applicationId: "app" };
      },
      locations: () => {
        calls.push("locations");
        return { executors: [], shuffles: [], blocks: [] };
      },
      block: (id) => (id.kind === "broadcast" && [1, 3].includes(id.broadcastId) ? Uint8Array.of(1, 2) : undefined),
      usesTorrent: (id) => id.kind === "broadcast" && id.broadcastId === 3,
      lock: () => ({ isGranted: true, mustCommit: false, holders: [] }),
      calls: async () => ({}),
      pieces: () => ({ bytes: 2, pieceBytes: 1, assignment: { kind: "wait" } }),
    },
    {
      host: "127.0.0.1",
      port: 0,
      secrets,
      applicationId: "app",
      isRegistered: (incarnation) => incarnation === "i",
      onDefect: (error) => defects.push(error),
    },
  );
});
afterAll(() => server.close());

interface HttpResponse {
  readonly status: number;
  readonly body: string;
  readonly headers: Record<string, unknown>;
}

function send(
  method: string,
  path: string,
  headers: Record<string, string | string[]>,
  body?: string | Uint8Array,
): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const request = httpRequest(
      { host: "127.0.0.1", port: server.port, method, path, headers, agent: false },
      (response) => {
        const chunks: Buffer[] = [];
        response.on("data", (chunk: Buffer) => chunks.push(chunk));
        response.on("end", () =>
          resolve({
            status: response.statusCode ?? 0,
            body: Buffer.concat(chunks).toString(),
            headers: response.headers,
          }),
        );
      },
    );
    request.on("error", reject);
    request.end(body);
  });
}

/** Sends raw bytes, for requests that an HTTP client would not send. */
function sendRaw(text: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect(server.port, "127.0.0.1", () => socket.write(text));
    let answer = "";
    socket.on("data", (chunk) => {
      answer += chunk.toString();
      socket.end();
    });
    socket.on("close", () => resolve(answer));
    socket.on("error", reject);
  });
}

const json = { ...identity, "content-type": "application/json" };
const registration = (executorId: string) =>
  JSON.stringify({
    wireVersion: WIRE_VERSION,
    executorId,
    incarnation: "i",
    host: "127.0.0.1",
    port: 5000,
    slots: 1,
    memoryBytes: 1,
    pid: 1,
  });

const ROUTES: readonly (readonly [string, string])[] = [
  ["POST", "/v1/register"],
  ["POST", "/v1/report"],
  ["POST", "/v1/locations"],
  ["POST", "/v1/pieces"],
  ["POST", "/v1/locks"],
  ["POST", "/v1/calls"],
  ["GET", "/v1/blocks/broadcast_1"],
  ["GET", "/v1/unknown"],
  ["GET", "/"],
];

describe("access control", () => {
  it.each(ROUTES)("%s %s needs the secret", async (method, path) => {
    const before = calls.length;
    for (const authorization of [
      undefined,
      "Bearer ",
      `Bearer ${secrets.executor.slice(0, -1)}`,
      `Bearer ${secrets.executor}x`,
      `Basic ${secrets.executor}`,
      secrets.executor,
      `bearer ${secrets.executor}`,
    ]) {
      const { status, body } = await send(method, path, {
        "content-type": "application/json",
        ...(authorization === undefined ? {} : { authorization }),
      });
      expect([authorization, status, body]).toEqual([authorization, 401, ""]);
    }
    expect(calls.length).toBe(before);
  });

  it("ignores a secret in the query or a cookie", async () => {
    expect(
      (await send("GET", `/v1/blocks/broadcast_1?token=${secrets.executor}`, { cookie: `token=${secrets.executor}` }))
        .status,
    ).toBe(401);
  });

  it("rejects two Authorization headers", async () => {
    const answer = await sendRaw(
      `GET /v1/blocks/broadcast_1 HTTP/1.1\r\nHost: 127.0.0.1:${server.port}\r\nAuthorization: ${bearer}\r\nAuthorization: ${bearer}\r\n\r\n`,
    );
    expect(answer).toMatch(/^HTTP\/1.1 401 /);
  });

  it.each(["view", "submit"] as const)("the %s secret cannot register an executor", async (scope) => {
    expect(
      (await send("POST", "/v1/register", { ...json, authorization: `Bearer ${secrets[scope]}` }, registration("0")))
        .status,
    ).toBe(403);
  });

  it.each(["evil.example", "127.0.0.1.evil.example", "[::ffff:127.0.0.1]:1", "127.0.0.1"])(
    "rejects the Host %s",
    async (host) => {
      expect((await send("GET", "/v1/blocks/broadcast_1", { ...identity, host })).status).toBe(421);
    },
  );

  it("rejects requests from web pages", async () => {
    expect(
      (await send("POST", "/v1/register", { ...json, origin: "https://evil.example" }, registration("0"))).status,
    ).toBe(403);
    const preflight = await send("OPTIONS", "/v1/register", {
      origin: "https://evil.example",
      "access-control-request-method": "POST",
    });
    expect(preflight.status).toBe(403);
    expect(Object.keys(preflight.headers).filter((name) => name.startsWith("access-control"))).toEqual([]);
  });

  it.each([
    "text/plain",
    "application/x-www-form-urlencoded",
    "application/json\ta",
    "application/json garbage",
    "application/json; charset=utf-8",
    "",
  ])("rejects the content type %j", async (type) => {
    expect((await send("POST", "/v1/register", { ...json, "content-type": type }, registration("0"))).status).toBe(415);
  });

  it("rejects a compressed body", async () => {
    expect(
      (await send("POST", "/v1/register", { ...json, "content-encoding": "gzip" }, registration("0"))).status,
    ).toBe(415);
  });

  it("returns 405 for the wrong method", async () => {
    expect((await send("GET", "/v1/register", identity)).status).toBe(405);
    expect((await send("POST", "/v1/blocks/broadcast_1", json, "{}")).status).toBe(405);
    expect((await send("GET", "/v1/unknown", identity)).status).toBe(404);
  });
});

describe("bodies", () => {
  it("accepts a valid body", async () => {
    const { status, body, headers } = await send("POST", "/v1/register", json, registration("right"));
    expect([status, JSON.parse(body)]).toEqual([200, { epoch: 1, heartbeatIntervalMs: 1000, applicationId: "app" }]);
    expect(headers["x-volley-application"]).toBe("app");
  });

  const bodies: readonly (readonly [string, string])[] = [
    ["invalid JSON", "{"],
    ["an array", "[]"],
    ["an unknown key", registration("x").replace("}", ',"more":1}')],
    ["__proto__", registration("x").replace("}", ',"__proto__":{"a":1}}')],
    ["constructor", registration("x").replace("}", ',"constructor":{"prototype":{"a":1}}}')],
    ["infinity", registration("x").replace('"pid":1', '"pid":1e309')],
    ["a negative port", registration("x").replace("5000", "-1")],
    ["deep nesting", "[".repeat(100_000) + "]".repeat(100_000)],
    ["deep objects", '{"a":'.repeat(100_000) + "1" + "}".repeat(100_000)],
  ];
  it.each(bodies)("returns 400 for %s", async (_what, body) => {
    const before = calls.length;
    expect((await send("POST", "/v1/register", json, body)).status).toBe(400);
    expect(calls.length).toBe(before);
  });

  it("rejects an oversized body before reading it", async () => {
    const answer = await sendRaw(
      `POST /v1/register HTTP/1.1\r\nHost: 127.0.0.1:${server.port}\r\nAuthorization: ${bearer}\r\nX-Volley-Application: app\r\nContent-Type: application/json\r\nContent-Length: 10000000000000\r\n\r\n`,
    );
    expect(answer).toMatch(/^HTTP\/1.1 413 /);
    expect((await send("POST", "/v1/register", json, JSON.stringify({ pad: "x".repeat(2 << 20) }))).status).toBe(413);
  });

  it("rejects frames with inconsistent lengths", async () => {
    const headers = { ...identity, "content-type": FRAMES_TYPE };
    const good = Buffer.concat(encodeFrames("{}", [Uint8Array.of(1)]));
    for (const body of [
      good.subarray(0, 6),
      good.subarray(0, good.length - 1),
      Buffer.concat([good, Buffer.from("x")]),
      Buffer.alloc(64, 0xff),
    ]) {
      expect((await send("POST", "/v1/report", headers, body)).status).toBe(400);
    }
  });

  it("rejects Content-Length combined with Transfer-Encoding, and folded headers", async () => {
    const head = `POST /v1/register HTTP/1.1\r\nHost: 127.0.0.1:${server.port}\r\nAuthorization: ${bearer}\r\nX-Volley-Application: app\r\n`;
    expect(await sendRaw(`${head}Content-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n{}`)).toMatch(
      /^HTTP\/1.1 400 /,
    );
    expect(await sendRaw(`${head}X-A: b\r\n c\r\n\r\n`)).toMatch(/^HTTP\/1.1 400 /);
  });
});

describe("block names", () => {
  it("supports range requests and requires them for a large broadcast", async () => {
    const get = (query: string) => send("GET", `/v1/blocks/broadcast_3${query}`, identity);
    expect((await get("")).status).toBe(300);
    const part = await get("?range=1-2");
    expect([part.status, part.body, part.headers["x-volley-crc32"]]).toEqual([200, "\u0002", "1007455905"]);
    for (const range of ["", "1-3", "2-1", "-1-1", "a", "0-1,1-2"])
      expect([range, (await get(`?range=${range}`)).status]).toEqual([range, 416]);
  });

  it("serves a block", async () => {
    const { status, headers } = await send("GET", "/v1/blocks/broadcast_1", identity);
    expect([status, headers["content-type"], headers["content-length"]]).toEqual([
      200,
      "application/octet-stream",
      "2",
    ]);
    expect((await send("GET", "/v1/blocks/broadcast_2", identity)).status).toBe(404);
  });

  it.each([
    "..%2f..%2fetc%2fpasswd",
    "%252e%252e",
    "..%5c",
    "%2fetc%2fpasswd",
    "broadcast_1%00",
    "broadcast_-1",
    "broadcast_1e3",
    "broadcast_01",
    "constructor_1",
    "__proto___1",
    "a".repeat(100),
  ])("returns 400 for %s", async (name) => {
    expect((await send("GET", `/v1/blocks/${name}`, identity)).status).toBe(400);
  });

  it("rejects a 4 KiB name", async () => {
    const { status } = await send("GET", `/v1/blocks/${"a".repeat(4096)}`, identity);
    expect([400, 404, 414]).toContain(status);
  });
});

describe("errors", () => {
  it("returns the error code of a rejected request", async () => {
    const { status, body } = await send("POST", "/v1/register", json, registration("taken"));
    expect([status, JSON.parse(body)]).toEqual([409, { code: "PROTOCOL", message: "in use" }]);
  });

  it("hides the details of an internal error", async () => {
    const { status, body } = await send("POST", "/v1/register", json, registration("defect"));
    expect(status).toBe(500);
    expect(Object.keys(JSON.parse(body) as object)).toEqual(["code", "requestId"]);
    expect(defects).toHaveLength(1);
  });
});
