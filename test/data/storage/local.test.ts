import { spawnSync } from "node:child_process";
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { hostKey } from "@volley/storage/host/process-identity.js";
import { afterAll, beforeAll, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { testSaveModes } from "./save-modes.ts";

let vc: VolleyContext;
const root = mkdtempSync(join(tmpdir(), "volley-storage-"));
const newTarget = () => join(mkdtempSync(join(root, "case-")), "out");

beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent", maxTaskAttempts: 4 });
});

afterAll(async () => {
  await vc.stop();
  rmSync(root, { recursive: true });
});

testSaveModes({
  context: () => vc,
  newTarget,
  filesOf: async (target) =>
    readdirSync(dirname(target), { recursive: true, encoding: "utf8" })
      .filter((name) => statSync(join(dirname(target), name)).isFile())
      .map((name) => name.replace(/^out\//, ""))
      .sort(),
});

it("appends through a link to a directory of other files, and keeps its permissions", async () => {
  const [target, link] = [newTarget(), newTarget()];
  mkdirSync(target);
  chmodSync(target, 0o700);
  writeFileSync(join(target, "mine.txt"), "mine\n");
  symlinkSync(target, link);
  await vc.parallelize(["added"], 1).saveAsTextFile(link, { mode: "append" });
  expect(await vc.textFile(target).collect()).toEqual(["mine", "added"]);
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
  expect(statSync(target).mode & 0o777).toBe(0o700);
});

it("refuses to overwrite the working directory", async () => {
  // The job would fail too, so that a defect in the check cannot delete the repository.
  const failing = vc.parallelize(["{"]).map((text) => JSON.parse(text));
  await expect(failing.saveAsTextFile(".", { mode: "overwrite" })).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
});

it("reads the old contents after a process died between the two renames of an overwrite", async () => {
  const target = newTarget();
  await vc.parallelize(["old"], 1).saveAsTextFile(target);
  const staging = join(dirname(target), `.out.volley-${spawnSync("true").pid}-0-${hostKey()}-000000000000`);
  mkdirSync(join(staging, "new"), { recursive: true });
  renameSync(target, join(staging, "old"));
  expect(await vc.textFile(`${target}/part-*`).collect()).toEqual(["old"]);
});

it.each([
  ["a.txt", (text: string) => text],
  ["a.txt.gz", gzipSync],
])("fails without a retry if %s has changed since it was listed", async (name, encode) => {
  const path = join(root, name);
  writeFileSync(path, encode("one\n"));
  const lines = vc.textFile(path, 1);
  await lines.count();
  writeFileSync(path, encode("three\n"));
  await expect(lines.count()).rejects.toMatchObject({ code: "FILE_UNREADABLE", details: { attempt: 0 } });
});

it("creates no directory named ~ or s3:", async () => {
  await expect(vc.range(0, 3).saveAsTextFile("~/results")).rejects.toThrow("use homedir() from node:os");
  for (const options of [
    { localDir: "s3://logs/volley" },
    { localDir: "gs://a/b" },
    { localDir: "~/tmp" },
    { eventLogDir: "~/logs" },
    { reportFile: "~/b.html" },
  ])
    await expect(VolleyContext.create(options)).rejects.toMatchObject({ code: "INVALID_OPTION" });
  expect(readdirSync(".").filter((name) => /^(~|s3:|gs:)$/.test(name))).toEqual([]);
});
