/** A real S3 server. Start it in a hook with a timeout of INSTALL_TIMEOUT_MS. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { S3 } from "@aws-sdk/client-s3";
import { freePort } from "./free-port.ts";
import { installConda } from "./install.ts";

const START_TIMEOUT_MS = 60_000;

export interface Minio {
  /** The `s3` option of `VolleyContext.create`. */
  readonly options: { endpoint: string; region: string; credentials: { accessKeyId: string; secretAccessKey: string } };
  /** The same settings as `AWS_*` variables, for child processes. */
  readonly env: Record<string, string>;
  /** A client for preparing and inspecting objects without Volley. */
  readonly client: S3;
  stop(): Promise<void>;
}

/** Starts MinIO on a loopback port, with one empty bucket. */
export async function startMinio(bucket = "test"): Promise<Minio> {
  const program = join(installConda("minio", "minio-server"), "minio");
  const directory = mkdtempSync(join(tmpdir(), "volley-minio-"));
  const address = `127.0.0.1:${await freePort()}`;
  const credentials = { accessKeyId: "volley-test", secretAccessKey: "minio-secret-4f9c2e" };
  const args = [
    "server",
    "--quiet",
    "--address",
    address,
    "--certs-dir",
    join(directory, "certs"),
    join(directory, "data"),
  ];
  const server = spawn(program, args, {
    stdio: "ignore",
    env: {
      HOME: directory,
      MINIO_ROOT_USER: credentials.accessKeyId,
      MINIO_ROOT_PASSWORD: credentials.secretAccessKey,
      MINIO_BROWSER: "off",
      MINIO_UPDATE: "off",
    },
  });
  const exited = once(server, "exit");
  const options = { endpoint: `http://${address}`, region: "us-east-1", credentials };
  const client = new S3({ ...options, credentials: { ...credentials }, forcePathStyle: true });
  const stop = async () => {
    client.destroy();
    server.kill("SIGKILL");
    await exited;
    rmSync(directory, { recursive: true });
  };
  try {
    await createBucketWhenReady(client, bucket);
  } catch (error) {
    await stop();
    throw error;
  }
  const env = {
    AWS_ENDPOINT_URL: options.endpoint,
    AWS_REGION: options.region,
    AWS_ACCESS_KEY_ID: credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
  };
  return { options, env, client, stop };
}

async function createBucketWhenReady(client: S3, bucket: string): Promise<unknown> {
  for (const deadline = Date.now() + START_TIMEOUT_MS; ; await delay(200)) {
    try {
      return await client.createBucket({ Bucket: bucket });
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}
