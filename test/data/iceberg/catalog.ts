/** SeaweedFS, which serves S3 and an Iceberg REST catalog, and pyiceberg. Use them with a timeout of INSTALL_TIMEOUT_MS. */

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { freePort } from "../../kit/free-port.ts";
import { installConda, installPython } from "../../kit/install.ts";

const START_TIMEOUT_MS = 90_000;
const PORT_FLAGS = ["master", "volume", "filer", "s3", "admin"].flatMap((name) => [
  `${name}.port`,
  `${name}.port.grpc`,
]);

export type Catalog = Awaited<ReturnType<typeof startCatalog>>;

export function installPyiceberg(): string {
  return join(installPython("pyiceberg-snappy", "pyiceberg[pyarrow,pyiceberg-core,snappy]==0.12.0"), "python");
}

/** The catalog has the table bucket "warehouse", which is also its default prefix. */
export async function startCatalog() {
  const weed = join(installConda("seaweedfs", "seaweedfs=4.18"), "weed");
  const directory = mkdtempSync(join(tmpdir(), "volley-seaweed-"));
  const ports = new Map<string, number>();
  for (const flag of [...PORT_FLAGS, "s3.port.iceberg"]) ports.set(flag, await freePort());
  const credentials = { accessKeyId: "volley-test", secretAccessKey: "seaweed-secret-4f9c2e" };
  const s3 = { endpoint: `http://127.0.0.1:${ports.get("s3.port")}`, region: "us-east-1", credentials };
  const keys = { AWS_ACCESS_KEY_ID: credentials.accessKeyId, AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey };
  const flags = "-ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -webdav=false -admin.ui=false".split(" ");
  const env = { ...keys, HOME: directory, TMPDIR: directory };
  const args = ["mini", `-dir=${directory}`, ...flags, ...Array.from(ports, ([flag, port]) => `-${flag}=${port}`)];
  const server = spawn(weed, args, { stdio: "ignore", cwd: directory, env });
  const exited = once(server, "exit");
  const stop = async () => {
    server.kill("SIGKILL");
    await exited;
    rmSync(directory, { recursive: true });
  };
  const uri = `http://127.0.0.1:${ports.get("s3.port.iceberg")}`;
  try {
    const deadline = Date.now() + START_TIMEOUT_MS;
    while (
      !(await fetch(`${uri}/v1/config`).then(
        ({ ok }) => ok,
        () => false,
      ))
    ) {
      if (Date.now() > deadline) throw new Error("SeaweedFS did not start");
      await delay(200);
    }
    const master = `127.0.0.1:${ports.get("master.port")}.${ports.get("master.port.grpc")}`;
    const shell = promisify(execFile)(weed, ["shell", `-master=${master}`], { env, timeout: START_TIMEOUT_MS });
    shell.child.stdin!.end("s3tables.bucket -create -name warehouse -account 000000000000\n");
    await shell;
  } catch (error) {
    await stop();
    throw error;
  }
  return { uri, s3, env: { ...keys, AWS_REGION: s3.region, AWS_ENDPOINT_URL: s3.endpoint }, stop };
}

/** Writes the tables of write-with-pyiceberg.py, and the rows that pyiceberg reads from them to `expected.json`. */
export async function writeWithPyiceberg({ uri, env }: Catalog, cwd: string, tables: "guide" | "all"): Promise<void> {
  const args = ["-B", join(import.meta.dirname, "write-with-pyiceberg.py"), uri, tables];
  await promisify(execFile)(installPyiceberg(), args, { cwd, env: { ...process.env, ...env } });
}

/** Converts the rows of iceberg_rows.py, in which a float is `{ $float: text }`. */
export function parseRows<T>(json: string): T {
  return JSON.parse(json, (_, value) => (value?.$float === undefined ? value : Number(value.$float)));
}
