import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { createSource, fileSystem, readFile, readFileRange, readObject, writeObject } from "volley/extend";

let vc: VolleyContext;
let root: string;

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "volley-files-"));
  vc = await VolleyContext.create({ master: "local[1]" });
});

afterAll(async () => {
  await vc.stop();
  rmSync(root, { recursive: true });
});

function put(name: string, contents: string | Uint8Array): string {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), contents);
  return join(root, name);
}

it("lists partition directories, and tasks read the files", async () => {
  put("table/day=a%2Fb/x.txt", "plain");
  put("table/day=__HIVE_DEFAULT_PARTITION__/y.txt.gz", gzipSync("packed"));
  const files = await fileSystem(vc).listFiles(join(root, "table"));
  expect(files.map((file) => file.partitionValues)).toEqual([[["day", null]], [["day", "a/b"]]]);
  expect(await fileSystem(vc).listFiles(join(root, "table/day=*/*"))).toEqual(files);
  const texts = createSource(vc, files, (file) => [Buffer.concat([...readFile(file)]).toString()]);
  expect(await texts.collect()).toEqual(["packed", "plain"]);
});

it("reads ranges on the driver and in tasks, until the file changes", async () => {
  const path = put("digits.txt", "0123456789");
  const files = await fileSystem(vc).listFiles(path);
  const onDriver = () => fileSystem(vc).readRange(files[0]!, 7, 100);
  const inTask = createSource(vc, files, (file) => [Buffer.from(readFileRange(file, 2, 3)).toString()]);
  expect(Buffer.from(await onDriver()).toString()).toBe("789");
  expect(await inTask.collect()).toEqual(["234"]);
  appendFileSync(path, "!");
  await expect(onDriver()).rejects.toMatchObject({ code: "FILE_UNREADABLE" });
  await expect(inTask.collect()).rejects.toMatchObject({ code: "FILE_UNREADABLE", details: { attempt: 0 } });
});

it("shares a directory's objects between the driver and tasks", async () => {
  const directory = fileSystem(vc).directory(join(root, "state/query"));
  const created = await Promise.all([1, 2, 3].map(() => directory.create("offsets/0", Uint8Array.of(7))));
  expect(created.filter(Boolean)).toHaveLength(1);
  const { handle } = directory;
  await vc.parallelize([0], 1).foreach(() => writeObject(handle, "copy", readObject(handle, "offsets/0")!));
  expect([...(await directory.read("copy"))!]).toEqual([7]);
  expect(await directory.list()).toEqual(["copy", "offsets"]);
  await directory.remove("offsets");
  expect(await directory.read("offsets/0")).toBeUndefined();
  await expect(directory.read("../outside")).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
});
