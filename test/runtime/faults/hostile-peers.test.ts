/**
 * Attacks on a running driver and its executor, by a peer that has the secret and by any client of their sockets.
 * Afterwards a job must return the correct result.
 */

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { crc32 as zlibCrc32 } from "node:zlib";
import { encodeFrames, FRAMES_TYPE } from "@volley/engine/wire/frames.js";
import { WIRE_VERSION } from "@volley/engine/wire/messages.js";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";
import {
  type Credentials,
  credentialsOf,
  idleSockets,
  type RawResponse,
  requestText,
  sendRaw,
} from "../../kit/raw-http.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array | string) => number;

const HEARTBEAT_MS = 500;
let vc: VolleyContext;
let driverPort: number;
let executorPort: number;
let credentials: Credentials;
beforeAll(async () => {
  vc = await VolleyContext.create({
    master: "local-cluster[1,2,256]",
    progress: false,
    heartbeatIntervalMs: HEARTBEAT_MS,
  });
  expect(await vc.range(0, 10, 1, 2).count()).toBe(10);
  credentials = credentialsOf(vc);
  driverPort = Number(new URL(vc.driver.url).port);
  executorPort = theExecutor().port;
});
afterAll(() => vc.stop());

function theExecutor() {
  const [executor] = vc.driver.executors();
  if (executor === undefined) throw new Error("there is no executor");
  return executor;
}

async function stillWorks(): Promise<void> {
  expect(
    await vc
      .range(0, 1000, 1, 4)
      .map((x) => [x % 3, x])
      .reduceByKey((a, b) => a + b)
      .count(),
  ).toBe(3);
}

const post = (port: number, path: string, body: string, headers: Record<string, string> = {}): Promise<RawResponse> =>
  sendRaw(port, requestText(port, `POST ${path}`, credentials, headers, body));

const registration = (changes: object = {}) =>
  JSON.stringify({
    ...{ wireVersion: WIRE_VERSION, executorId: "99", incarnation: "mine", host: "127.0.0.1" },
    ...{ port: 5000, slots: 1, memoryBytes: 1, pid: 1, ...changes },
  });

let seqs = 1_000_000;
async function report(changes: object, frames: readonly Uint8Array[] = []): Promise<RawResponse> {
  const { executorId, incarnation, epoch } = theExecutor();
  const message = JSON.stringify({ executorId, incarnation, epoch, seq: seqs++, tasks: [], blocks: [], ...changes });
  const body = Buffer.concat(encodeFrames(message, frames)).toString("latin1");
  const text = requestText(driverPort, "POST /v1/report", credentials, {
    "content-type": FRAMES_TYPE,
    "content-length": String(body.length),
  });
  return new Promise((resolve, reject) => {
    const socket = connect(driverPort, "127.0.0.1", () => socket.write(Buffer.from(text + body, "latin1")));
    let all = "";
    socket.on("data", (chunk) => {
      all += chunk.toString("latin1");
      socket.destroy();
    });
    socket.on("error", reject);
    socket.on("close", () =>
      resolve({ status: Number(all.slice(9, 12)), head: all, body: all.split("\r\n\r\n")[1] ?? "" }),
    );
  });
}

describe("registration", () => {
  it.each([
    ["an id that is in use", () => ({ executorId: theExecutor().executorId }), 409],
    ["an unknown executor", () => ({}), 409],
    ["another version", () => ({ wireVersion: WIRE_VERSION + 1 }), 409],
    ["a link-local cloud metadata address", () => ({ host: "169.254.169.254" }), 400],
    ["an address with a user", () => ({ host: "user@127.0.0.1" }), 400],
    ["a path for an address", () => ({ host: "file:///etc/passwd" }), 400],
    ["a privileged port", () => ({ port: 22 }), 400],
    ["no slots", () => ({ slots: 0 }), 400],
    ["a number past 2^53", () => ({ memoryBytes: 2 ** 60 }), 400],
    ["an unknown field", () => ({ admin: true }), 400],
  ])("with %s is rejected", async (_, changes, status) => {
    expect((await post(driverPort, "/v1/register", registration(changes()))).status).toBe(status);
    await stillWorks();
  });

  it("with a prototype is rejected", async () => {
    const body = registration().replace("{", '{"__proto__":{"slots":4},');
    expect((await post(driverPort, "/v1/register", body)).status).toBe(400);
  });
});

describe("reports", () => {
  it("from a fenced incarnation are rejected", async () => {
    expect((await report({ incarnation: "an earlier one" })).status).toBe(410);
    expect((await report({ epoch: theExecutor().epoch + 1 })).status).toBe(410);
  });

  it("about unknown tasks change nothing, even when repeated", async () => {
    const tasks = [{ outcome: "succeeded", taskId: 123_456, result: { at: "none" }, metrics: {}, runMs: 1 }];
    const seq = seqs++;
    for (let time = 0; time < 3; time++) expect((await report({ tasks, seq })).status).toBe(200);
    await stillWorks();
  });

  it.each([
    ["a negative metric", { rows: -1 }],
    ["a metric past 2^53", { rows: 2 ** 53 + 2 }],
    ["1e308", { rows: 1e308 }],
    ["null for NaN", { rows: Number.NaN }],
  ])("with %s are rejected", async (_, metrics) => {
    const tasks = [
      { outcome: "killed", taskId: 1 },
      { outcome: "succeeded", taskId: 1, result: { at: "none" }, metrics, runMs: 1 },
    ];
    expect((await report({ tasks })).status).toBe(400);
  });

  it("that refer to missing frames are rejected", async () => {
    const tasks = [{ outcome: "succeeded", taskId: 1, result: { at: "frame", frame: 7 }, metrics: {}, runMs: 1 }];
    expect((await report({ tasks })).status).toBe(400);
    await stillWorks();
  });

  it.each([
    ["not a block", new Uint8Array(64).fill(7)],
    ["empty", new Uint8Array(0)],
    [
      "a message that claims to be two gigabytes",
      Uint8Array.from([255, 255, 255, 255, 255, 255, 255, 127, 0, 0, 0, 0]),
    ],
  ])("about a running task whose result is %s fail only the job", async (_, bytes) => {
    const started = new Promise<number>((resolve) => {
      const listener = { onTaskStart: ({ taskId }: { taskId: number }) => resolve(taskId) };
      vc.addListener(listener);
    });
    const job = vc.range(0, 1, 1, 1).map((x) => {
      const until = Date.now() + 1_500;
      while (Date.now() < until);
      return x;
    });
    const answer = job.collect().then(
      (rows) => rows,
      (error: { code: string }) => error.code,
    );
    const taskId = await started;
    const tasks = [{ outcome: "succeeded", taskId, result: { at: "frame", frame: 0 }, metrics: {}, runMs: 1 }];
    expect((await report({ tasks }, [bytes])).status).toBe(200);
    // The real result may have arrived first. A forged one is never accepted as rows.
    expect([["BLOCK_CORRUPT"], [0], ["PROTOCOL"]]).toContainEqual([await answer].flat());
    await stillWorks();
  });
});

describe("an executor", () => {
  it("rejects commands from another epoch", async () => {
    const epoch = theExecutor().epoch + 1;
    for (const [path, body] of [
      ["/v1/inspect", { epoch, taskId: 1, wants: "stack" }],
      ["/v1/kill", { epoch, taskIds: [1], reason: "r" }],
      ["/v1/stop", { epoch, reason: "r" }],
    ] as const) {
      expect((await post(executorPort, path, JSON.stringify(body))).status).toBe(400);
    }
    await stillWorks();
  });

  it("does not store a block that is truncated, corrupt, or different from its existing copy", async () => {
    const put = (name: string, body: string, sum: number, length = body.length) =>
      sendRaw(
        executorPort,
        requestText(executorPort, `PUT /v1/blocks/${name}?level=MEMORY_ONLY_2`, credentials, {
          "content-type": "application/octet-stream",
          "content-length": String(length),
          "x-volley-crc32": String(sum),
        }) + body,
        // A truncated body gets no answer, so the sender gives up.
        length > body.length ? 2_000 : undefined,
      );
    const bytes = "12345678";
    // The block must belong to a persisted RDD, because the driver removes all others.
    const rows = vc.range(0, 1).cache();
    const name = `rdd_${rows.id}_1`;
    expect((await put(name, bytes, crc32("12345679"))).status).toBe(422);
    // The connection ends in the middle of the body.
    await put(name, bytes, crc32(bytes), 1_000).catch((error: Error) => expect(error.message).toContain("no answer"));
    const get = () =>
      sendRaw(
        executorPort,
        requestText(executorPort, `GET /v1/blocks/${name}`, credentials, {
          "content-length": undefined,
          "content-type": undefined,
        }),
      );
    expect((await get()).status).toBe(404);
    expect((await put(name, bytes, crc32(bytes))).status).toBe(200);
    expect((await put(name, "87654321", crc32("87654321"))).status).toBe(409);
    expect((await get()).body).toBe(bytes);
    for (const level of ["", "NOTHING", "__proto__", "constructor"]) {
      const text = requestText(
        executorPort,
        `PUT /v1/blocks/rdd_${rows.id}_2?level=${level}`,
        credentials,
        { "content-type": "application/octet-stream", "x-volley-crc32": String(crc32(bytes)) },
        bytes,
      );
      expect([level, (await sendRaw(executorPort, text)).status]).toEqual([level, 400]);
    }
    await rows.unpersist();
  });
});

describe("sockets", () => {
  const servers = () => [driverPort, executorPort];

  it("that send headers at one byte per second are closed", async () => {
    await Promise.all(
      servers().map(
        (port) =>
          new Promise<void>((resolve) => {
            const socket = connect(port, "127.0.0.1");
            const timer = setInterval(() => socket.write("x"), 1_000);
            socket.write("GET / HTTP/1.1\r\nx: ");
            socket.on("error", () => {});
            socket.resume();
            socket.on("close", () => {
              clearInterval(timer);
              resolve();
            });
          }),
      ),
    );
    await stillWorks();
  });

  it("do not disturb jobs or heartbeats when ten thousand are idle", async () => {
    const sockets = (await Promise.all(servers().map((port) => idleSockets(port, 5_000)))).flat();
    let heartbeats = 0;
    const heartbeatsReceived = new Promise<void>((resolve) => {
      const end = vc.driver.events.subscribe(({ kind }) => {
        if (kind === "executorStatus") heartbeats++;
        if (heartbeats < 5) return;
        end();
        resolve();
      });
    });
    await stillWorks();
    await heartbeatsReceived;
    for (const socket of sockets) socket.destroy();
    await stillWorks();
  }, 60_000);

  it("are all served if they are authenticated, even while idle ones fill the limit", async () => {
    const port = executorPort;
    const idle: Socket[] = [];
    // In batches that fit the backlog, because the server never learns of a silent connection that overflows it.
    for (let batch = 0; batch < 21; batch++) {
      idle.push(...(await idleSockets(port, 200)));
      await sendRaw(port, requestText(port, "GET /v1/blocks/rdd_99_0", credentials));
    }
    const text = requestText(port, "GET /v1/blocks/rdd_99_0", credentials);
    const peers: Socket[] = [];
    for (let batch = 0; batch < 22; batch++) {
      const added = Array.from({ length: 200 }, () => connect(port, "127.0.0.1"));
      await Promise.all(added.map((socket) => socket.write(text) && once(socket, "data")));
      peers.push(...added);
    }
    // The server closes those that never send a request.
    await Promise.all(idle.map((socket) => socket.resume().destroyed || once(socket, "close").catch(String)));
    expect(peers.filter(({ destroyed }) => destroyed)).toHaveLength(0);
    await stillWorks();
    for (const socket of peers) socket.destroy();
  });

  it("with a thousand requests whose responses are never read do not disturb jobs", async () => {
    const text = requestText(
      driverPort,
      "POST /v1/locations",
      credentials,
      {},
      JSON.stringify({ executorId: "0", epoch: 1, shuffleIds: [], blocks: [] }),
    );
    const socket = connect(driverPort, "127.0.0.1");
    socket.on("error", () => {});
    await new Promise<void>((resolve) => socket.once("connect", resolve));
    socket.pause();
    for (let index = 0; index < 1_000; index++) socket.write(text);
    await stillWorks();
    socket.destroy();
  });

  it("have not caused an executor to be lost", async () => {
    expect(vc.driver.executors()).toHaveLength(1);
    expect(theExecutor().executorId).toBe("0");
    await stillWorks();
  });
});
