/** A log is rotated in each of the ways that the manual of logrotate 3.21 describes, and its stream has each line once. */

import * as fs from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { fileSource, foreachBatch, memorySink, readStream } from "volley/streaming";
import { expectRefusal, warningsOf } from "../kit/warnings.ts";
import { AVAILABLE_NOW, allRows, sharedContext, sorted, temporaryDirectories } from "./kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();
const DOWN = foreachBatch(() => Promise.reject(new Error("down")));

/** `directives` are those of logrotate. Each call of `load` is a new query on the same checkpoint. */
function newLog(directives: string, name = "app.log") {
  const has = (directive: string) => directives.split(" ").includes(directive);
  const [directory, checkpointLocation] = [newDirectory(), newDirectory()];
  const path = join(directory, name);
  const nameOf = (suffix: string) => (has("extension") ? path.replace(/\.\w+$/, `${suffix}$&`) : path + suffix);
  const written: string[] = [];
  let rotations = 0;

  function compress(file: string) {
    fs.writeFileSync(`${file}.gz`, gzipSync(fs.readFileSync(file)));
    fs.rmSync(file);
  }
  function rotate() {
    const nameAt = (rotation: number) => nameOf(has("dateext") ? `-2026030${rotation}` : ".1");
    if (has("delaycompress") && rotations > 0) compress(nameAt(rotations));
    for (let n = rotations; n > 0; n--) {
      for (const end of ["", ".gz"])
        if (fs.existsSync(nameOf(`.${n}`) + end)) fs.renameSync(nameOf(`.${n}`) + end, nameOf(`.${n + 1}`) + end);
    }
    const rotated = nameAt(++rotations);
    if (has("create")) fs.renameSync(path, rotated);
    else fs.copyFileSync(path, rotated);
    if (!has("copy")) fs.writeFileSync(path, "");
    if (has("compress") && !has("delaycompress")) compress(rotated);
  }
  function write(line = `line ${written.length}`) {
    written.push(line);
    fs.appendFileSync(path, `${line}\n`);
  }
  async function load({ pattern = "", sink = memorySink(), transform = (rows) => rows, ...options } = {}) {
    const rows = transform(readStream(context(), fileSource(join(directory, pattern), options)));
    await (await rows.writeStream({ sink, checkpointLocation, trigger: AVAILABLE_NOW })).awaitTermination();
    return sorted(allRows(sink));
  }
  return { path, written, write, rotate, load };
}

it.each([
  "create",
  "create compress",
  "create compress delaycompress",
  "create compress delaycompress dateext",
  "create compress delaycompress extension",
  "copytruncate",
  "copytruncate compress dateext extension",
  "copytruncate compress delaycompress",
  "copy",
  "copy compress delaycompress",
])("has each line once with %s", async (directives) => {
  const warnings = warningsOf(context());
  const { written, write, rotate, load } = newLog(directives);
  const lines = [];
  // A rotation comes before the first run, with and without unread lines, and twice between two runs.
  for (const steps of ["wrw", "r", "w", "wrw", "wrwrw", ""]) {
    for (const step of steps) step === "w" ? write() : rotate();
    lines.push(...(await load()));
  }
  expect([sorted(lines), warnings]).toEqual([sorted(written), []]);
});

it.each(["create", "create compress"])("reads a new log that begins like the old one, with %s", async (directives) => {
  const { write, rotate, load } = newLog(directives);
  write("started");
  await load();
  rotate();
  write("started");
  expect(await load()).toEqual(["started"]);
});

it.each(["copytruncate", "create compress"])("reads the banner of each new log, with %s", async (directives) => {
  const { written, write, rotate, load } = newLog(directives);
  const lines = [];
  for (let day = 0; day < 3; day++) {
    write("started");
    lines.push(...(await load()));
    write();
    rotate();
  }
  expect(sorted([...lines, ...(await load())])).toEqual(sorted(written));
});

it("keeps daily files apart that begin alike", async () => {
  const { path, write, load } = newLog("", "stock-2026-03-01.txt");
  write("tea");
  await load();
  fs.rmSync(path);
  fs.writeFileSync(path.replace(/01\.txt$/, "02.txt"), "tea\nrice\n");
  expect(await load()).toEqual(["rice", "tea"]);
});

it("waits for a copy and a compressed file that are being written", async () => {
  const { path, write, load } = newLog("");
  for (const line of ["one", "two"]) write(line);
  const zipped = gzipSync("one\ntwo\n");
  fs.writeFileSync(`${path}.1`, "one\nt");
  expect(await load()).toEqual(["one", "two"]);
  fs.appendFileSync(`${path}.1`, "wo\n");
  fs.writeFileSync(`${path}.1.gz`, zipped.subarray(0, 15));
  write("three");
  expect(await load()).toEqual(["three"]);
  fs.writeFileSync(`${path}.1.gz`, zipped);
  fs.rmSync(`${path}.1`);
  fs.rmSync(path);
  expect(await load()).toEqual([]);
});

it("compares a large log by its samples, and reads its rest in one batch of many", async () => {
  const { path, write, rotate, load } = newLog("copytruncate compress");
  fs.writeFileSync(path, Array.from({ length: 300 }, (_, n) => `${n}`.padEnd(9_999, "x")).join("\n"));
  write("");
  await load();
  write("unread");
  rotate();
  write("new");
  expect(await load({ maxFilesPerTrigger: 1 })).toEqual(["new", "unread"]);
});

it.each(["csv", "json"])("reads the unread records of a compressed %s log, as rows and as a frame", async (format) => {
  const session = await SqlSession.create(context());
  for (const transform of [(rows) => rows, (rows) => rows.toDF(session, { name: "varchar" })]) {
    const { write, rotate, load } = newLog("create compress", `app.${format}`);
    const add = (name) => write(format === "csv" ? name : JSON.stringify({ name }));
    if (format === "csv") write("name");
    add("ada");
    await load({ format, transform });
    add("bo");
    rotate();
    if (format === "csv") write("name");
    add("cy");
    const rows = await load({ format, transform });
    expect(rows.map(({ name }) => name).sort()).toEqual(["bo", "cy"]);
  }
});

it.each(["create compress", "copytruncate"])("repeats an unfinished batch after %s", async (directives) => {
  const { write, rotate, load } = newLog(directives);
  write("1");
  await load();
  write("2");
  await expect(load({ sink: DOWN })).rejects.toThrow("down");
  write("3");
  rotate();
  write("4");
  const sink = memorySink();
  await load({ sink });
  expect(sink.batches.map(({ rows }) => sorted(rows))).toEqual([["2"], ["3", "4"]]);
});

it.each(["create", "copytruncate"])(
  "follows a log that is rotated while its tasks read it, with %s",
  async (directive) => {
    const { path, load } = newLog(directive);
    // The lines fill several chunks, and later tasks open the file after the rotation.
    fs.writeFileSync(path, [..."123456"].map((digit) => `${digit.repeat(1 << 20)}\n`).join(""));
    const transform = (lines) =>
      lines.map((line) => {
        if (line[0] === "1" && !fs.existsSync(`${path}.1`)) {
          if (directive === "create") fs.renameSync(path, `${path}.1`);
          else fs.copyFileSync(path, `${path}.1`);
          fs.writeFileSync(path, "7\n");
        }
        return line[0];
      });
    expect([...(await load({ transform })), ...(await load({ transform }))].join("")).toBe("1234567");
  },
);

it("reads what copytruncate has kept of an unfinished batch", async () => {
  const { path, write, load } = newLog("");
  write("1");
  await load();
  write("2");
  fs.copyFileSync(path, `${path}.1`);
  write("lost by the rotation");
  await expect(load({ sink: DOWN })).rejects.toThrow("down");
  fs.writeFileSync(path, "3\n");
  expect(await load()).toEqual(["2", "3"]);
});

describe("a pattern that the rotated files do not match", () => {
  const pattern = "*.log";

  it.each(["create", "create compress", "copytruncate"])("fails for unread lines after %s", async (directives) => {
    const warnings = warningsOf(context());
    const { write, rotate, load } = newLog(directives);
    write("1");
    await load({ pattern });
    rotate();
    write("two");
    expect([await load({ pattern }), warnings]).toEqual([["two"], []]);
    write("3");
    rotate();
    write("4");
    await expectRefusal("STREAM_FILE_GROWN", load({ pattern }), "app.log.1", "*.log*");
    expect(await load({ pattern: "*.log*" })).toEqual(["3", "4"]);
  });

  it("fails for a line that is written after the rotation, unless it is ignored", async () => {
    const { path, write, rotate, load } = newLog("create");
    write("1");
    await load({ pattern });
    rotate();
    write("2");
    await load({ pattern });
    fs.appendFileSync(`${path}.1`, "late\n");
    write("3");
    await expectRefusal("STREAM_FILE_GROWN", load({ pattern }), 'grownFiles: "ignore"');
    expect(await load({ pattern, grownFiles: "ignore" })).toEqual(["3"]);
  });

  it("fails for an unfinished batch", async () => {
    const { write, rotate, load } = newLog("create");
    write("1");
    await expect(load({ pattern, sink: DOWN })).rejects.toThrow("down");
    rotate();
    write("2");
    await expectRefusal("STREAM_FILE_GROWN", load({ pattern }), "app.log.1");
    expect(await load({ pattern: "*.log*" })).toEqual(["1", "2"]);
  });
});
