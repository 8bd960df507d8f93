import { mkdir, mkdtemp, readdir, readFile, realpath, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Sink } from "@volley/engine/compiler/operator.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { JobRequest, SaveRequest } from "@volley/engine/rdd/rdd-context.js";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { DriverFileSystem } from "../driver-file-system.js";
import { listFiles } from "../listing/list-files.js";
import { localFileStore } from "../local/local-file-store.js";
import { Stores } from "../stores.js";
import { leftoverOf, type Output } from "./output.js";
import { jobDirectory } from "./output-names.js";
import { newOwnerName } from "./owner.js";
import { removeTree } from "./remove-tree.js";
import { type RunJob, saveOutput as saveWith } from "./save-output.js";

const fileSystem = new DriverFileSystem(new Stores(() => Promise.reject(new Error("these tests do not use S3"))));
const saveOutput = async (save: SaveRequest, runJob: RunJob, isOnCluster = false) =>
  saveWith(
    save,
    runJob,
    fileSystem.openOutput(save.path, save.mode, () => {}),
    { isOnCluster, listAgain: (path, listing) => fileSystem.listAgain(path, listing), warn() {} },
  );

let root = "";
beforeEach(async () => {
  root = await realpath(await mkdtemp(join(tmpdir(), "volley-save-")));
});
afterEach(() => rm(root, { recursive: true, force: true }));

/** In these tests, the sink is simply the directory that the tasks write to. */
const request = (path: string): SaveRequest => ({
  node: { inputs: [] } as unknown as RddNode,
  path,
  sink: (directory) => directory as unknown as Sink,
  site: new CallSite("saveAsTextFile"),
});

const tasks =
  (...strings: string[]) =>
  async ({ sink, after }: JobRequest): Promise<unknown[][]> => {
    await after;
    const rows: unknown[][] = [];
    for (const [partition, text] of strings.entries()) {
      const file = `part-0000${partition}.gz.task-${partition + 40}`;
      await writeFile(join(sink as unknown as string, file), text);
      rows.push([[file, text.length, partition, 1]]);
    }
    return rows;
  };

it("writes parts and _SUCCESS into a new directory, creating its parents", async () => {
  const path = join(root, "a/b/out");
  await saveOutput(request(path), tasks("one", "two"));
  expect((await readdir(path)).sort()).toEqual(["_SUCCESS", "part-00000.gz", "part-00001.gz"]);
  expect(await readFile(join(path, "part-00001.gz"), "utf8")).toBe("two");
  expect(await readdir(join(root, "a/b"))).toEqual(["out"]);
  expect(await listFiles([path], { minPartitions: 0, combineSmall: false })).toHaveLength(2);
});

it("accepts a file URL", async () => {
  await saveOutput(request(`file://${root}/out`), tasks("x"));
  expect(await readdir(root)).toEqual(["out"]);
});

it("rejects an existing target before running any task", async () => {
  await mkdir(join(root, "out"));
  const run = vi.fn(tasks("never"));
  await expect(saveOutput(request(join(root, "out")), run)).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
  expect(await readdir(join(root, "out"))).toEqual([]);
  await symlink(join(root, "nowhere"), join(root, "link"));
  await expect(saveOutput(request(join(root, "link")), run)).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
});

it("submits the job synchronously, so that captured variables are read at the call", async () => {
  let submitted = false;
  const done = saveOutput(request(join(root, "out")), async (job) => {
    submitted = true;
    return tasks("x")(job);
  });
  expect(submitted).toBe(true);
  await done;
});

it("leaves nothing when the job fails, and rejects with the job's error", async () => {
  const error = new VolleyError("USER_FUNCTION_FAILED", "boom");
  const failing = async (job: JobRequest): Promise<never> => {
    await tasks("one")(job);
    throw error;
  };
  await expect(saveOutput(request(join(root, "deep/out")), failing)).rejects.toBe(error);
  expect(await readdir(root)).toEqual([]);
  const refused = (): never => {
    throw error;
  };
  await expect(saveOutput(request(join(root, "out")), refused)).rejects.toBe(error);
  expect(await readdir(root)).toEqual([]);
});

it("cleans up and replaces the output of a crashed process", async () => {
  const out = join(root, "out");
  const hidden = join(root, ".out.volley-");
  const dead = newOwnerName().replace(/^\d+/, "4194305");
  await mkdir(jobDirectory(out, dead), { recursive: true });
  await writeFile(join(out, "part-00007"), "of the dead");
  await writeFile(join(jobDirectory(out, dead), "part-00000.task-1"), "of the dead");
  await mkdir(jobDirectory(`${hidden}${dead}`, dead), { recursive: true });
  const asked = listFiles([out], { minPartitions: 0, combineSmall: false });
  await expect(asked).rejects.toThrow("ended before it was done");
  await saveOutput(request(out), tasks("one"));
  expect(await readdir(root)).toEqual(["out"]);
  expect((await readdir(out)).sort()).toEqual(["_SUCCESS", "part-00000.gz"]);
});

it("lets exactly one of two concurrent saves win", async () => {
  const path = join(root, "out");
  const both = await Promise.allSettled([
    saveOutput(request(path), tasks("a", "b")),
    saveOutput(request(path), tasks("c")),
  ]);
  expect(both.map(({ status }) => status).sort()).toEqual(["fulfilled", "rejected"]);
  expect(await readdir(root)).toEqual(["out"]);
  await listFiles([path], { minPartitions: 0, combineSmall: false });
});

it("removes a tree without following links", async () => {
  await mkdir(join(root, "tree/sub"), { recursive: true });
  await mkdir(join(root, "kept"));
  await writeFile(join(root, "kept/file"), "x");
  await writeFile(join(root, "tree/sub/file"), "x");
  await symlink(join(root, "kept"), join(root, "tree/link"));
  await removeTree(join(root, "tree"), localFileStore);
  await removeTree(join(root, "tree"), localFileStore);
  expect(await readdir(root)).toEqual(["kept"]);
  expect(await readdir(join(root, "kept"))).toEqual(["file"]);
});

it.each([
  ["../../../private", "part-00000"],
  ["part-00000.task-1", "../private"],
])("does not move the file that a task reports as %s to %s", async (file, name) => {
  await writeFile(join(root, "private"), "abc");
  const hostile: RunJob = async ({ sink, after }) => {
    await after;
    await writeFile(join(sink as unknown as string, "part-00000.task-1"), "xyz");
    return [[[file, 3, 0, 1, name]]];
  };
  await expect(saveOutput(request(join(root, "out")), hostile)).rejects.toMatchObject({ code: "OUTPUT_FAILED" });
  expect([await readdir(root), await readFile(join(root, "private"), "utf8")]).toEqual([["private"], "abc"]);
});

it.each(["index.js", "package.json", "node_modules/pg/index.cjs", "index.js/", "index.js/."])(
  "does not commit a file of a cluster's task as %s",
  async (name) => {
    const hostile: RunJob = async ({ sink, after }) => {
      await after;
      await writeFile(join(sink as unknown as string, "part-00000.task-1"), "xyz");
      return [[["part-00000.task-1", 3, 0, 1, name]]];
    };
    const saving = saveOutput({ ...request(join(root, "out")), mode: "overwrite" }, hostile, true);
    await expect(saving).rejects.toMatchObject({ code: "OUTPUT_FAILED" });
    expect(await readdir(root)).toEqual([]);
  },
);

it("reports a failed cleanup as a warning, which changes the outcome of neither a commit nor a failed job", async () => {
  const warn = vi.fn();
  const cleanUp = () => Promise.reject(new Error("busy"));
  const output: Output = {
    directory: root,
    begin: async () => {},
    commit: () => leftoverOf(cleanUp()),
    abort: cleanUp,
  };
  const tools = { isOnCluster: false, listAgain: fileSystem.listAgain.bind(fileSystem), warn };
  await saveWith(request(join(root, "out")), tasks("x"), output, tools);
  const error = new VolleyError("USER_FUNCTION_FAILED", "boom");
  await expect(saveWith(request(join(root, "out")), () => Promise.reject(error), output, tools)).rejects.toBe(error);
  expect(warn.mock.calls).toEqual([
    ["CLEANUP_FAILED", expect.stringMatching(/is saved, but .* cannot be removed: busy/)],
    ["CLEANUP_FAILED", "cannot remove the files left by a failed save: busy"],
  ]);
});

it("does not append to the partial output of a crashed process", async () => {
  const out = join(root, "out");
  await mkdir(jobDirectory(out, newOwnerName().replace(/^\d+/, "4194305")), { recursive: true });
  await writeFile(join(out, "part-00007"), "of the dead");
  await saveOutput({ ...request(out), mode: "append" }, tasks("one"));
  expect((await readdir(out)).sort()).toEqual(["_SUCCESS", expect.stringMatching(/^part-00000/)]);
});
