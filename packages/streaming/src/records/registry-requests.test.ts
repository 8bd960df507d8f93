import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import { askRegistry, schemaRegistry } from "./schema-registry.js";

it("asks through the proxy, and follows a redirect only within the registry's server", async () => {
  const hosts = new Set<string>();
  const proxy = createServer(({ url }, response) => {
    const { host, searchParams } = new URL(url!);
    hosts.add(host);
    if (searchParams.has("to")) response.writeHead(307, { location: searchParams.get("to")! }).end();
    else response.end('{"schema":"x"}');
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  vi.stubEnv("http_proxy", `127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    proxy.close().closeAllConnections();
  });
  const ask = (to: string) =>
    askRegistry(schemaRegistry({ url: "http://registry.test" }), `/?to=${to}`, { timeoutMs: 0 });

  expect(await ask("/schemas/ids/1")).toEqual({ schema: "x" });
  await expect(ask("http://other.test/")).rejects.toThrow("redirects to another server");
  expect([...hosts]).toEqual(["registry.test"]);
});
