import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { identify } from "./file-identity.js";
import { findMoved, isInPlace, isStale, needsNewListing } from "./moved-files.js";

let directory: string;
beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), "volley-moved-"));
  write("app.log", "a\n");
  return () => fs.rmSync(directory, { recursive: true });
});

const at = (name) => join(directory, name);
const write = (name, text) => fs.writeFileSync(at(name), text);
const rename = (to) => fs.renameSync(at("app.log"), at(to));

function listed(name) {
  const { size, mtimeMs, ino, ctimeMs } = fs.statSync(at(name));
  return { path: at(name), size, version: `${size}-${mtimeMs}`, modifiedMs: mtimeMs, inodeStamp: `${ino}-${ctimeMs}` };
}

function copyAndTruncate(name, text) {
  write(name, text);
  write("app.log", "");
}

it.each([
  ["a rename to any name", () => rename("old"), ["old", undefined]],
  ["a copy with a counter", () => copyAndTruncate("app.1.log", "a\nb\n"), ["app.1.log", 2]],
  ["a copy with a date", () => copyAndTruncate("app-20260301.log", "a\n"), ["app-20260301.log", 2]],
  ["a copy whose original is still there", () => write("app.log.1", "a\n"), undefined],
  ["a numbered delivery", () => copyAndTruncate("app-2.log", "a\nb\n"), undefined],
  ["a rotated name with other bytes", () => copyAndTruncate("app.log.1", "x\nb\n"), undefined],
])("finds a log and its next byte after %s", async (_, change, expected) => {
  const read = await identify(listed("app.log"));
  change();
  const move = (await findMoved({}, fs.readdirSync(directory).map(listed), [read])).get(read);
  expect(move && [basename(move.file.path), move.rest?.firstByte]).toEqual(expected);
});

it.each([
  ["has grown", () => fs.appendFileSync(at("app.log"), "b\n"), true, false],
  ["was truncated", () => write("app.log", ""), false, true],
  ["was replaced by one that begins alike", () => [rename("old"), write("app.log", "a\nb\n")], false, true],
])("tells whether a log that %s is in place, and its listing stale", async (_, change, inPlace, stale) => {
  const before = listed("app.log");
  const read = await identify(before);
  change();
  expect([await isInPlace(listed("app.log"), read), await isStale([before])]).toEqual([inPlace, stale]);
});

it("lists again once for a lost file, and for a stale one only up to a limit", async () => {
  const file = listed("app.log");
  expect([await needsNewListing(1, [{}], [file]), await needsNewListing(2, [{}], [file])]).toEqual([true, false]);
  rename("old");
  expect([await needsNewListing(9, [], [file]), await needsNewListing(10, [], [file])]).toEqual([true, false]);
});
