/** Replies of S3 that look like a success and are not. */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { forwardRequest } from "../../kit/forward-request.ts";
import { startMemoryS3 } from "../../kit/memory-s3.ts";

it("repeats the completion of an upload that is answered with status 200 and an error", async () => {
  const s3 = await startMemoryS3();
  onTestFinished(() => s3.stop());
  let isFirst = true;
  const proxy = createServer((incoming, response) => {
    const isCompletion = incoming.method === "POST" && incoming.url?.includes("uploadId");
    if (!isCompletion || !isFirst) return forwardRequest(s3.endpoint, incoming, response);
    isFirst = false;
    incoming.resume().on("end", () => response.end("<Error><Code>InternalError</Code></Error>\n"));
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => proxy.close().closeAllConnections());
  const endpoint = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  await using vc = await VolleyContext.create({ master: "local", ...s3.options(endpoint) });

  await vc.range(0, 100, 1, 4).saveAsTextFile("s3://test/numbers");

  expect(isFirst).toBe(false);
  expect(await vc.textFile("s3://test/numbers").count()).toBe(100);
});
