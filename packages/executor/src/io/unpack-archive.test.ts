import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Header, type HeaderData } from "tar/raw";
import { afterEach, beforeEach, expect, it } from "vitest";
import { createFile, createLink, unpackArchive } from "./unpack-archive.js";

const BLOCK_BYTES = 512;
let directory: string;
let root: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "unpack-"));
  root = join(directory, "root");
  mkdirSync(root);
});
afterEach(() => rmSync(directory, { recursive: true }));

/** Writes an archive of empty entries by hand, because tar itself refuses to create hostile ones. */
function archiveOf(...entries: HeaderData[]): string {
  const bytes = Buffer.alloc((entries.length + 2) * BLOCK_BYTES);
  for (const [index, entry] of entries.entries())
    new Header({ type: "File", size: 0, mode: 0o644, mtime: new Date(0), ...entry }).encode(bytes, index * BLOCK_BYTES);
  writeFileSync(join(directory, "archive"), bytes);
  return join(directory, "archive");
}

it.each<HeaderData>([
  { path: "../outside" },
  { path: "a/../../outside" },
  { path: "/outside" },
  { path: "link", type: "SymbolicLink", linkpath: ".." },
  { path: "link", type: "Link", linkpath: "../archive" },
  { path: "device", type: "CharacterDevice" },
])("rejects an archive with the entry %j, and unpacks none of it", async (entry) => {
  await expect(unpackArchive(archiveOf({ path: "fine" }, entry), root, true)).rejects.toMatchObject({
    code: "PROTOCOL",
  });
  expect(readdirSync(directory, { recursive: true }).sort()).toEqual(["archive", "root"]);
});

it.each([
  [false, "old"],
  [true, ""],
])("with replaces = %s, an existing file contains %j afterwards", async (replaces, expected) => {
  writeFileSync(join(root, "file"), "old");
  await unpackArchive(archiveOf({ path: "file" }), root, replaces);
  expect(readFileSync(join(root, "file"), "utf8")).toBe(expected);
});

it("rejects links and files that leave the root", () => {
  symlinkSync(directory, join(root, "exit"));
  expect(() => createLink(root, "/link", "/../archive")).toThrow(/refusing/);
  expect(() => createLink(root, "/../link", "/target")).toThrow(/refusing/);
  expect(() => createFile(root, "/exit/package.json", "")).toThrow(/refusing/);
  expect(readdirSync(directory)).toEqual(["root"]);
});
