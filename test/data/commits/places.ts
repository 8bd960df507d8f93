/** The kinds of storage in which the commits test can stop a writer before any of its requests. */

import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, utimesSync } from "node:fs";
import files from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import os from "node:os";
import { join } from "node:path";
import { abortUpload, listOpenUploads } from "@volley/storage/cloud/uploads.js";
import { Stores } from "@volley/storage/stores.js";
import { vi } from "vitest";
import type { VolleyOptions } from "volley";
import type { CloudServer } from "../../kit/cloud-servers.ts";
import { forwardRequest } from "../../kit/forward-request.ts";

/** Is called before each request of the stopped writer. It resolves with whether the request is to be sent. */
export type Gate = (request: string) => Promise<boolean>;

export interface Place {
  readonly root: string;
  readonly options: VolleyOptions;
  /** The options of the writer whose requests pass the gate, and the function that runs its actions. */
  readonly gatedOptions: VolleyOptions;
  gated<T>(action: () => Promise<T>): Promise<T>;
  expireLeases(directory: string): Promise<void>;
  /** Does what a lifecycle rule, or the cleanup of temporary files, does to unfinished uploads. */
  abortUploads(directory: string): Promise<void>;
  stop(): Promise<void>;
}

export async function inCloud(server: CloudServer, gate: Gate): Promise<Place> {
  const { origin } = new URL(server.endpoint);
  const proxy = createServer(async (incoming, response) => {
    if (await gate(`${incoming.method} ${incoming.url}`)) forwardRequest(origin, incoming, response);
    else incoming.resume().on("end", () => response.writeHead(403).end());
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const endpoint = server.endpoint.replace(origin, `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  const { cloud } = Stores.onDriver(server.options());
  const keysIn = (directory: string) => server.keys(`${directory.slice(server.root.length + 1)}/`);
  return {
    root: server.root,
    options: server.options(),
    gatedOptions: server.options(endpoint),
    gated: (action) => action(),
    async expireLeases(directory) {
      // A real server's clock cannot be set, so the owner gets the start time of a process that has exited.
      for (const key of (await keysIn(directory)).filter((key) => key.endsWith("/claim")))
        await server.put(key, (await server.get(key)).toString().replace(/-[0-9a-f]+-/, "-1-"));
    },
    async abortUploads(directory) {
      for (const upload of await listOpenUploads(cloud, directory)) await abortUpload(cloud, upload);
      const parts = (await keysIn(directory)).filter((key) => /\/[0-9a-f-]{36}(\.\d+)?$/.test(key));
      await cloud.removeObjects(parts.map((key) => `${server.root}/${key}`));
    },
    async stop() {
      cloud.close();
      proxy.close().closeAllConnections();
      await server.stop();
    },
  };
}

const FILE_CALLS = ["link", "lstat", "mkdir", "open", "readdir", "rename", "rm", "rmdir", "unlink", "utimes"] as const;

/** The gated writer runs in this process, but under another host name, so that only its lease shows that it is alive. */
export async function onDisk(gate: Gate): Promise<Place> {
  const root = mkdtempSync(join(os.tmpdir(), "volley-commits-"));
  const isGated = new AsyncLocalStorage<true>();
  const hostname = os.hostname();
  vi.spyOn(os, "hostname").mockImplementation(() => (isGated.getStore() ? "another-host" : hostname));
  const calls = files as unknown as Record<string, (...args: unknown[]) => Promise<unknown>>;
  const originals = { ...calls };
  for (const name of FILE_CALLS)
    calls[name] = async (...args) => {
      const path = String(args[0]);
      if (isGated.getStore() && path.startsWith(root) && !(await gate(`${name} ${path}`)))
        throw Object.assign(new Error("the process is gone"), { code: "EIO" });
      return originals[name]!(...args);
    };
  return {
    root,
    options: {},
    gatedOptions: {},
    gated: (action) => isGated.run(true, action),
    async expireLeases(directory) {
      const names = readdirSync(root).includes(directory.slice(root.length + 1))
        ? readdirSync(directory, { recursive: true, withFileTypes: true })
        : [];
      const past = new Date(Date.now() - 3_600_000);
      for (const entry of names) if (entry.isDirectory()) utimesSync(join(entry.parentPath, entry.name), past, past);
    },
    async abortUploads() {},
    async stop() {
      for (const name of FILE_CALLS) calls[name] = originals[name]!;
      vi.restoreAllMocks();
      rmSync(root, { recursive: true });
    },
  };
}
