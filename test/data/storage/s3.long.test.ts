/** Reading, saving and checkpointing against a real MinIO server. */
import { type ChildProcess, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { inspect } from "node:util";
import { gzipSync } from "node:zlib";
import { globSync } from "tinyglobby";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { type SaveMode, TaskContext, VolleyContext } from "volley";
import { fileSystem, readObject, writeObject } from "volley/extend";
import { z } from "zod";
import { forwardRequest } from "../../kit/forward-request.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { appears, blockUntil, temporaryDirectory } from "../../kit/marker-files.ts";
import { type Minio, startMinio } from "../../kit/minio.ts";
import { withoutTag } from "../../kit/part-names.ts";
import { bundleScript } from "../../kit/script-process.ts";
import { expectedRows, plainRows, unpackSparkTables } from "../delta/kit.ts";
import { failureOf } from "../formats/kit.ts";
import { testSaveModes } from "./save-modes.ts";

const Bucket = "test";
let minio: Minio;
let vc: VolleyContext;
let targets = 0;

const newTarget = () => `s3://test/case-${++targets}/out`;
const keyOf = (url: string) => url.slice("s3://test/".length);
const put = (url: string, Body: string | Buffer) => minio.client.putObject({ Bucket, Key: keyOf(url), Body });
const openUploads = async () => (await minio.client.listMultipartUploads({ Bucket })).Uploads ?? [];

async function filesOf(target: string): Promise<string[]> {
  const Prefix = `${keyOf(target)}/`;
  const { Contents = [] } = await minio.client.listObjectsV2({ Bucket, Prefix });
  return Contents.map(({ Key = "" }) => Key.slice(Prefix.length)).sort();
}

/** Starts a proxy and a context that uses it as its endpoint. Both last until the current test ends. */
async function contextThrough(proxy: Server): Promise<VolleyContext> {
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const endpoint = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const other = await VolleyContext.create({ master: "local[1]", s3: { ...minio.options, endpoint } });
  onTestFinished(() => other.stop().finally(() => proxy.close().closeAllConnections()));
  return other;
}

beforeAll(async () => {
  minio = await startMinio();
  vc = await VolleyContext.create({
    master: "local-cluster[2,1,256]",
    s3: minio.options,
    logLevel: "silent",
    maxTaskAttempts: 4,
  });
}, INSTALL_TIMEOUT_MS);

afterEach(() => expect.poll(openUploads, { timeout: 20_000 }).toEqual([]));

afterAll(async () => {
  await vc?.stop();
  await minio?.stop();
});

describe("reading", () => {
  it("repeats requests that are throttled or cut off, and not their tasks", async () => {
    const base = newTarget();
    await vc.range(0, 4000, 1, 2).saveAsTextFile(base);
    const urlToCount = new Map<string, number>();
    const proxy = createServer((incoming, response) => {
      const { method, url = "" } = incoming;
      const count = urlToCount.set(url, (urlToCount.get(url) ?? 0) + 1).get(url)!;
      if (method === "GET" && count <= 4)
        return void response.writeHead(503).end("<Error><Code>SlowDown</Code></Error>");
      forwardRequest(minio.options.endpoint, incoming, response, (reply) => {
        response.writeHead(reply.statusCode!, reply.headers);
        if (count > 5 || !url.includes("part-")) reply.pipe(response);
        else reply.once("data", (bytes) => response.write(bytes.subarray(0, 9), () => response.destroy()));
      });
    });
    const other = await contextThrough(proxy);
    const firstAttempts = other.textFile(base, 1).filter(() => TaskContext.get()!.attemptNumber === 0);
    expect(await firstAttempts.map(Number).sum()).toBe(7_998_000);
  });

  it("lists files, directories, globs and lists of them", async () => {
    const base = newTarget();
    await put(`${base}/logs/`, Buffer.alloc(0));
    await put(`${base}/logs/a b+%20é.txt`, "1\n2\n");
    await put(`${base}/logs/b.txt.gz`, gzipSync("3\n"));
    await put(`${base}/logs/_hidden`, "no\n");
    await put(`${base}/deep/x/[y]/c.txt`, "4\n");
    const read = async (paths: string) => (await vc.textFile(paths).collect()).join("");
    expect(await read(`${base}/logs/`)).toBe("123");
    expect(await read(`${base}/**/*.txt`)).toBe("412");
    expect(await read(`${base}/deep/x/[y]/c.txt,${base.replace("s3:", "s3a:")}/{logs,none}/*.gz`)).toBe("43");
    await expect(read(`${base}/log`)).rejects.toThrow(`did you mean ${base}/logs`);
  });

  it("fails without a retry if an object changes", async () => {
    const url = newTarget();
    await put(url, "one\n");
    const lines = vc.textFile(url, 1);
    await lines.count();
    await put(url, "two\n");
    await expect(lines.count()).rejects.toMatchObject({ code: "FILE_UNREADABLE", details: { attempt: 0 } });
  });

  it("names a missing bucket", async () => {
    const expected = { code: "FILE_NOT_FOUND", message: expect.stringContaining("no bucket absent") };
    await expect(vc.textFile("s3://absent/a/*.txt").count()).rejects.toMatchObject(expected);
    await expect(vc.parallelize([1]).saveAsTextFile("s3://absent/out")).rejects.toMatchObject(expected);
  });

  it("reports wrong credentials without showing them", async () => {
    const credentials = { ...minio.options.credentials, secretAccessKey: "wrong".repeat(3) };
    const other = await VolleyContext.create({ master: "local[1]", s3: { ...minio.options, credentials } });
    onTestFinished(() => other.stop());
    const actions = [
      other.textFile(newTarget()).count(),
      other.parallelize([1]).saveAsTextFile(newTarget()),
      other.textFile(`s3://key:${credentials.secretAccessKey}/x@test/a`).count(),
    ];
    const errors = await Promise.all(actions.map((action) => action.catch((error) => error)));
    expect(errors.map((error) => error.code)).toEqual(["UNAUTHORIZED", "UNAUTHORIZED", "INVALID_ARGUMENT"]);
    expect(inspect(errors, { depth: 9 })).not.toContain(credentials.secretAccessKey);
  });
});

describe("saving", () => {
  testSaveModes({ context: () => vc, newTarget, filesOf });

  it("uploads a file in several parts although an executor is killed, and reads it in splits", async () => {
    const target = newTarget();
    const line = (i: number) => String(i).padStart(999, ".");
    const rows = vc.range(0, 20_000, 1, 1).map((i) => {
      if (i === 19_000 && TaskContext.get()?.attemptNumber === 0) process.kill(process.pid, "SIGKILL");
      return line(i);
    });
    await rows.saveAsTextFile(target);
    const { Body, ETag } = await minio.client.getObject({
      Bucket,
      Key: `${keyOf(target)}/${(await filesOf(target))[1]}`,
    });
    const digest = (data: string | Uint8Array) => createHash("sha1").update(data).digest("hex");
    const expected = Array.from({ length: 20_000 }, (_, i) => `${line(i)}\n`).join("");
    expect([digest(await Body!.transformToByteArray()), ETag?.slice(-3)]).toEqual([digest(expected), '-3"']);
    const numbers = vc.textFile(target, 3).map((text) => Number(text.replaceAll(".", "")));
    expect(await numbers.collect()).toEqual(Array.from({ length: 20_000 }, (_, i) => i));
  });

  it("lets one save own a target, which is incomplete until then", async () => {
    const [target, markers] = [newTarget(), temporaryDirectory()];
    const slow = vc.parallelize(["first"], 1).map((row) => {
      writeFileSync(join(markers, "started"), "");
      blockUntil(join(markers, "go"));
      return row;
    });
    const saving = slow.saveAsTextFile(target);
    await appears(join(markers, "started"));
    const second = vc.parallelize(["second"], 1);
    await expect(second.saveAsTextFile(target)).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    const waiting = second.saveAsTextFile(target, { mode: "append", signal: AbortSignal.timeout(100) });
    await expect(waiting).rejects.toMatchObject({ code: "CANCELLED" });
    await expect(vc.textFile(target).count()).rejects.toMatchObject({ code: "INPUT_INCOMPLETE" });
    writeFileSync(join(markers, "go"), "");
    await saving;
    expect(await vc.textFile(target).collect()).toEqual(["first"]);
  });

  it("stores checkpoints", async () => {
    vc.setCheckpointDir(`${newTarget()}/`);
    const squares = vc.range(0, 4, 1, 2).map((n) => n * n);
    squares.checkpoint();
    await squares.count();
    expect((await filesOf(squares.getCheckpointFile() as string)).map(withoutTag)).toEqual([
      "_SUCCESS",
      "part-00000",
      "part-00001",
    ]);
    expect(await squares.collect()).toEqual([0, 1, 4, 9]);
  });

  it("shares a directory's objects between the driver and tasks", async () => {
    const directory = fileSystem(vc).directory(newTarget());
    const created = await Promise.all([1, 2, 3, 4].map(() => directory.create("offsets/0", Uint8Array.of(7))));
    expect(created.filter(Boolean)).toHaveLength(1);
    const { handle } = directory;
    await vc.parallelize([0], 1).foreach(() => writeObject(handle, "copy", readObject(handle, "offsets/0")!));
    expect([await directory.read("copy"), await directory.list()]).toEqual([Uint8Array.of(7), ["copy", "offsets"]]);
    await directory.remove("offsets");
    expect([await directory.read("offsets/0"), await directory.list()]).toEqual([undefined, ["copy"]]);
  });
});

describe("a Delta save that fails", () => {
  const schema = z.object({ n: z.number() });

  it("aborts the uploads of the tasks that had finished", async () => {
    const [target, markers] = [newTarget(), temporaryDirectory()];
    const rows = vc.parallelize([0, 1], 2).map((n) => {
      if (n === 0) return { n };
      blockUntil(join(markers, "fail"));
      throw new Error("no such customer");
    });
    const failure = failureOf(rows.saveAsDeltaTable(target, { schema }));
    await expect.poll(openUploads, { timeout: 20_000 }).toHaveLength(1);
    writeFileSync(join(markers, "fail"), "");
    expect((await failure).message).toContain("no such customer");
    expect([await openUploads(), await filesOf(target)]).toEqual([[], []]);
  });

  it("keeps its files if the store may have accepted the commit", async () => {
    const target = newTarget();
    const proxy = createServer((incoming, response) => {
      const isCommit = incoming.method === "PUT" && incoming.url!.includes("/_delta_log/");
      const deny = (reply: IncomingMessage) => reply.resume().on("end", () => response.writeHead(403).end());
      forwardRequest(minio.options.endpoint, incoming, response, isCommit ? deny : undefined);
    });
    const other = await contextThrough(proxy);
    const error = await failureOf(other.parallelize([{ n: 1 }], 1).saveAsDeltaTable(target, { schema }));
    expect([error.code, error.message]).toEqual([
      "UNAUTHORIZED",
      expect.stringContaining("Version 0 may or may not have been committed"),
    ]);
    expect(await vc.deltaTable(target).collect()).toEqual([{ n: 1 }]);
  });
});

describe("a driver that is killed", () => {
  const OLD = ["old 1", "old 2", "old 3", "old 4"];
  const NEW = ["new 1", "new 2", "new 3"];

  /** Runs a save in another process, behind a proxy that kills the process instead of forwarding a matching request. */
  async function saveUntil(fatalRequest: RegExp, target: string, mode: SaveMode): Promise<void> {
    const directory = temporaryDirectory();
    const script = join(directory, "victim.mjs");
    await bundleScript(fileURLToPath(new URL("fixtures/save-victim.ts", import.meta.url)), script);
    const proxy = createServer((incoming, response) => {
      const { method, url } = incoming;
      if (fatalRequest.test(`${method} ${url}`)) return void victim.kill("SIGKILL");
      forwardRequest(minio.options.endpoint, incoming, response);
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    const AWS_ENDPOINT_URL = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const env = { ...process.env, ...minio.env, AWS_ENDPOINT_URL, TMPDIR: directory };
    const victim: ChildProcess = spawn(process.execPath, [script, target, mode], { env });
    let stderr = "";
    victim.stderr?.on("data", (chunk) => {
      stderr += chunk;
    });
    const [, signal] = await once(victim, "close");
    proxy.close().closeAllConnections();
    expect([signal, stderr]).toEqual(["SIGKILL", ""]);
  }

  it.each<[SaveMode, string, RegExp, string[]]>([
    ["overwrite", "before its commit", /^GET .*_SUCCESS/, OLD],
    ["overwrite", "while it completes uploads", /^POST .*part-00001.*uploadId/, OLD],
    ["overwrite", "while it deletes the old files", /^DELETE .*out\/part-00001/, NEW],
    ["append", "while it completes uploads", /^POST .*part-00001.*uploadId/, OLD],
    ["append", "after its commit", /^PUT .*_SUCCESS/, [...NEW, ...OLD]],
  ])("during an %s, %s, leaves a whole state", async (mode, _, fatalRequest, expected) => {
    const target = newTarget();
    await vc.parallelize(OLD, 4).saveAsTextFile(target);
    await saveUntil(fatalRequest, target, mode);
    expect((await vc.textFile(target).collect()).sort()).toEqual(expected);
    await vc.parallelize(["last"], 1).saveAsTextFile(target, { mode: "append" });
    expect(await filesOf(target)).toHaveLength(expected.length + 2);
  });

  it("during the commit of a new directory does not block the next save", async () => {
    const target = newTarget();
    await saveUntil(/^POST .*part-00001.*uploadId/, target, "errorIfExists");
    await vc.parallelize(["again"], 1).saveAsTextFile(target);
    expect((await filesOf(target)).map(withoutTag)).toEqual(["_SUCCESS", "part-00000"]);
  });
});

it.each(["history", "partitions"])("reads Spark's Delta table %s, and protects it from other methods", async (name) => {
  const [table, target] = [join(unpackSparkTables(temporaryDirectory()), name), newTarget()];
  for (const file of globSync("**", { cwd: table })) await put(`${target}/${file}`, readFileSync(join(table, file)));
  expect(plainRows(await vc.deltaTable(target).collect())).toEqual(expectedRows(table));
  await expect(vc.parquetFile(`${target}/*/*.parquet`).count()).rejects.toThrow("Delta Lake");
  await expect(vc.parallelize(["a"], 1).saveAsTextFile(`${target}/day=9`)).rejects.toThrow("Delta Lake");
});
