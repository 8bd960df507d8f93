/** How the driver finds and renews the credentials of Google Cloud Storage and Azure, and what executors get of them. */

import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { driverSettings } from "@volley/storage/cloud/driver-settings.js";
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext } from "volley";
import { boot } from "../cluster/boot-process.ts";
import { CLOUD_SERVERS, type CloudServer } from "../kit/cloud-servers.ts";
import { forwardRequest } from "../kit/forward-request.ts";
import { INSTALL_TIMEOUT_MS } from "../kit/install.ts";

let gcs: CloudServer;
let azure: CloudServer;
beforeAll(async () => {
  gcs = await CLOUD_SERVERS.gcs();
  azure = await CLOUD_SERVERS.azure();
  for (const server of [gcs, azure]) await server.put("in.txt", "a\nb\n");
}, INSTALL_TIMEOUT_MS);
afterAll(() => Promise.all([gcs?.stop(), azure?.stop()]));
afterEach(() => void vi.unstubAllEnvs());

async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it("a host without SDKs or credentials uses both stores, with Google tokens that are renewed", async () => {
  // Google's metadata server, with tokens that are always about to expire.
  let issued = 0;
  const metadata = await listen(({ url = "" }, response) => {
    const token = url.includes("/token") ? { access_token: `token-${++issued}`, expires_in: 60 } : undefined;
    response
      .writeHead(200, { "metadata-flavor": "Google" })
      .end(token === undefined ? "project" : JSON.stringify(token));
  });
  const seen = new Set<string | undefined>();
  const proxy = await listen((incoming, response) => {
    seen.add(incoming.headers.authorization);
    forwardRequest(gcs.endpoint, incoming, response);
  });
  const dir = mkdtempSync(join(tmpdir(), "cloud-credentials-"));
  const variables = { GCE_METADATA_HOST: metadata, METADATA_SERVER_DETECTION: "assume-present", HOME: dir };
  for (const [name, value] of Object.entries({ ...variables, ...azure.env })) vi.stubEnv(name, value);
  const secret = "s".repeat(32);
  const vc = await VolleyContext.create({
    master: "external",
    driverHost: "127.0.0.1",
    secret,
    ...gcs.options(`http://${proxy}`),
  });
  const host = boot({ driver: vc.driverAddress, dir });
  host.child.stdin!.write(`${secret}\n`);
  onTestFinished(async () => {
    await vc.stop();
    await host.ended;
    rmSync(dir, { recursive: true });
  });

  await vc.textFile("gs://test/in.txt", 1).saveAsTextFile("az://test/copy");
  await vc.textFile("az://test/copy", 1).saveAsTextFile("gs://test/copy");
  expect((await gcs.get((await gcs.keys("copy/part-00000"))[0]!)).toString()).toBe("a\nb\n");
  expect([...seen].filter((header) => !header?.startsWith("Bearer token-"))).toEqual([]);
  expect(seen.size).toBeGreaterThan(2);
});

it("hands out a signature that expires instead of an Azure key, and only for the key's account", async () => {
  vi.stubEnv("AZURE_TOKEN_CREDENTIALS", "EnvironmentCredential");
  const options = azure.options();
  const settings = await driverSettings(options)({ service: "azure" });
  expect(settings).toMatchObject({ sasToken: expect.stringContaining("sig="), expiresAt: expect.any(Number) });
  expect(JSON.stringify(settings)).not.toContain(options.azure!.accountKey);
  await expect(
    driverSettings(options)({ service: "azure", account: "other.dfs.core.windows.net" }),
  ).rejects.toMatchObject({
    code: "UNAUTHORIZED",
    message: expect.stringContaining("no Azure credentials were found for https://other.blob.core.windows.net"),
  });
});

it("reports missing and wrong credentials without showing them", async () => {
  vi.stubEnv("METADATA_SERVER_DETECTION", "none");
  vi.stubEnv("HOME", tmpdir());
  const sasToken = "sv=2022-11-02&ss=b&srt=co&sp=rl&se=2099-01-01T00:00:00Z&sig=wrongsignature";
  await using vc = await VolleyContext.create({ master: "local", azure: { endpoint: azure.endpoint, sasToken } });
  const urls = ["gs://test/in.txt", "az://test/in.txt", "abfss://test@volley.example.com/in.txt"];
  const errors = await Promise.all(
    urls.map((url) =>
      vc
        .textFile(url)
        .count()
        .catch((error) => error),
    ),
  );

  expect(errors.map(({ code }) => code)).toEqual(["UNAUTHORIZED", "UNAUTHORIZED", "INVALID_ARGUMENT"]);
  expect(errors[0].message).toContain("no Google credentials were found");
  expect(inspect(errors, { depth: 9 })).not.toContain("wrongsignature");
});
