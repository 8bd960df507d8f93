/** Functions trust the certificate authorities in NODE_EXTRA_CA_CERTS, like the driver's process. */

import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, get } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { VolleyContext } from "volley";
import { Authority } from "../../kit/certificates.js";

const authority = new Authority("a company's own authority");
const directory = mkdtempSync(join(tmpdir(), "volley-authorities-"));
const file = join(directory, "authorities.pem");
const server = createServer(authority.issue({ names: ["localhost"] }), (_request, answer) => answer.end("hello"));
let url: string;

beforeAll(async () => {
  writeFileSync(file, authority.cert);
  await once(server.listen(0, "localhost"), "listening");
  url = `https://localhost:${(server.address() as AddressInfo).port}/`;
});
afterAll(() => {
  server.close();
  rmSync(directory, { recursive: true });
});

const got = (address: string) =>
  new Promise<string>((resolve, reject) => {
    get(address, { agent: false }, (answer) => resolve(text(answer))).on("error", reject);
  });
const asGlobal = fetch;

async function answers(): Promise<unknown[]> {
  const vc = await VolleyContext.create({ master: "local[1]", progress: false });
  const one = vc.parallelize([url], 1);
  const describeError = (error: unknown) => [
    String((error as { details?: { cause?: unknown } }).details?.cause ?? error),
  ];
  try {
    return [
      ...(await one
        .mapAsync(async (address) => (await fetch(address)).text())
        .collect()
        .catch(describeError)),
      ...(await one
        .mapAsync(async (address) => (await asGlobal(address)).text())
        .collect()
        .catch(describeError)),
      ...(await one
        .mapAsync((address) => got(address))
        .collect()
        .catch(describeError)),
      ...(await one.map(() => process.env["NODE_EXTRA_CA_CERTS"] ?? "none").collect()),
    ];
  } finally {
    await vc.stop();
  }
}

describe("functions on executors", () => {
  it("trust the authorities of NODE_EXTRA_CA_CERTS", async () => {
    vi.stubEnv("NODE_EXTRA_CA_CERTS", file);
    try {
      expect(await answers()).toEqual(["hello", "hello", "hello", file]);
    } finally {
      vi.unstubAllEnvs();
    }
  });

  it("trust no other authority, and keep working if the file is missing", async () => {
    vi.stubEnv("NODE_EXTRA_CA_CERTS", join(directory, "missing.pem"));
    try {
      const [first, second, third, variable] = await answers();
      expect(variable).toBe(join(directory, "missing.pem"));
      for (const answer of [first, second, third]) expect(answer).toMatch(/fetch failed|unable to verify|certificate/);
    } finally {
      vi.unstubAllEnvs();
    }
  });
});
