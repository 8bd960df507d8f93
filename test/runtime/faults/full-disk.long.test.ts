/**
 * Tests with full or read-only disks, using small in-memory file systems in a private mount namespace. A job that
 * cannot continue fails with an error code, other jobs continue, no partial file remains, and the next job works.
 */

import { execFile, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { PACKAGE_ENTRY } from "../../kit/script-process.js";

/** A private namespace, so the mounts disappear with the process. Not every machine lets users create one. */
const UNSHARE = ["-rm", "sh", "-c"];
const canMount = spawnSync("unshare", [...UNSHARE, "mount -t tmpfs tmpfs /tmp && umount /tmp"]).status === 0;

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "full-disk-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

/**
 * Runs a script with these disks (name to mount options) in its directory. Returns its output, one JSON value per line.
 */
async function onDisks(disks: Readonly<Record<string, string>>, body: string): Promise<unknown[]> {
  const script = `
import { readdirSync, existsSync, statfsSync, writeFileSync, rmSync, readFileSync } from "node:fs";
import { StorageLevel, VolleyContext, VolleyError } from ${JSON.stringify(PACKAGE_ENTRY)};
const say = (...what) => console.log(JSON.stringify(what));
const disk = (name) => ${JSON.stringify(directory)} + "/" + name;
const outcome = (job) => job.then((value) => value ?? "done", (error) => VolleyError.is(error) ? error.code + (/ENOSPC|EROFS/.test(error.message) ? " named" : " " + error.message) : String(error));
const start = (options) => VolleyContext.create({ master: "local-cluster[1,1,16]", progress: false, ...options });
const text = (x) => x + "-" + "abcdefghij".repeat(20);
${body}`;
  writeFileSync(join(directory, "script.mjs"), script);
  for (const name of Object.keys(disks)) mkdirSync(join(directory, name));
  const mounts = Object.entries(disks).map(
    ([name, options]) => `mount -t tmpfs -o ${options} tmpfs ${join(directory, name)}`,
  );
  const command = [...mounts, `exec "$0" ${join(directory, "script.mjs")}`].join(" && ");
  const { stdout } = await promisify(execFile)("unshare", [...UNSHARE, command, process.execPath], {
    env: { ...process.env, TMPDIR: directory },
  });
  return stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as unknown);
}

describe("a full disk", () => {
  beforeAll(() => {
    if (!canMount) throw new Error("These tests mount a tmpfs, which needs root or user namespaces.");
  });

  it("evicts cached partitions so that a job can spill, fails a job that still cannot, and lets other jobs continue", async () => {
    const output = await onDisks(
      { local: "size=40m" },
      `
const vc = await start({ localDir: disk("local") });
const rows = (count) => vc.range(0, count, 1, 8).map((x) => [x % 1000, text(x)]);
const free = () => { const { bavail, bsize } = statfsSync(disk("local")); return bavail * bsize; };
const cached = rows(240_000).persist(StorageLevel.DISK_ONLY);
say("cache", await cached.count(), await cached.count());
say("disk is full", free() < 8 << 20);
say("pushes the cache out", await outcome(rows(45_000).sortBy(([, value]) => value, { numPartitions: 2 }).count()));
say("cache again", await cached.count());
await cached.unpersist();
say("too much", await outcome(rows(500_000).groupByKey(2).map(([, values]) => new Set(values).size).sum()));
say("other job", await vc.range(0, 100, 1, 4).map((x) => [x % 3, x]).reduceByKey((a, b) => a + b).count());
await vc.stop();
say("left", readdirSync(disk("local")), free() > 39 << 20);
`,
    );
    expect(output).toEqual([
      ["cache", 240_000, 240_000],
      ["disk is full", true],
      ["pushes the cache out", 45_000],
      ["cache again", 240_000],
      ["too much", "OUTPUT_FAILED named"],
      ["other job", 3],
      ["left", [], true],
    ]);
  }, 120_000);

  it("warns that a cache has no room, fails a cursor, and keeps the rows of an array in memory", async () => {
    const output = await onDisks(
      { local: "size=3m" },
      `
const vc = await start({ localDir: disk("local") });
const warnings = [];
vc.addListener({ onEvent: ({ kind, level, message }) => kind === "log" && level === "warn" && warnings.push(message) });
const warned = (pattern) => warnings.filter((message) => pattern.test(message)).length;
const cached = vc.range(0, 200_000, 1, 8).map(text).persist(StorageLevel.MEMORY_AND_DISK);
say("cache", await cached.count(), await cached.count());
await cached.unpersist();
function* rows() { for (let x = 0; x < 200_000; x++) yield text(x); }
say("cursor", await outcome(vc.fromAsyncIterable(rows).count()));
say("array", await vc.parallelize([...rows()], 8).count());
await vc.stop();
say("warnings", warned(/cached partitions cannot be written/), warned(/stay in the driver's memory/));
`,
    );
    expect(output).toEqual([
      ["cache", 200_000, 200_000],
      ["cursor", "OUTPUT_FAILED named"],
      ["array", 200_000],
      ["warnings", 1, 1],
    ]);
  }, 120_000);

  it("fails a save and a checkpoint and leaves no partial files", async () => {
    const output = await onDisks(
      { out: "size=3m" },
      `
const vc = await start({});
const rows = vc.range(0, 40_000, 1, 4).map(text);
say("text", await outcome(rows.saveAsTextFile(disk("out/text"))), readdirSync(disk("out")));
say("objects", await outcome(rows.map((x) => ({ x })).saveAsObjectFile(disk("out/objects"))), readdirSync(disk("out")));
vc.setCheckpointDir(disk("out"));
const checkpointed = vc.range(0, 40_000, 1, 4).map((x) => text(x * 7 % 40_000));
checkpointed.checkpoint();
say("checkpoint", await outcome(checkpointed.count()), readdirSync(disk("out"), { recursive: true }).filter((name) => /part|_/.test(name)));
say("lineage is there", checkpointed.isCheckpointed, (await vc.range(0, 10, 1, 2).sum()));
const few = vc.range(0, 1_000, 1, 2).map(text);
say("small", await outcome(few.saveAsTextFile(disk("out/text"))), await vc.textFile(disk("out/text")).count());
await vc.stop();
`,
    );
    expect(output).toEqual([
      ["text", "OUTPUT_FAILED named", []],
      ["objects", "OUTPUT_FAILED named", []],
      ["checkpoint", "OUTPUT_FAILED named", []],
      ["lineage is there", false, 45],
      ["small", { rows: 1_000, files: 2, bytes: 204_890 }, 1_000],
    ]);
  }, 120_000);

  it("truncates the event log without affecting jobs", async () => {
    const output = await onDisks(
      { log: "size=64k" },
      `
let warnings = 0;
process.on("warning", () => warnings++);
const vc = await start({ eventLogDir: disk("log") });
for (let round = 0; round < 12; round++) if ((await vc.range(0, 400, 1, 40).map((x) => x + round).count()) !== 400) throw new Error("wrong");
await vc.stop();
const [name] = readdirSync(disk("log"));
say("told", warnings, readFileSync(disk("log/" + name)).length <= 64 << 10);
`,
    );
    expect(output).toEqual([["told", 1, true]]);
  }, 60_000);

  it("or a read-only one fails a save immediately, and a context that uses it as localDir", async () => {
    const output = await onDisks(
      { out: "ro,size=1m" },
      `
const vc = await start({});
say("save", await outcome(vc.range(0, 10, 1, 2).map(text).saveAsTextFile(disk("out/text"))));
await vc.stop();
say("local", await outcome(start({ localDir: disk("out") }).then(async (vc) => { const sum = await vc.range(0, 10, 1, 2).sum(); await vc.stop(); return sum; })));
`,
    );
    expect(output[0]).toEqual(["save", "OUTPUT_FAILED named"]);
    expect((output[1] as string[])[1]).toMatch(/^(INVALID_OPTION|NO_EXECUTORS)/);
  }, 60_000);
});
