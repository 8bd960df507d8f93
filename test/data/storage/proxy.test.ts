/** Outside services are reached through the proxy, and the cluster's own servers are not. */

import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, expect, it, vi } from "vitest";
import { VolleyContext } from "volley";
import { forwardRequest } from "../../kit/forward-request.ts";
import { startMemoryS3 } from "../../kit/memory-s3.ts";

const s3 = await startMemoryS3();
const seen: { method: string; url: URL; headers: IncomingHttpHeaders }[] = [];
/** Only the proxy knows the hosts under `.test`. */
const proxy = createServer((incoming, response) => {
  const url = new URL(incoming.url!);
  seen.push({ method: incoming.method!, url, headers: incoming.headers });
  incoming.url = url.pathname + url.search;
  if (url.hostname === "s3.test") forwardRequest(s3.endpoint, incoming, response);
  else if (url.hostname === "moved.test") response.writeHead(307, { location: "http://elsewhere.test/" }).end();
  else response.writeHead(url.hostname === "files.test" ? 200 : 404).end("text");
});
await once(proxy.listen(0, "127.0.0.1"), "listening");
vi.stubEnv("HTTP_PROXY", `http://user:pass@127.0.0.1:${(proxy.address() as AddressInfo).port}`);
vi.stubEnv("NO_PROXY", "direct.test");
const vc = await VolleyContext.create({
  master: "local-cluster[2,1,256]",
  s3: { ...s3.options("http://s3.test").s3, sseKmsKeyId: "our-key" },
});
afterAll(async () => {
  await vc.stop();
  vi.unstubAllEnvs();
  proxy.close().closeAllConnections();
  await s3.stop();
});

it("reads HTTP input through the proxy, and shuffles without it", async () => {
  expect(await vc.textFile("http://files.test/a").repartition(2).collect()).toEqual(["text"]);
  expect(new Set(seen.map(({ url }) => url.host))).toEqual(new Set(["files.test"]));
  expect(seen[0]!.headers["proxy-authorization"]).toBe(`Basic ${btoa("user:pass")}`);
});

it("does not use the proxy for a host in NO_PROXY", async () => {
  await expect(vc.textFile("http://direct.test/a").count()).rejects.toThrow("ENOTFOUND");
});

it("saves to S3 through the proxy, and asks for the encryption of every object", async () => {
  await vc.parallelize(["a", "b"], 2).saveAsTextFile("s3://test/a b+c");
  expect(await vc.textFile("s3://test/a b+c").collect()).toEqual(["a", "b"]);
  const creations = seen.filter(({ method, url }) => /PUT|POST/.test(method) && !url.searchParams.has("uploadId"));
  const encryptions = creations.map(
    ({ headers }) =>
      `${headers["x-amz-server-side-encryption"]} ${headers["x-amz-server-side-encryption-aws-kms-key-id"]}`,
  );
  expect(new Set(encryptions)).toEqual(new Set(["aws:kms our-key"]));
});

it("asks an Iceberg catalog through the proxy", async () => {
  await expect(vc.icebergTable("a.b", { catalog: { uri: "http://catalog.test" } }).count()).rejects.toThrow("404");
});

it.each([{ token: "secret" }, { credential: "id:secret" }])(
  "follows no redirect of a catalog that gets %j",
  async (login) => {
    await expect(vc.icebergTable("a.b", { catalog: { uri: "http://moved.test", ...login } }).count()).rejects.toThrow(
      /redirect|307/,
    );
    expect(seen.map(({ url }) => url.host)).not.toContain("elsewhere.test");
  },
);
