import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { inspect } from "node:util";
import { brotliCompressSync, gunzipSync, gzipSync } from "node:zlib";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { TaskContext, VolleyContext } from "volley";
import { fileSystem } from "volley/extend";
import { SqlSession } from "volley/sql";
import { z } from "zod";

const LINES = Array.from({ length: 200_000 }, (_, i) => `line ${i} é`);
const TEXT = Buffer.from(`${LINES.join("\n")}\n`);

const files = new Map<string, Buffer>();
let sentBytes = 0;
let failuresLeft = 0;
let cutsLeft = 0;
let wholeDownloads = 0;
let exports = 0;

/** The first segment of the path selects the server's behaviour. */
const server = createServer(({ url = "", headers }, response) => {
  const [, kind, name = "", query] = url.split(/[/?]/);
  const body = files.get(name);
  const isAllowed = query === "token=hush" && headers.authorization === `Basic ${btoa("me:hush")}`;
  if (kind === "moved") return void response.writeHead(302, { location: `/ranges/${name}` }).end();
  if (kind === "private" && !isAllowed) return void response.writeHead(403).end();
  if (failuresLeft-- > 0) return void response.writeHead(503).end();
  if (body === undefined) return void response.writeHead(404).end();
  response.setHeader("etag", `"${createHash("sha1").update(body).digest("hex")}"`);
  if ((kind === "whole" || headers.range !== "bytes=0-0") && cutsLeft-- > 0) {
    const range = headers.range?.replace("=", " ");
    if (kind === "ranges") response.writeHead(206, { "content-range": `${range}/${body.length}` });
    return void response.write(body.subarray(0, kind === "ranges" ? 9 : 1e6 / (cutsLeft + 1)), () =>
      response.destroy(),
    );
  }
  if (kind === "half") {
    const whole = (query === "br" ? brotliCompressSync : gzipSync)(body);
    return void response.writeHead(200, { "content-encoding": query }).end(whole.subarray(0, whole.length >> 1));
  }
  if (kind === "private" && name === "encoded.txt")
    return void response.writeHead(200, { "content-encoding": "gzip" }).end(body);
  if (kind === "transcoded")
    return void response.writeHead(200, { "x-goog-stored-content-encoding": "gzip" }).end(gunzipSync(body));
  if (kind === "encoded" || kind === "encodedAgain")
    return void response.writeHead(200, { "content-encoding": "gzip" }).end(kind === "encoded" ? body : gzipSync(body));
  if (kind === "fickle" && headers.range === undefined) wholeDownloads++;
  if (kind === "fickle" && !headers.range?.startsWith("bytes=0-")) return void response.end(body);
  if (kind === "generated") return void response.end(`n\n${"1".repeat(++exports)}\n`);
  if (kind === "refusing") return void (headers.range ? response.writeHead(416).end() : response.end(body));
  if (kind === "whole") return void response.end(body);
  if (kind === "chunked") return void response.writeHead(200).end(body);
  const [start = 0, last = 0] = (headers.range ?? "").slice("bytes=".length).split("-").map(Number);
  if (start >= body.length) return void response.writeHead(416, { "content-range": `bytes */${body.length}` }).end();
  const part = body.subarray(start, last + 1);
  sentBytes += part.length;
  response.writeHead(206, { "content-range": `bytes ${start}-${start + part.length - 1}/${body.length}` }).end(part);
});

let vc: VolleyContext;
let host: string;

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent" });
});

beforeEach(() => {
  files.set("a.txt", TEXT).set("b.txt.gz", gzipSync("x\ny\n")).set("empty", Buffer.alloc(0));
  sentBytes = 0;
});

afterAll(async () => {
  await vc.stop();
  server.close().closeAllConnections();
});

it("splits a file into ranges, and downloads little more than the file", async () => {
  const lines = vc.textFile(`http://${host}/moved/a.txt`, 4);
  expect((await lines.collect()).join()).toBe(LINES.join());
  expect(await lines.getNumPartitions()).toBe(4);
  expect(sentBytes).toBeLessThan(1.1 * TEXT.length);
});

it.each(["whole", "chunked"])("reads a %s response in one partition", async (kind) => {
  const url = `http://${host}/${kind}/a.txt`;
  const lines = vc.textFile(url, 4);
  expect([await lines.count(), await lines.getNumPartitions()]).toEqual([LINES.length, 1]);
  const [file] = await fileSystem(vc).listFiles(url);
  expect(Buffer.from(await fileSystem(vc).readRange(file!, 100_000, 50))).toEqual(TEXT.subarray(100_000, 100_050));
});

it("downloads the file once for each task if the server starts to ignore ranges", async () => {
  const url = `http://${host}/fickle/a.txt`;
  expect((await vc.textFile(url, 2).collect()).join()).toBe(LINES.join());
  expect(wholeDownloads).toBe(2);
});

it.each(["encoded", "transcoded", "encodedAgain"])("decompresses a .gz file once if it is %s", async (kind) => {
  expect(await vc.textFile(`http://${host}/${kind}/b.txt.gz`).collect()).toEqual(["x", "y"]);
});

it.each(["gzip", "br"])("refuses a body that is cut short inside its %s encoding", async (encoding) => {
  files.set("short.txt", TEXT.subarray(0, 50_000));
  const url = `http://${host}/half/short.txt?${encoding}`;
  // Once `fetch` fails here, encoded-body.ts is no longer needed.
  expect((await (await fetch(url)).text()).length).toBeLessThan(40_000);
  await expect(vc.textFile(url).count()).rejects.toThrow("cut short");
});

it("sends the password and the query for an encoded body", async () => {
  files.set("encoded.txt", gzipSync("x\ny\n"));
  expect(await vc.textFile(`http://me:hush@${host}/private/encoded.txt?token=hush`).collect()).toEqual(["x", "y"]);
});

it("reads compressed and empty files, and retries temporary failures", async () => {
  failuresLeft = 2;
  expect(await vc.textFile(`http://${host}/ranges/b.txt.gz?v=*`).collect()).toEqual(["x", "y"]);
  expect(await vc.textFile(`http://${host}/ranges/empty,http://${host}/whole/b.txt.gz`).collect()).toEqual(["x", "y"]);
});

it.each(["ranges", "whole"])("repeats a request that is cut off, and not its task (%s)", async (kind) => {
  cutsLeft = 4;
  const lines = vc.textFile(`http://${host}/${kind}/a.txt`, 1);
  expect((await lines.filter(() => TaskContext.get()!.attemptNumber === 0).collect()).join()).toBe(LINES.join());
  expect(cutsLeft).toBeLessThan(0);
});

it("downloads a file without ranges once, although each request would get another", async () => {
  const url = `http://${host}/generated/a.txt`;
  const rows = vc.csvFile(url);
  expect([await rows.collect(), await rows.collect()]).toEqual([[{ n: "1" }], [{ n: "1" }]]);
  const session = await SqlSession.create(vc);
  expect(await session.read.csv(url).collect()).toEqual([{ n: 11 }]);
  expect(exports).toBe(2);
});

it("reads a file whose server refuses all ranges", async () => {
  expect(await vc.textFile(`http://${host}/refusing/a.txt`).count()).toBe(LINES.length);
});

it.each(["ranges", "whole"])("takes no page of HTML for a CSV file (%s)", async (kind) => {
  files.set("login.csv", Buffer.from("\ufeff\n<!DOCTYPE html>\n<title>Sign in</title>\n"));
  const url = `http://${host}/${kind}/login.csv`;
  const { read } = await SqlSession.create(vc);
  for (const rows of [vc.csvFile(url), read.csv(url), read.csv(url, { schema: z.object({ id: z.string() }) })])
    await expect(rows.count()).rejects.toThrow("is a page of HTML");
  expect(await vc.textFile(url).count()).toBe(3);
});

it("fails without a retry if a file with ranges changes", async () => {
  const lines = vc.textFile(`http://${host}/ranges/a.txt`, 1);
  await lines.getNumPartitions();
  files.set("a.txt", Buffer.from(TEXT).fill("x", 0, 1));
  await expect(lines.count()).rejects.toMatchObject({ code: "FILE_UNREADABLE", details: { attempt: 0 } });
});

it("sends the user and the query, and shows neither", async () => {
  const lines = vc.textFile(`http://me:hush@${host}/private/b.txt.gz?token=hush`);
  expect(await lines.count()).toBe(2);
  files.delete("b.txt.gz");
  const errors = await Promise.all([
    lines.count().catch((error) => error),
    vc
      .textFile(`http://me:hush@${host}/private/a.txt?token=hush2`)
      .count()
      .catch((error) => error),
    lines.saveAsTextFile(`http://me:hush@${host}/out?token=hush`).catch((error) => error),
  ]);
  expect(errors.map((error) => error.code)).toEqual(["FILE_NOT_FOUND", "UNAUTHORIZED", "INVALID_ARGUMENT"]);
  const shown = inspect([errors, await lines.toDebugString()], { depth: 9 });
  expect(shown).not.toContain("hush");
});
