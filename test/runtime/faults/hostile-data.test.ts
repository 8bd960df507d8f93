/** Text from data or from an executor never chooses what the driver opens, and cannot control the user's terminal. */

import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { inspect } from "node:util";
import { runInThisContext } from "node:vm";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext } from "volley";
import { warnOnce, withChecksum } from "volley/internal";
import { SqlSession } from "volley/sql";
import { fileSource, foreachBatch, memorySink, readStream } from "volley/streaming";
import { writeDeltaLog } from "../../data/delta/kit.ts";
import { failureOf } from "../../data/formats/kit.ts";
import { freePort } from "../../kit/free-port.ts";
import { sendRaw } from "../../kit/raw-http.ts";

const PRIVATE = ["text that stays", "on the driver"].join(" ");
const root = mkdtempSync(join(tmpdir(), "volley-hostile-data-"));
const metricsPort = await freePort();
const vc = await VolleyContext.create({
  master: "local[1]",
  maxTaskAttempts: 1,
  logLevel: "warn",
  metricsPort,
  metricsHost: "127.0.0.1",
  allowedHosts: ["driver.example.com"],
});
afterAll(async () => {
  await vc.stop();
  rmSync(root, { recursive: true });
});

function plant(path: string, contents: string | Uint8Array): string {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), contents);
  return join(root, path);
}

describe("a Delta log", async () => {
  const outside = join(root, "table-outside");
  await vc.parallelize([{ name: PRIVATE }], 1).saveAsParquetFile(outside);
  const part = readdirSync(outside).find((name) => name.endsWith(".parquet"))!;
  const file = join(outside, part);
  const table = join(root, "table");
  cpSync(file, join(table, part));
  symlinkSync(file, join(table, "link.parquet"));
  symlinkSync(outside, join(table, "linked"));
  const vector = { sizeInBytes: 1, cardinality: 1 };

  it.each([
    ["an absolute path", { path: file }],
    ["a URL", { path: pathToFileURL(file).href }],
    ["a parent directory", { path: `../table-outside/${part}` }],
    ["an escaped parent directory", { path: `%2e%2e%2ftable-outside/${part}` }],
    ["a link to a file", { path: "link.parquet" }],
    ["a link to a directory", { path: `linked/${part}` }],
    ["a file that does not exist", { path: join(root, "missing") }],
    ["an object in S3", { path: "s3://bucket/part-0.parquet" }],
    ["a deletion vector", { path: part, deletionVector: { ...vector, storageType: "p", pathOrInlineDv: file } }],
    [
      "the prefix of a deletion vector",
      { path: part, deletionVector: { ...vector, storageType: "u", pathOrInlineDv: `../x${"0".repeat(20)}` } },
    ],
  ])("cannot leave the table through %s", async (_, add) => {
    const { code, message } = await failureOf(vc.deltaTable(writeDeltaLog(table, add)).collect());
    expect([code, message]).toEqual(["PATH_NOT_ALLOWED", expect.stringContaining("allowedRoots")]);
  });

  it("can name the files under allowedRoots, also in SQL", async () => {
    writeDeltaLog(table, { path: file });
    const session = await SqlSession.create(vc);
    await expect(session.read.delta(table).collect()).rejects.toMatchObject({ code: "PATH_NOT_ALLOWED" });
    const options = { allowedRoots: [pathToFileURL(outside)] };
    expect(await session.read.delta(table, options).collect()).toEqual([{ name: PRIVATE }]);
    expect(await vc.deltaTable(table, options).collect()).toEqual([{ name: PRIVATE }]);
  });

  it("is read through a link that the program names", async () => {
    symlinkSync(writeDeltaLog(table, { path: part }), join(root, "current"));
    expect(await vc.deltaTable(join(root, "current")).count()).toBe(1);
  });
});

describe("an error", () => {
  const map = { version: 3, sources: ["only-in-the-map.ts"], mappings: "AAAA" };
  plant("private.js.map", JSON.stringify(map));
  const privateFile = plant("private.js", `${PRIVATE}\n//# sourceMappingURL=private.js.map`);
  const frame = `    at read (${privateFile}:1:1)`;

  it("points at the function although its message looks like a stack frame", async () => {
    const rows = vc.parallelize([`12\n${frame}`], 1).map((row) => {
      throw new Error(`not a number: ${row}`);
    });
    const error = await failureOf(rows.count());
    expect(error.details.place?.file).toBe(import.meta.filename);
    expect(error.details.codeFrame).toContain("throw new Error(");
    expect(inspect(error)).not.toContain(PRIVATE);
  });

  it("neither quotes a file that a forged stack names, nor reads its source map", async () => {
    const rows = vc.parallelize([frame], 1).map((row) => {
      throw Object.assign(new Error("forged"), { stack: `Error: forged\n${row}` });
    });
    const error = await failureOf(rows.count());
    expect(inspect(error)).toContain(`${privateFile}:1:1`);
    expect(inspect(error)).not.toMatch(new RegExp(`${PRIVATE}|only-in-the-map`));
  });
});

it("a profile does not read the source map of a file that a task names", async () => {
  plant("profiled.js.map", JSON.stringify({ version: 3, sources: ["only-in-the-map.ts"], mappings: "AAAA" }));
  const filename = plant("profiled.js", "\n//# sourceMappingURL=profiled.js.map");
  const profileFile = join(root, "tasks.cpuprofile");
  await using profiled = await VolleyContext.create({ master: "local[1]", profileFile });
  const busy = "(function busy() { for (const end = Date.now() + 300; Date.now() < end; ); })()";
  await profiled.range(1).foreach(() => runInThisContext(busy, { filename }));
  await profiled.stop();
  expect(readFileSync(profileFile, "utf8")).toContain(filename);
  expect(readFileSync(profileFile, "utf8")).not.toContain("only-in-the-map");
});

it("terminal escapes are removed from errors and warnings", async () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const input = vc.parallelize(["a\x1b]0;title\x07\x1b[2J\x9b1m\rb"], 1);
  await input.foreach((row) => warnOnce("LIBRARY_ADVICE", `strange ${row}`));
  const rows = input.map((row) => {
    const cause = new Error(`inner ${row}`);
    throw Object.assign(new Error(`bad ${row}`, { cause }), { stack: `Error\n    at ${row} (/${row}.js:1:1)` });
  });
  const error = await failureOf(rows.count());
  await expect.poll(() => write.mock.calls.join()).toContain("strange ab");
  expect(inspect(error)).toMatch(/bad ab.*inner ab/s);
  expect([inspect(error), error.stack, ...write.mock.calls.map(([text]) => text)].join()).not.toMatch(/(?!\n)\p{Cc}/u);
});

it("the log of a streaming checkpoint cannot name a file outside the source", async () => {
  const lines = readStream(vc, fileSource(dirname(plant("input/1", "a\n"))));
  const options = { checkpointLocation: join(root, "checkpoint"), trigger: { availableNow: true } } as const;
  const failing = foreachBatch(() => Promise.reject(new Error("the batch stays open")));
  await expect((await lines.writeStream({ ...options, sink: failing })).awaitTermination()).rejects.toThrow();

  const [entry] = readdirSync(join(root, "checkpoint/sources/0"));
  const forged = { files: [{ path: plant("private.txt", PRIVATE) }], earlier: [] };
  plant(`checkpoint/sources/0/${entry}`, withChecksum([Buffer.from(JSON.stringify(forged))]));
  const sink = memorySink<string>();
  const restarted = lines.writeStream({ ...options, sink }).then((query) => query.awaitTermination());
  await expect(restarted).rejects.toThrow("fileSource cannot read");
  expect(sink.batches).toEqual([]);
});

it.each([
  ["Host: 10.1.2.3:9464", 200],
  ["Host: [fd00::1]:9464", 200],
  ["Host: volley-driver", 200],
  ["Host: volley-driver.jobs.svc:9464", 200],
  ["Host: volley-driver.jobs.svc.cluster.local.:9464", 200],
  ["Host: Driver.Example.com:9464", 200],
  ["Host: attacker.example.com:9464", 421],
  ["Host: jobs.svc.example.com", 421],
  ["Host: 127.0.0.1.example.com", 421],
  ["Host: 127.0.0.1\r\nOrigin: https://example.com", 403],
])("metricsPort answers %j with %i", async (headers, status) => {
  const response = await sendRaw(metricsPort, `GET /metrics HTTP/1.1\r\n${headers}\r\nConnection: close\r\n\r\n`);
  expect(response.status).toBe(status);
});
