/** Real servers for the three cloud object stores. Start them in a hook with a timeout of INSTALL_TIMEOUT_MS. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BlobServiceClient, StorageSharedKeyCredential } from "@azure/storage-blob";
import { Storage } from "@google-cloud/storage";
import { vi } from "vitest";
import type { VolleyOptions } from "volley";
import { freePort } from "./free-port.ts";
import { installGo, installNpm } from "./install.ts";
import { startMemoryS3 } from "./memory-s3.ts";
import { startMinio } from "./minio.ts";
import { behindProxy } from "./service-proxy.ts";
import * as rules from "./service-rules.ts";

const STARTING = { timeout: 60_000, interval: 200 };

/** A server with one empty bucket named `test`. Its methods use the vendor's SDK directly, without Volley. */
export interface CloudServer {
  /** The URL of the bucket. */
  readonly root: string;
  readonly endpoint: string;
  /** Returns the options of a context, optionally with another endpoint, such as a proxy's. */
  options(endpoint?: string): Pick<VolleyOptions, "s3" | "gcs" | "azure">;
  /** The same settings as environment variables, for child processes. */
  readonly env: Record<string, string>;
  put(key: string, contents: string | Buffer): Promise<unknown>;
  get(key: string): Promise<Buffer>;
  /** Returns the sorted keys with this prefix. */
  keys(prefix: string): Promise<string[]>;
  stop(): Promise<void>;
}

export const CLOUD_SERVERS = { s3: startS3, gcs: startFakeGcs, azure: startAzurite, memory: startMemoryS3 };

/** The emulators behind the rules that make them behave as the real services are documented to. */
export const DOCUMENTED_SERVICES = {
  "s3 as documented": async () =>
    behindProxy(await startS3(), rules.optInRegion(), rules.objectLock, rules.lostAnswers()),
  "gcs as documented": async () => behindProxy(await startFakeGcs(), rules.lostAnswers()),
  "azure as documented": async () =>
    behindProxy(
      await startAzurite(),
      rules.lostAnswers(),
      rules.droppedFinalDots,
      rules.hierarchicalNamespace(),
      rules.asynchronousCopies(),
      rules.uploadsFromUrl,
    ),
  "directory bucket as documented": async () => ({
    ...(await behindProxy(await startMemoryS3(), rules.directoryBucket)),
    root: `s3://test${rules.DIRECTORY_BUCKET_SUFFIX}`,
  }),
};

async function startS3(): Promise<CloudServer> {
  const { client, options, env, stop } = await startMinio();
  const Bucket = "test";
  return {
    root: "s3://test",
    endpoint: options.endpoint,
    options: (endpoint = options.endpoint) => ({ s3: { ...options, endpoint } }),
    env,
    put: (Key, Body) => client.putObject({ Bucket, Key, Body }),
    get: async (Key) => Buffer.from(await (await client.getObject({ Bucket, Key })).Body!.transformToByteArray()),
    keys: async (Prefix) =>
      ((await client.listObjectsV2({ Bucket, Prefix })).Contents ?? []).map(({ Key }) => Key!).sort(),
    stop,
  };
}

async function startFakeGcs(): Promise<CloudServer> {
  const directory = installGo("fake-gcs-server", "github.com/fsouza/fake-gcs-server@v1.56.1");
  const port = String(await freePort());
  const url = `http://127.0.0.1:${port}`;
  const address = ["-scheme", "http", "-host", "127.0.0.1", "-port", port, "-external-url", url];
  const storage = new Storage({
    apiEndpoint: url,
    projectId: "test",
    apiKey: "test",
    retryOptions: { autoRetry: false },
  });
  const args = [...address, "-backend", "memory", "-log-level", "error"];
  const stop = await startServer(join(directory, "fake-gcs-server"), args, {}, () => storage.createBucket("test"));
  const bucket = storage.bucket("test");
  return {
    root: "gs://test",
    endpoint: url,
    options: (endpoint = url) => ({ gcs: { endpoint } }),
    env: { STORAGE_EMULATOR_HOST: url },
    put: (key, contents) => bucket.file(key).save(contents, { resumable: false }),
    get: async (key) => (await bucket.file(key).download())[0],
    keys: async (prefix) => (await bucket.getFiles({ prefix }))[0].map(({ name }) => name).sort(),
    stop,
  };
}

async function startAzurite(): Promise<CloudServer> {
  const program = join(installNpm("azurite", "azurite@3.35.0"), "azurite/dist/src/blob/main.js");
  const port = String(await freePort());
  const [account, accountKey] = ["volley", btoa("azurite-secret-4f9c2e")];
  const url = `http://127.0.0.1:${port}/${account}`;
  const credential = new StorageSharedKeyCredential(account, accountKey);
  const container = new BlobServiceClient(url, credential, { retryOptions: { maxTries: 1 } }).getContainerClient(
    "test",
  );
  const flags = ["--inMemoryPersistence", "--disableTelemetry", "--skipApiVersionCheck", "--silent"];
  const args = [program, "--blobHost", "127.0.0.1", "--blobPort", port, ...flags];
  const env = { AZURITE_ACCOUNTS: `${account}:${accountKey}` };
  const stop = await startServer(process.execPath, args, env, () => container.create());
  const connectionString = `DefaultEndpointsProtocol=http;AccountName=${account};AccountKey=${accountKey};BlobEndpoint=${url}`;
  return {
    root: `abfss://test@${account}.dfs.core.windows.net`,
    endpoint: url,
    options: (endpoint = url) => ({ azure: { endpoint, account, accountKey } }),
    env: { AZURE_STORAGE_CONNECTION_STRING: connectionString },
    put: (key, contents) => container.getBlockBlobClient(key).uploadData(Buffer.from(contents)),
    get: (key) => container.getBlobClient(key).downloadToBuffer(),
    async keys(prefix) {
      const names: string[] = [];
      for await (const { name } of container.listBlobsFlat({ prefix })) names.push(name);
      return names.sort();
    },
    stop,
  };
}

/** Repeats `createBucket` until the server answers, and returns the function that stops it. */
async function startServer(
  program: string,
  args: string[],
  env: NodeJS.ProcessEnv,
  createBucket: () => Promise<unknown>,
) {
  const server = spawn(program, args, { env, cwd: tmpdir(), stdio: "ignore" });
  const exited = once(server, "exit");
  const stop = async () => {
    server.kill("SIGKILL");
    await exited;
  };
  await vi.waitFor(createBucket, STARTING).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return stop;
}
