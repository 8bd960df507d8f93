/** What fake-gcs-server does not check. Google's SDK shows which request the service expects. */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { Storage } from "@google-cloud/storage";
import { expect, it, onTestFinished } from "vitest";
import { gcsClient } from "./gcs-client.js";

it.each([undefined, "17"])("composes an object on the condition that its generation is %s", async (version) => {
  const requests: unknown[] = [];
  const server = createServer(async (request, response) => {
    if (request.method === "GET") return void response.writeHead(404).end();
    const { sourceObjects } = (await json(request)) as { sourceObjects: unknown };
    requests.push([request.method, request.url, sourceObjects]);
    response.writeHead(412).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const upload = { path: "gs://test/a b/c+d", uploadId: "id", parts: [""], bytes: 1 };
  const client = gcsClient(async () => ({ endpoint, headers: {} }));
  expect(await client.completeUpload(upload, "gs://test/job", { version })).toBe(false);
  const bucket = new Storage({ apiEndpoint: endpoint, projectId: "test", apiKey: "test" }).bucket("test");
  await expect(bucket.combine(["job/id.1"], "a b/c+d", { ifGenerationMatch: version ?? 0 })).rejects.toMatchObject({
    code: 412,
  });
  expect(requests).toEqual([requests[1], requests[1]]);
});

// These are the check values of the two algorithms.
it.each(["crc32c=4waSgw==", "crc32c=4waSgw==,md5=JfnnlDI7RTiF9RgfG2JNCw=="])(
  "downloads an object again if it does not match %s",
  async (hash) => {
    let requests = 0;
    const server = createServer((_, response) =>
      response.writeHead(200, { "x-goog-hash": hash }).end(requests++ % 2 === 0 ? "123456780" : "123456789"),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => server.close().closeAllConnections());
    const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const client = gcsClient(async () => ({ endpoint, headers: {} }));
    const path = "gs://test/digits";
    const reads = [(await client.read(path))!.bytes, await client.readRange({ path, size: 9 }, 0, 9)];
    expect(reads.map((bytes) => Buffer.from(bytes).toString())).toEqual(["123456789", "123456789"]);
  },
);
