import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { crc32 } from "node:zlib";
import { encodeFrames } from "@volley/engine/wire/frames.js";
import { CRC_HEADER } from "@volley/engine/wire/limits.js";
import type { LaunchRequest } from "@volley/engine/wire/messages.js";
import { afterEach, describe, expect, it } from "vitest";
import { ExecutorClient, ExecutorExitedMidCall } from "./executor-client.js";

const open: { server: Server; client: ExecutorClient }[] = [];
afterEach(async () => {
  for (const { server, client } of open.splice(0)) {
    await client.close();
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
});

/** Returns a client of a server that responds by calling `answer` with the request's index. */
async function clientOf(
  answer: (request: IncomingMessage, response: ServerResponse, count: number) => void,
): Promise<ExecutorClient> {
  let count = 0;
  const server = createServer((request, response) => {
    request.resume();
    request.on("end", () => answer(request, response, count++));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const client = new ExecutorClient(
    { executorId: "0", incarnation: "i", host: "127.0.0.1", port: (server.address() as AddressInfo).port },
    { applicationId: "app", secret: "secret" },
  );
  open.push({ server, client });
  return client;
}

const launch: LaunchRequest = {
  epoch: 1,
  seq: 0,
  envelopes: [],
  stages: [],
  tasks: [],
  shuffles: [],
  forgetStages: [],
  forgetEnvelopes: [],
};
const framed = (json: string) => Buffer.concat(encodeFrames(json, []));
const accepted = framed(JSON.stringify({ executorId: "0", accepted: true }));

describe("calls to an executor", () => {
  it("are retried after a socket reset", async () => {
    let seen = 0;
    const client = await clientOf((request, response, count) => {
      seen++;
      if (count === 0) request.socket.destroy();
      else response.end(accepted);
    });
    expect(await client.launch(launch, [])).toEqual({ reply: { executorId: "0", accepted: true }, frames: [] });
    expect(seen).toBe(2);
  });

  it("are repeated once if the executor has stopped waiting for the request", async () => {
    const client = await clientOf((_, response, count) => {
      if (count === 1) response.end(accepted);
      else response.writeHead(408).end();
    });
    expect((await client.launch(launch, [])).reply.accepted).toBe(true);
    await expect(client.launch(launch, [])).rejects.toThrow("status 408");
  });

  it("are not retried indefinitely", async () => {
    let seen = 0;
    const client = await clientOf((request) => {
      seen++;
      request.socket.destroy();
    });
    const error = await client.launch(launch, []).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: "EXECUTOR_LOST", details: { executorId: "0" } });
    expect(error).not.toBeInstanceOf(ExecutorExitedMidCall);
    expect(seen).toBe(7);
  });

  it.each([1, 2, 6])("report an exit if the port closes after %i resets", async (resets) => {
    const client = await clientOf((request, _response, count) => {
      if (count + 1 === resets) open[0]?.server.close();
      request.socket.destroy();
    });
    await expect(client.launch(launch, [])).rejects.toBeInstanceOf(ExecutorExitedMidCall);
  });

  it("send the secret and an exact content type", async () => {
    const headers: IncomingMessage["headers"][] = [];
    const client = await clientOf((request, response) => {
      headers.push(request.headers);
      response.end(accepted);
    });
    await client.launch(launch, [Uint8Array.of(1)]);
    await client.kill({ epoch: 1, taskIds: [1], reason: "x" });
    expect(headers.map((each) => [each.authorization, each["content-type"]])).toEqual([
      ["Bearer secret", "application/x-volley-frames"],
      ["Bearer secret", "application/json"],
    ]);
  });

  it.each([
    [401, "UNAUTHORIZED"],
    [403, "UNAUTHORIZED"],
    [410, "EXECUTOR_LOST"],
    [500, "PROTOCOL"],
  ] as const)("that get status %i fail with %s", async (status, code) => {
    const client = await clientOf((_request, response) => response.writeHead(status).end());
    await expect(client.kill({ epoch: 1, taskIds: [], reason: "x" })).rejects.toMatchObject({ code });
  });

  it.each([
    [JSON.stringify({ executorId: "7", accepted: true }), "EXECUTOR_LOST"],
    ["{}", "PROTOCOL"],
    ["no json", "PROTOCOL"],
    ["[".repeat(1000), "PROTOCOL"],
  ])("reject the response %s", async (body, code) => {
    const client = await clientOf((_request, response) => response.end(framed(body)));
    await expect(client.launch(launch, [])).rejects.toMatchObject({ code });
  });

  it("reject a response without frames", async () => {
    const client = await clientOf((_request, response) => response.end("no frames"));
    await expect(client.launch(launch, [])).rejects.toMatchObject({ code: "PROTOCOL" });
  });

  it("fail if the server is not listening", async () => {
    const client = await clientOf(() => {});
    const { server } = open[0] as { server: Server };
    await new Promise((resolve) => server.close(resolve));
    const error = await client.stop({ epoch: 1, reason: "x" }).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: "EXECUTOR_LOST" });
    expect(error).not.toBeInstanceOf(ExecutorExitedMidCall);
  });
});

describe("blocks from an executor", () => {
  const bytes = Uint8Array.of(1, 2, 3, 4);
  const send = (response: ServerResponse, headers: Record<string, string>, body: Uint8Array = bytes) =>
    response.writeHead(200, headers).end(body);

  it("are checked", async () => {
    const client = await clientOf((_request, response) =>
      send(response, { [CRC_HEADER]: String(crc32(bytes)), "content-length": "4" }),
    );
    expect([...(await client.fetchBlock("result_1", 4))]).toEqual([1, 2, 3, 4]);
  });

  it.each([
    ["a flipped bit", { [CRC_HEADER]: String(crc32(bytes) ^ 1), "content-length": "4" }, "BLOCK_CORRUPT"],
    ["more than was announced", { "content-length": "4" }, "BLOCK_CORRUPT"],
    ["no length", { "transfer-encoding": "chunked" }, "BLOCK_CORRUPT"],
  ] as const)("with %s are rejected", async (what, headers, code) => {
    const client = await clientOf((_request, response) => send(response, headers));
    await expect(client.fetchBlock("result_1", what.startsWith("more") ? 3 : 4)).rejects.toMatchObject({ code });
  });

  it("that are truncated are rejected", async () => {
    const client = await clientOf((request, response) => {
      response.writeHead(200, { "content-length": "8" });
      response.write(bytes, () => request.socket.destroy());
    });
    await expect(client.fetchBlock("result_1", 8)).rejects.toMatchObject({ code: "EXECUTOR_LOST" });
  });

  it("that are missing fail with BLOCK_LOST", async () => {
    const client = await clientOf((_request, response) => response.writeHead(404).end());
    await expect(client.fetchBlock("result_1", 8)).rejects.toMatchObject({ code: "BLOCK_LOST" });
  });
});
