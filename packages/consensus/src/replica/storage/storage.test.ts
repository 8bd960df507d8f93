import { appendFile, mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { Identity } from "./identity.js";
import { Storage } from "./storage.js";

const IDENTITY: Identity = { id: "a", protocol: "paxos", founders: ["a", "b", "c"] };
const SNAPSHOT = { index: 7, data: Uint8Array.of(1, 2, 3) };
let root: string;
let dir: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "volley-storage-"));
  dir = join(root, "nested", "a");
  const { storage } = await Storage.open(dir, IDENTITY);
  await storage.save({ snapshot: { ...SNAPSHOT, index: 3 }, records: ["replaced"] });
  await storage.save({ snapshot: SNAPSHOT, records: ["one"] });
  await storage.save({ snapshot: undefined, records: ["two", "three"] });
  await storage.save({ snapshot: undefined, records: ["four"] });
  await storage.close();
});
afterEach(() => rm(root, { recursive: true }));

async function reopen(records: string[] = [], identity = IDENTITY) {
  const { storage, ...recovered } = await Storage.open(dir, identity);
  await storage.save({ snapshot: undefined, records });
  await storage.close();
  return recovered;
}

it("recovers the latest snapshot and the records after it, under a higher incarnation each time", async () => {
  const first = await reopen();
  const second = await reopen();
  expect(second.stored).toEqual({ snapshot: SNAPSHOT, records: ["one", "two", "three", "four"] });
  expect(second.incarnation).toBeGreaterThan(first.incarnation);
});

it("cuts off a torn tail, so that later records can be recovered", async () => {
  await appendFile(join(dir, "wal.log"), "the beginning of a frame");
  await reopen(["five"]);
  expect((await reopen()).stored.records).toEqual(["one", "two", "three", "four", "five"]);
});

it("ignores and removes the snapshot of an interrupted compaction", async () => {
  await writeFile(join(dir, "snapshot-9.bin"), "newer");
  await writeFile(join(dir, "snapshot-10.bin.tmp"), "partial");
  expect((await reopen()).stored.snapshot).toEqual(SNAPSHOT);
  expect((await readdir(dir)).filter((name) => name.startsWith("snapshot"))).toEqual(["snapshot-7.bin"]);
});

it.each([
  ["wal.log", 20],
  ["wal.log", -30],
  ["snapshot-7.bin", -1],
  ["replica.json", 0],
])("rejects damage in %s at byte %i, and leaves the file as it is", async (name, at) => {
  const contents = await readFile(join(dir, name));
  contents[(at + contents.length) % contents.length]! ^= 1;
  await writeFile(join(dir, name), contents);
  await expect(reopen()).rejects.toMatchObject({ code: "LOG_DAMAGED", message: expect.stringContaining(name) });
  expect(await readFile(join(dir, name))).toEqual(contents);
});

it.each(["wal.log", "snapshot-7.bin", "replica.json"])("rejects a directory without its %s", async (name) => {
  await rm(join(dir, name));
  await expect(reopen()).rejects.toMatchObject({ code: "LOG_DAMAGED", message: expect.stringContaining(name) });
});

it.each([{ id: "b" }, { protocol: "raft" }, { founders: ["a"] }])("rejects a replica with %o", async (change) => {
  await expect(reopen([], { ...IDENTITY, ...change })).rejects.toMatchObject({ code: "DATA_DIR_MISMATCH" });
  await expect(reopen()).resolves.toBeDefined();
});

it("keeps the founders of a Raft replica from the first start that stored anything", async () => {
  await rm(dir, { recursive: true });
  const startWith = async (founders: string[], records: string[]) =>
    (await reopen(records, { id: "a", protocol: "raft", founders })).founders;
  await startWith(["a", "misspelled"], []);
  expect(await startWith(["a", "b"], ["vote"])).toEqual(["a", "b"]);
  expect(await startWith(["a", "b", "added"], [])).toEqual(["a", "b"]);
});

it("rejects a directory that is in use, also under another name", async () => {
  const { storage } = await Storage.open(dir, IDENTITY);
  await symlink(dir, join(root, "link"));
  await expect(Storage.open(join(root, "link"), IDENTITY)).rejects.toMatchObject({ code: "DATA_DIR_IN_USE" });
  await storage.close();
});

it("rejects a path that is not a directory", async () => {
  await expect(Storage.open(join(dir, "wal.log"), IDENTITY)).rejects.toMatchObject({ code: "STORAGE_FAILED" });
});
