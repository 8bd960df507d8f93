/**
 * Mutual TLS between the driver and executors: which peers are accepted, which errors rejected peers get, and that all
 * data transfers still work.
 */

import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";
import { fileURLToPath } from "node:url";
import { ExecutorClient } from "@volley/driver/net/executor-client.js";
import { createSecrets } from "@volley/driver/net/secrets.js";
import { type DriverServer, startServer } from "@volley/driver/net/server.js";
import type { ExecutorAddress } from "@volley/engine/wire/messages.js";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { StorageLevel, VolleyContext, type VolleyOptions } from "volley";
import { Authority, type Pem } from "../../kit/certificates.js";
import { sendRaw } from "../../kit/raw-http.js";

const DAY_MS = 24 * 3600 * 1000;
const authority = new Authority("the tests' authority");
const other = new Authority("another authority");
const LOCAL = ["localhost", "127.0.0.1"];
const good = authority.issue({ names: LOCAL });
const withCa = (pem: Pem, ca = authority.cert) => ({ ...pem, ca });

const contexts: VolleyContext[] = [];
afterEach(async () => {
  for (const vc of contexts.splice(0)) await vc.stop();
});

async function start(options: VolleyOptions): Promise<VolleyContext> {
  const vc = await VolleyContext.create({ master: "local-cluster[2,1,256]", progress: false, ...options });
  contexts.push(vc);
  return vc;
}

/** Exercises caching, a shuffle, a broadcast and the transfer of a large result. */
async function runEveryTransfer(vc: VolleyContext): Promise<void> {
  const factors = vc.broadcast(Array.from({ length: 200_000 }, (_, index) => index % 7));
  const rows = vc
    .range(0, 60_000, 1, 6)
    .map((x) => [x % 101, x * factors.value[x]!] as [number, number])
    .persist(StorageLevel.MEMORY_ONLY_2);
  const expected = new Map<number, number>();
  for (let x = 0; x < 60_000; x++) expected.set(x % 101, (expected.get(x % 101) ?? 0) + x * (x % 7));
  for (let round = 0; round < 2; round++)
    expect(new Map(await rows.reduceByKey((a, b) => a + b, 5).collect())).toEqual(expected);
  expect((await rows.map(([key, value]) => `${key} ${value} ${"x".repeat(60)}`).collect()).length).toBe(60_000);
}

describe("executors over TLS", () => {
  it("run a job with every kind of transfer, and survive decommissioning", async () => {
    const vc = await start({ tls: withCa(good) });
    expect(vc.driver.url).toMatch(/^https:\/\/127\.0\.0\.1:/);
    await runEveryTransfer(vc);
    const left = new Promise<string>((resolve) =>
      vc.addListener({ onExecutorRemoved: ({ reason }) => resolve(reason) }),
    );
    process.kill(vc.driver.executors()[0]?.pid as number, "SIGTERM");
    expect(await left).toBe("decommissioned");
    await runEveryTransfer(vc);
  }, 60_000);

  it("accept files as well as PEM strings, and a host name", async () => {
    const directory = mkdtempSync(join(tmpdir(), "volley-tls-test-"));
    try {
      const files = Object.entries(withCa(good)).map(([name, text]) => {
        const path = join(directory, `${name}.pem`);
        writeFileSync(path, text, { mode: 0o600 });
        return [name, path] as const;
      });
      const tls = Object.fromEntries(files) as { key: string; cert: string; ca: string };
      const vc = await start({ master: "local[2]", driverHost: "localhost", tls });
      expect(vc.driver.url).toMatch(/^https:\/\/localhost:/);
      expect(await vc.range(0, 100, 1, 4).sum()).toBe(4_950);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});

it("the web UI uses the certificate too, and requires no client certificate", async () => {
  const vc = await start({ master: "local[1]", tls: withCa(good), uiPort: 0, logLevel: "silent" });
  const get = async (url: string, cookie = "") => {
    const [answer] = (await once(request(url, { ca: authority.cert, headers: { cookie } }).end(), "response")) as [
      IncomingMessage,
    ];
    return { cookie: answer.headers["set-cookie"]?.[0] ?? "", text: await text(answer) };
  };
  const link = vc.uiWebUrl as string;
  const { cookie } = await get(link);
  expect(cookie).toMatch(/; Secure$/);
  expect(await vc.range(0, 100, 1, 4).sum()).toBe(4_950);
  expect((await get(new URL("/overview", link).href, cookie.split(";")[0])).text).toMatch(
    /sum at tls\.long\.test\.ts:\d+/,
  );
  await vc.stop();
  expect(vc.uiWebUrl).toBeUndefined();
  await expect(get(link)).rejects.toThrow();
});

describe("a tls option is rejected immediately", () => {
  const expired = { notBefore: new Date(Date.now() - 3 * DAY_MS), notAfter: new Date(Date.now() - DAY_MS) };
  const future = { notBefore: new Date(Date.now() + DAY_MS), notAfter: new Date(Date.now() + 3 * DAY_MS) };
  it.each<[string, VolleyOptions, string, RegExp]>([
    [
      "that has expired",
      { tls: withCa(authority.issue({ names: LOCAL, ...expired })) },
      "INVALID_OPTION",
      /expired on/,
    ],
    [
      "that is not valid yet",
      { tls: withCa(authority.issue({ names: LOCAL, ...future })) },
      "INVALID_OPTION",
      /not valid before/,
    ],
    [
      "with a mismatched key",
      { tls: withCa({ cert: good.cert, key: authority.issue({ names: LOCAL }).key }) },
      "INVALID_OPTION",
      /key is not the private key of cert/,
    ],
    [
      "without a certificate",
      { tls: withCa({ ...good, cert: good.key }) },
      "INVALID_OPTION",
      /cert does not contain a certificate/,
    ],
    ["without a key", { tls: withCa({ ...good, key: good.cert }) }, "INVALID_OPTION", /does not contain a private key/],
    ["with a missing file", { tls: withCa({ ...good, key: "/nowhere/key.pem" }) }, "INVALID_OPTION", /key is neither/],
    [
      "of another authority",
      { tls: withCa(good, other.cert) },
      "TLS_REFUSED",
      /executors cannot connect to the driver/,
    ],
    ["for another name", { tls: withCa(authority.issue({ names: ["elsewhere.example"] })) }, "TLS_REFUSED", /ALTNAME/],
  ])("%s", async (_, options, code, message) => {
    const failure = await VolleyContext.create({ master: "local[1]", progress: false, ...options }).then(
      (vc) => vc.stop(),
      (error: unknown) => error,
    );
    expect(failure).toMatchObject({ code, message: expect.stringMatching(message) });
    expect(String(failure)).not.toContain("PRIVATE");
  });
});

describe("with a running driver and executor", () => {
  let vc: VolleyContext;
  let executor: ExecutorAddress & { readonly epoch: number };
  beforeAll(async () => {
    vc = await VolleyContext.create({ master: "local[1]", progress: false, tls: withCa(good) });
    expect(await vc.range(0, 10, 1, 1).sum()).toBe(45);
    executor = vc.driver.executors()[0] as typeof executor;
  });
  afterAll(() => vc.stop());

  const clients: [string, ReturnType<typeof withCa> | undefined][] = [
    ["without TLS", undefined],
    ["with a certificate of another authority", withCa(other.issue({ names: LOCAL }))],
    [
      "with one that has expired",
      withCa(
        authority.issue({
          names: LOCAL,
          notBefore: new Date(Date.now() - 3 * DAY_MS),
          notAfter: new Date(Date.now() - DAY_MS),
        }),
      ),
    ],
    ["that trusts another authority", withCa(good, other.cert)],
  ];
  it.each(clients)("a caller %s reaches no route of the executor, whatever secret it has", async (_, tls) => {
    const client = new ExecutorClient(
      executor,
      { applicationId: vc.applicationId, secret: vc.driver.secrets.executor },
      tls,
    );
    try {
      const response = client.kill({ epoch: executor.epoch, taskIds: [], reason: "r" });
      const code = expect.stringMatching(/^(TLS_REFUSED|EXECUTOR_LOST)$/);
      await expect(response).rejects.toMatchObject({ code });
    } finally {
      await client.close();
    }
    expect(await vc.range(0, 10, 1, 1).sum()).toBe(45);
  });

  it("a caller with the certificate but the wrong secret is still rejected", async () => {
    const client = new ExecutorClient(
      executor,
      { applicationId: vc.applicationId, secret: "not the secret of this application" },
      withCa(good),
    );
    const response = client.kill({ epoch: executor.epoch, taskIds: [], reason: "r" });
    await expect(response).rejects.toMatchObject({ code: "UNAUTHORIZED" });
    await client.close();
  });

  it("only a caller with TLS 1.3 and a certificate gets a response", async () => {
    const isAnswered = (port: number, options: object) =>
      new Promise((resolve) => {
        const socket = connect({ host: "127.0.0.1", port, ca: authority.cert, ...options });
        socket
          .on("data", () => resolve(true))
          .on("error", () => resolve(false))
          .on("close", () => resolve(false));
        socket.write("GET / HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n");
      });
    const callers = [good, { ...good, maxVersion: "TLSv1.2" }, {}];
    for (const port of [executor.port, Number(new URL(vc.driver.url).port)])
      expect(await Promise.all(callers.map((options) => isAnswered(port, options)))).toEqual([true, false, false]);
  });

  it("sockets that do not speak TLS are dropped", async () => {
    for (const port of [executor.port, Number(new URL(vc.driver.url).port)]) {
      const { status } = await sendRaw(port, "GET / HTTP/1.1\r\nhost: x\r\n\r\n").catch(() => ({ status: 0 }));
      expect([0, 400]).toContain(status);
    }
  });
});

describe("an executor that registers with a driver over TLS", () => {
  const entry = fileURLToPath(new URL("../../../packages/volley/dist/entries/executor.cjs", import.meta.url));
  const secrets = createSecrets();
  let server: DriverServer;
  let registered = 0;
  beforeAll(async () => {
    const unreachable = () => {
      throw new Error("should not be reached");
    };
    const register = () => {
      registered++;
      return { epoch: 1, heartbeatIntervalMs: 1_000, applicationId: "app" };
    };
    server = await startServer(
      {
        register,
        report: () => ({ epoch: 1, applicationId: "app" }),
        locations: unreachable,
        block: unreachable,
        calls: unreachable,
        usesTorrent: unreachable,
        pieces: unreachable,
        lock: unreachable,
      },
      {
        host: "127.0.0.1",
        port: 0,
        secrets,
        applicationId: "app",
        isRegistered: () => true,
        tls: withCa(good),
        onDefect: unreachable,
      },
    );
  });
  afterAll(() => server.close());

  /**
   * Returns the messages that an executor with these TLS options sends until it exits. It is stopped once it has
   * registered.
   */
  async function runExecutor(tls: ReturnType<typeof withCa> | undefined, url = server.url): Promise<readonly object[]> {
    const applicationDir = mkdtempSync(join(tmpdir(), "volley-application-tls-"));
    const child = fork(entry, [], { stdio: ["ignore", "ignore", "inherit", "ipc"], execArgv: [] });
    const messages: object[] = [];
    child.on("message", (message) => messages.push(message as object));
    const id = { executorId: "1", incarnation: "1", applicationId: "app", secret: secrets.executor };
    const location = { host: "127.0.0.1", localDir: join(applicationDir, "1"), applicationDir };
    const size = { slots: 1, memoryBytes: 64 << 20, decommissionMs: 0 };
    const config = { ...id, ...location, ...size, driverUrl: url, ...(tls === undefined ? {} : { tls }) };
    child.send({ type: "config", config });
    const before = registered;
    const poll = setInterval(() => {
      if (registered === before) return;
      // A second message could meet a closed pipe.
      clearInterval(poll);
      child.send({ type: "stop", reason: "" });
    }, 50);
    await once(child, "exit");
    clearInterval(poll);
    rmSync(applicationDir, { recursive: true, force: true });
    return messages;
  }

  it("is accepted with a certificate from the same authority", async () => {
    expect(await runExecutor(withCa(authority.issue({ names: LOCAL })))).toEqual([]);
    expect(registered).toBe(1);
  });

  const expired = { notBefore: new Date(Date.now() - 3 * DAY_MS), notAfter: new Date(Date.now() - DAY_MS) };
  it.each<[string, ReturnType<typeof withCa>, RegExp]>([
    ["has one of another authority", withCa(other.issue({ names: LOCAL })), /the driver does not accept this executor/],
    ["has one that expired", withCa(authority.issue({ names: LOCAL, ...expired })), /the driver does not accept/],
    ["trusts another authority", withCa(good, other.cert), /does not accept its driver: SELF_SIGNED_CERT_IN_CHAIN/],
  ])(
    "fails with TLS_REFUSED when it %s",
    async (_, tls, message) => {
      const before = registered;
      expect(await runExecutor(tls)).toMatchObject([
        { type: "failed", code: "TLS_REFUSED", message: expect.stringMatching(message) },
      ]);
      expect(registered).toBe(before);
    },
    30_000,
  );

  it("rejects a driver whose certificate is for another name", async () => {
    const elsewhere = await startServer(
      {
        register: () => expect.unreachable(),
        report: () => expect.unreachable(),
        locations: () => expect.unreachable(),
        usesTorrent: () => false,
        pieces: () => expect.unreachable(),
        lock: () => expect.unreachable(),
        calls: () => expect.unreachable(),
        block: () => undefined,
      },
      {
        host: "127.0.0.2",
        port: 0,
        secrets,
        applicationId: "app",
        isRegistered: () => true,
        tls: withCa(good),
        onDefect: () => undefined,
      },
    );
    expect(await runExecutor(withCa(good), elsewhere.url)).toMatchObject([
      { code: "TLS_REFUSED", message: expect.stringContaining("ALTNAME") },
    ]);
    await elsewhere.close();
  });
});

describe("an externally reachable address", () => {
  const [outside] = Object.values(networkInterfaces()).flatMap((all) =>
    (all ?? []).filter(({ internal, family }) => !internal && family === "IPv4").map(({ address }) => address),
  );
  const hosts = ["0.0.0.0", ...(outside === undefined ? [] : [outside])];

  it.each(hosts)("%s is rejected without TLS", async (driverHost) => {
    await expect(VolleyContext.create({ master: "local[1]", progress: false, driverHost })).rejects.toMatchObject({
      code: "INVALID_OPTION",
      message: expect.stringContaining("insecure: true"),
    });
  });

  it.each(hosts)(
    "%s is accepted with TLS",
    async (driverHost) => {
      const tls = withCa(authority.issue({ names: [...LOCAL, driverHost] }));
      const vc = await start({ master: "local[1]", driverHost, tls });
      expect(await vc.range(0, 10, 1, 2).sum()).toBe(45);
    },
    30_000,
  );

  it("is accepted with insecure: true, with one warning", async () => {
    const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    onTestFinished(() => write.mockRestore());
    const vc = await start({ master: "local[1]", driverHost: "0.0.0.0", insecure: true, logLevel: "warn" });
    expect(await vc.range(0, 10, 1, 2).sum()).toBe(45);
    expect(write.mock.calls.filter(([text]) => String(text).includes("[INSECURE_NETWORK]"))).toHaveLength(1);
  });
});
