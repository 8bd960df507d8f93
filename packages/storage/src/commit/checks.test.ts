/** Checks of local commits that only a race or a faulty task reaches. Each test fails without its check. */

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { SaveRequest } from "@volley/engine/rdd/rdd-context.js";
import { committedName } from "@volley/engine/runtime/files/output-name.js";
import { afterAll, expect, it, onTestFinished, vi } from "vitest";
import type { FileStore } from "../local/file-store.js";
import { localFileStore } from "../local/local-file-store.js";
import { Stores } from "../stores.js";
import { withSharedLocks } from "./commit-lock.js";
import { decodeManifest } from "./manifest.js";
import { openOutput } from "./open-output.js";
import type { Output, PartFile } from "./output.js";
import { OutputJob } from "./output-job.js";
import { hiddenSibling } from "./output-names.js";
import { newOwnerName } from "./owner.js";
import { ReplaceJob } from "./replace-job.js";
import { saveOutput } from "./save-output.js";
import { TableFilesJob } from "./table-files-job.js";

const root = mkdtempSync(join(tmpdir(), "volley-checks-"));
afterAll(() => rmSync(root, { recursive: true }));

const stores = Stores.onDriver({});
const tools = { cloud: stores.cloud, checkCancelled() {} };
const newTarget = () => join(mkdtempSync(join(root, "case-")), "table");
const optionsOf = (target: string, store = localFileStore) =>
  ({ target, store, owner: newOwnerName(), isAlive: () => true, checkCancelled() {} }) as const;

async function begin(output: Output, name = "part-00000"): Promise<PartFile[]> {
  await output.begin();
  writeFileSync(join(output.directory, "attempt"), "row");
  return [{ file: "attempt", name: committedName(output.directory, name), bytes: 3, crc32: 0, rows: 1 }];
}

const JOBS = {
  errorIfExists: (options: ConstructorParameters<typeof OutputJob>[0]): Output => new OutputJob(options),
  append: (options: ConstructorParameters<typeof OutputJob>[0]): Output =>
    new ReplaceJob({ ...options, mode: "append", checkCancelled() {} }),
};

it.each(Object.entries(JOBS))(
  "%s to a partition commits nothing once it has lost its table's lock",
  async (_, create) => {
    const table = newTarget();
    const store: FileStore = {
      ...localFileStore,
      async syncFile() {
        rmSync(hiddenSibling(table, options.owner), { recursive: true, force: true });
      },
    };
    const options: ReturnType<typeof optionsOf> = optionsOf(join(table, "day=1"), store);
    const output = withSharedLocks((confirmLocks) => create({ ...options, confirmLocks }), [table], options);
    await expect(output.commit(await begin(output))).rejects.toThrow("lost its lease");
    expect(existsSync(join(options.target, "_SUCCESS"))).toBe(false);
  },
);

it("a new save does not take the place of a directory that is between the renames of an append", async () => {
  const target = newTarget();
  for (const name of ["old", "new"])
    mkdirSync(join(hiddenSibling(target, newOwnerName().replace(/\w+$/, "0".repeat(12))), "work", name), {
      recursive: true,
    });
  await expect(new OutputJob(optionsOf(target)).begin()).rejects.toThrow("another job is replacing it");
});

it.each(Object.entries(JOBS))("%s keeps what a paused save commits just before it is fenced", async (mode, create) => {
  const target = newTarget();
  const paused = new OutputJob(optionsOf(target));
  const store: FileStore = {
    ...localFileStore,
    rename(from, to) {
      if (from === paused.directory) {
        for (const name of ["part-00000", "_SUCCESS"]) writeFileSync(join(target, name), "");
      }
      return localFileStore.rename(from, to);
    },
  };
  const retry = create({ ...optionsOf(target, store), isAlive: (_, directory) => directory !== paused.directory });
  // An append that has begun first meets the paused save only in its commit.
  const begun = mode === "append" ? await begin(retry) : undefined;
  await begin(paused);
  writeFileSync(join(target, "part-00000"), "");
  const saving = Promise.resolve(begun ?? begin(retry)).then((files) => retry.commit(files));
  expect(
    await saving.then(
      () => "saved",
      ({ code }) => code,
    ),
  ).toBe(mode === "append" ? "saved" : "OUTPUT_EXISTS");
  expect(readdirSync(target)).toContain("part-00000");
});

it("a save of one file does not replace a file that has appeared since it began", async () => {
  const target = newTarget();
  const output = openOutput(target, "errorIfExists", { ...tools, singleFile: true });
  const files = await begin(output);
  await expect(output.commit(files, async () => writeFileSync(target, "other"))).rejects.toThrow("already exists");
  await output.abort();
  expect(readFileSync(target, "utf8")).toBe("other");
});

it.each([
  ["../part-00000", "leaves the output directory"],
  ["part-00000.js", "may not create code"],
])("a task cannot commit its file as %s", async (name, message) => {
  const output = openOutput(newTarget(), "append", tools);
  const request = { node: {}, path: "table", mode: "append", sink() {} } as unknown as SaveRequest;
  const saveTools = { isOnCluster: true, listAgain: async () => [], warn() {} };
  await expect(saveOutput(request, async () => [[["attempt", 0, 0, 0, name]]], output, saveTools)).rejects.toThrow(
    message,
  );
});

it("a task cannot place a file in a table's log, or behind a link", async () => {
  const table = newTarget();
  const output = new TableFilesJob(table, { async begin() {}, async commit() {} }, stores);
  const files = await begin(output, "day=1/part-00000.parquet");
  await expect(output.commit([{ ...files[0]!, name: "_delta_log/0.json" }])).rejects.toThrow("not a data file");
  symlinkSync(dirname(table), join(table, "day=1"));
  await expect(output.commit(files)).rejects.toMatchObject({ code: "PATH_NOT_ALLOWED" });
});

it("a save to a table keeps its files if the log may have its commit", async () => {
  const table = newTarget();
  const output = new TableFilesJob(table, { async begin() {}, commit: () => Promise.reject(new Error("EIO")) }, stores);
  const files = await begin(output, "part-00000.parquet");
  await expect(output.commit(files)).rejects.toThrow("EIO");
  await output.abort();
  expect(readdirSync(table)).toContain(files[0]!.name);
});

function place(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, "other");
}

const FIRST_COMMIT = `_delta_log/${"0".repeat(20)}.json`;

it.each([
  ["append", "", FIRST_COMMIT, false],
  ["errorIfExists", "day=1", FIRST_COMMIT, false],
  ["overwrite", "", `inner/${FIRST_COMMIT}`, false],
  ["append", "file", "file", false],
  ["errorIfExists", "file", "file", true],
] as const)(
  "%s to table/%s is refused before its tasks run, because of %s",
  async (mode, name, existing, singleFile) => {
    const table = newTarget();
    place(join(table, existing));
    const output = openOutput(join(table, name), mode, { ...tools, singleFile });
    await expect(output.begin()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
  },
);

it.each([false, true])(
  "an overwrite checks its files and its target again when it commits (one file: %s)",
  async (singleFile) => {
    const expectRefused = async (
      message: RegExp,
      commit: (output: Output, files: PartFile[], target: string) => Promise<unknown>,
    ) => {
      const target = newTarget();
      const output = openOutput(target, "overwrite", { ...tools, singleFile });
      await expect(commit(output, await begin(output), target)).rejects.toThrow(message);
      await output.abort();
    };
    await expectRefused(/bytes/, (output, [file]) => output.commit([{ ...file!, bytes: 4 }]));
    await expectRefused(/input changed/, (output, files) =>
      output.commit(files, () => Promise.reject(new Error("input changed"))),
    );
    await expectRefused(/Delta|is not a file/, (output, files, target) => {
      place(join(target, "inner", FIRST_COMMIT));
      return output.commit(files);
    });
    if (singleFile) await expectRefused(/2 files/, (output, files) => output.commit([...files, ...files]));
  },
);

it("a save to a table refuses a truncated file, and a target in a log", async () => {
  const open = (table: string) => new TableFilesJob(table, { async begin() {}, async commit() {} }, stores);
  const output = open(newTarget());
  const [file] = await begin(output, "part-00000.parquet");
  await expect(output.commit([{ ...file!, bytes: 4 }])).rejects.toThrow("bytes");
  await expect(open(join(newTarget(), "_delta_log")).begin()).rejects.toThrow("_delta_log");
});

it.each([
  ['{"format": "volley-output/1", "rows', "is damaged"],
  ['{"format": "volley-output/1", "rows": 1, "bytes": 1, "files": [{}]}', "is damaged"],
  ['{"format": "volley-output/1", "rows": -1, "bytes": 1, "files": []}', "is damaged"],
  ['{"format": "volley-output/2", "rows": 1, "bytes": 1, "files": []}', "does not support"],
])("the manifest %s is refused", (text, message) => {
  expect(() => decodeManifest(Buffer.from(text), "_SUCCESS")).toThrow(message);
});

it("no save commits to a partition that the file system stores under another name", async () => {
  const { list } = localFileStore;
  const spy = vi.spyOn(localFileStore, "list");
  spy.mockImplementation(async (path) => (await list(path)).map((name) => name.replace("c=us", "c=US")));
  onTestFinished(() => spy.mockRestore());
  const ofTable = new TableFilesJob(newTarget(), { async begin() {}, async commit() {} }, stores);
  for (const output of [new OutputJob(optionsOf(newTarget())), ofTable])
    await expect(output.commit(await begin(output, "c=us/part-00000.parquet"))).rejects.toThrow("c=US and c=us");
});
