/** How the driver finds and renews the credentials of Google Cloud Storage and Azure, and what executors get of them. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect, promisify } from "node:util";
import { driverSettings } from "@volley/storage/cloud/driver-settings.js";
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext } from "volley";
import { boot } from "../../cluster/boot-process.ts";
import { CLOUD_SERVERS, type CloudServer } from "../../kit/cloud-servers.ts";
import { forwardRequest } from "../../kit/forward-request.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";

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

it.each(["gcs", "azure"] as const)("%s is reached through the proxy, unless NO_PROXY names it", async (name) => {
  const server = { gcs, azure }[name];
  const logins: unknown[] = [];
  // Only the proxy knows the host store.test.
  const proxy = await listen((incoming, response) => {
    logins.push(incoming.headers["proxy-authorization"]);
    incoming.url = incoming.url!.replace(/^http:\/\/[^/]+/, "");
    incoming.headers.host = new URL(server.endpoint).host;
    const source = incoming.headers["x-ms-copy-source"];
    if (source !== undefined) incoming.headers["x-ms-copy-source"] = String(source).replace("store.test", "127.0.0.1");
    forwardRequest(new URL(server.endpoint).origin, incoming, response);
  });
  // Azure's SDK reads the variables once per process.
  const copy = async (endpoint: string, target: string) => {
    const script = `import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
      const vc = await VolleyContext.create(${JSON.stringify({ master: "local[1]", ...server.options(endpoint) })});
      await vc.textFile("${server.root}/in.txt", 1).saveAsTextFile("${server.root}/${target}");
      await vc.stop();`;
    const env = { ...process.env, HTTP_PROXY: `http://user:pass@${proxy}`, NO_PROXY: "127.0.0.1" };
    await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script], { env });
    expect(String(await server.get((await server.keys(`${target}/part-`))[0]!))).toBe("a\nb\n");
  };
  await copy(server.endpoint, "direct");
  expect(logins).toEqual([]);
  await copy(server.endpoint.replace("127.0.0.1", "store.test"), "proxied");
  expect(new Set(logins)).toEqual(new Set([`Basic ${btoa("user:pass")}`]));
});
