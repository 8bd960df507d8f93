/** Attacks on the driver of a cluster by a host that has the secret and has registered as an executor. */

import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { decodeFrames, encodeFrames, FRAMES_TYPE } from "@volley/engine/wire/frames.js";
import { WIRE_VERSION } from "@volley/engine/wire/messages.js";
import { requestHeaders } from "@volley/engine/wire/request-headers.js";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext } from "volley";
import { fileSystem, saveFiles } from "volley/extend";
import { fileSource, memorySink, readStream } from "volley/streaming";
import { writeDeltaLog } from "../data/delta/kit.ts";
import { freePort } from "../kit/free-port.ts";
import { type BootProcess, boot } from "./boot-process.js";

const SECRET = "a-secret-of-more-than-thirty-two-characters";
const PRIVATE = "text that stays on the driver";
const DIST = fileURLToPath(new URL("../../packages/volley/dist", import.meta.url));

let directory: string;
let privateFile: string;
let vc: VolleyContext;
let headers: Record<string, string>;
let identity: { executorId: string; incarnation: string };
const executors: BootProcess[] = [];

function post(path: string, body: object): Promise<Response> {
  const init = { headers: { ...headers, "content-type": "application/json" }, body: JSON.stringify(body) };
  return fetch(`http://${vc.driverAddress}${path}`, { method: "POST", ...init });
}

async function json<T = Record<string, unknown>>(path: string, body: object): Promise<T> {
  return (await (await post(path, body)).json()) as T;
}

/** Returns the contents of all archives that the driver offers for a module. */
async function download(from: string, specifier?: string): Promise<string> {
  const { archives } = await json<{ archives: { hash: string }[] }>("/v1/code", { from, specifier });
  const contents = archives.map(async ({ hash }) => {
    const response = await fetch(`http://${vc.driverAddress}/v1/archives/${hash}`, { headers });
    return gunzipSync(await response.arrayBuffer()).toString();
  });
  return (await Promise.all(contents)).join("");
}

/** Returns the code of the failure, if there is one. */
async function write(path: string, text: string, signature?: string): Promise<string | undefined> {
  const operation =
    signature === undefined ? { op: "write", start: 0, isLast: true } : { op: "writeObject", signature };
  const request = JSON.stringify({ ...operation, path });
  const body = Buffer.concat(encodeFrames(request, [Buffer.from(text)]));
  const init = { method: "POST", headers: { ...headers, "content-type": FRAMES_TYPE }, body };
  const response = await fetch(`http://${vc.driverAddress}/v1/files`, init);
  return JSON.parse(decodeFrames(new Uint8Array(await response.arrayBuffer())).json).failure?.code;
}

function plant(path: string, text: string): string {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), text);
  return join(directory, path);
}

/** Replaces the attacker by a real executor, for attacks from within a task. */
async function startRealExecutor(options: object = {}): Promise<void> {
  await post("/v1/exit", { ...identity, detail: "replaced", isOutOfMemory: false });
  executors.push(boot({ driver: vc.driverAddress, insecure: true, dir: join(directory, "work"), ...options }));
  executors.at(-1)!.child.stdin!.write(`${SECRET}\n`);
}

/** Replaces the attacker by a real executor, and returns a function that returns all that the driver has sent to it. */
async function startTappedExecutor(): Promise<() => string> {
  const port = await freePort();
  const chunks: Buffer[] = [];
  const tap = createServer((driver) => {
    const executor = connect(port, "127.0.0.1").on("error", () => driver.destroy());
    driver.on("data", (chunk: Buffer) => chunks.push(chunk)).on("error", () => executor.destroy());
    driver.pipe(executor).pipe(driver);
  });
  await once(tap.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void tap.close());
  await startRealExecutor({ port, advertisePort: (tap.address() as AddressInfo).port });
  return () => Buffer.concat(chunks).toString("latin1");
}

beforeEach(async () => {
  directory = realpathSync(mkdtempSync(join(tmpdir(), "hostile-executor-")));
  privateFile = plant("private.txt", PRIVATE);
  vi.stubEnv("AWS_ACCESS_KEY_ID", "an-id").stubEnv("AWS_SECRET_ACCESS_KEY", PRIVATE).stubEnv("AWS_REGION", "eu-west-1");
  const network = { master: "external", driverHost: "127.0.0.1", secret: SECRET, insecure: true };
  vc = await VolleyContext.create({ ...network, executorMemoryMiB: 256, progress: false, logLevel: "silent" });
  headers = { authorization: `Bearer ${SECRET}` };
  const { executorId, incarnation } = await json<typeof identity>("/v1/join", { nodeVersion: process.versions.node });
  identity = { executorId, incarnation };
  headers = requestHeaders({ applicationId: vc.applicationId, secret: SECRET }, incarnation);
  const offer = { host: "127.0.0.1", port: 5000, slots: 1, memoryBytes: 1, pid: 1 };
  expect((await post("/v1/register", { wireVersion: WIRE_VERSION, ...identity, ...offer })).status).toBe(200);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await vc.stop();
  await Promise.all(executors.splice(0).map(({ child, ended }) => child.stdin!.end() && ended));
  rmSync(directory, { recursive: true });
});

it("gets Volley's own peers, but no module by a path that leaves Volley's directory", async () => {
  plant("planted/node_modules/pg/index.js", `/* ${PRIVATE} */`);
  const planted = plant("planted/part.js", `import ${JSON.stringify(privateFile)};`);
  plant("planted/package.json", JSON.stringify({ name: "pg", exports: "./part.js" }));
  const from = `${DIST}/${relative(DIST, planted)}`;
  expect(await download(`${DIST}/index.js`, "pg")).toContain("node_modules/pg/package.json");
  for (const specifier of ["pg", `pg/${relative(join(DIST, "x"), privateFile)}`, "./part.js", privateFile])
    for (const importer of [from, planted, `${DIST}/index.js`])
      expect(await download(importer, specifier)).not.toContain(PRIVATE);
});

it("can write data to a running save, but no module, and nothing elsewhere", async () => {
  const output = join(directory, "out");
  const controller = new AbortController();
  const saving = vc.range(0, 10).saveAsTextFile(output, { signal: controller.signal });
  const temporary = join(output, "_temporary");
  await expect.poll(() => existsSync(temporary) && readdirSync(temporary).length).toBe(1);
  const staging = join(temporary, readdirSync(temporary)[0]!);
  expect(await write(join(staging, "part-00000.task-0"), "1\n")).toBeUndefined();
  for (const name of ["part.js", "part.mts", "package.json", "../../../private.txt"])
    expect(await write(`${staging}/${name}`, "planted")).toBe("UNAUTHORIZED");
  expect(await write(privateFile, "planted")).toBe("UNAUTHORIZED");
  controller.abort();
  await expect(saving).rejects.toMatchObject({ code: "CANCELLED" });
  expect(await write(join(staging, "part-00001.task-1"), "late")).toBe("UNAUTHORIZED");
});

it("does not get what a file in the output of a save imports, when the program adds that output", async () => {
  plant("model/part.js", `import ${JSON.stringify(privateFile)};`);
  plant("model/_SUCCESS", "");
  vc.addFile(join(directory, "model"));
  const received = await download("");
  expect([received.includes("model/part.js"), received.includes(PRIVATE)]).toEqual([true, false]);
});

it("can write the state of a streaming query, but not the log that names the query's input files", async () => {
  const received = await startTappedExecutor();
  const checkpointLocation = join(directory, "checkpoint");
  const lines = readStream(vc, fileSource(dirname(plant("input/1", "a\n"))));
  const options = { sink: memorySink(), checkpointLocation, trigger: { availableNow: true } } as const;
  await (await lines.dropDuplicates((line) => line).writeStream(options)).awaitTermination();

  const incarnation = /x-volley-incarnation: (.*)\r/.exec(received())![1]!;
  headers = requestHeaders({ applicationId: vc.applicationId, secret: SECRET }, incarnation);
  const signatures = [checkpointLocation, join(checkpointLocation, "state")]
    .map((path) => fileSystem(vc).directory(path).handle.signature!)
    .filter((signature) => received().includes(signature));
  expect(signatures).toHaveLength(1);
  expect(await write(join(checkpointLocation, "state/forged"), "", signatures[0])).toBeUndefined();
  for (const name of ["sources/0/0-0", "offsets/1", "commits/0", "metadata"])
    expect(await write(join(checkpointLocation, name), privateFile, signatures[0])).toBe("UNAUTHORIZED");
});

it("cannot have the driver commit a file under the name of a module", async () => {
  await startRealExecutor();
  const saving = saveFiles(vc.range(0, 1, 1, 1), join(directory, "out"), (_batches, output) => {
    output.create({ extension: ".js" }).write(Uint8Array.of(59), 1);
  });
  await expect(saving).rejects.toMatchObject({ code: "OUTPUT_FAILED" });
  expect(existsSync(join(directory, "out"))).toBe(false);
});

it("gets the credentials for S3 only after the program has used S3", async () => {
  expect(await json("/v1/s3", {})).toEqual({ unavailable: expect.stringContaining("s3://") });
  fileSystem(vc).directory("s3://bucket/state");
  expect(await json("/v1/s3", {})).toMatchObject({ credentials: { secretAccessKey: PRIVATE } });
  for (const other of ["/v1/gcs", "/v1/azure"])
    expect(await json(other, {})).toEqual({ unavailable: expect.stringContaining("until a job reads") });
});

it("gets no credentials for S3 because a table's log names an object", async () => {
  const received = await startTappedExecutor();
  const table = writeDeltaLog(join(directory, "table"), { path: "s3://bucket/part-0.parquet" });
  await expect(vc.deltaTable(table).count()).rejects.toMatchObject({ code: "PATH_NOT_ALLOWED" });
  const incarnation = /x-volley-incarnation: (.*)\r/.exec(received())![1]!;
  headers = requestHeaders({ applicationId: vc.applicationId, secret: SECRET }, incarnation);
  expect(await json("/v1/s3", {})).toEqual({ unavailable: expect.stringContaining("s3://") });
});

it("gets nothing once it has been declared lost", async () => {
  await post("/v1/exit", { ...identity, detail: "gone", isOutOfMemory: false });
  for (const path of ["/v1/s3", "/v1/code"]) expect(await json(path, {})).toMatchObject({ code: "EXECUTOR_LOST" });
});

it("does not get a variable because a row has a field of that name", async () => {
  vi.stubEnv("NAMED", "named");
  await startRealExecutor();
  const seen = vc.parallelize([{ env: { AWS_SECRET_ACCESS_KEY: "a field" } }], 1).map((row) => {
    return [row.env.AWS_SECRET_ACCESS_KEY, process.env["NAMED"], Object.values(process.env).includes(PRIVATE)];
  });
  expect(await seen.collect()).toEqual([["a field", "named", false]]);
});
