import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readPlainFile } from "./read-file.js";

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "volley-read-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

test("small files take little memory", () => {
  const path = join(directory, "small");
  writeFileSync(path, "a few bytes");
  const chunks = [...readPlainFile({ path, start: 2 })];
  expect(chunks.map(String)).toEqual(["few bytes"]);
  expect(chunks[0]?.buffer.byteLength).toBeLessThan(10_000);
});

test("files of several chunks are read completely", () => {
  const path = join(directory, "large");
  const bytes = Buffer.from(Array.from({ length: 30_000 }, (_, index) => index % 251));
  writeFileSync(path, bytes);
  const chunks = [...readPlainFile({ path, start: 0, chunkBytes: 7_000 })];
  expect(chunks.length).toBe(5);
  expect(Buffer.concat(chunks).equals(bytes)).toBe(true);
});

test.skipIf(process.platform !== "linux")("files that report a size of 0 are read completely", () => {
  const path = "/proc/self/cmdline";
  expect(Buffer.concat([...readPlainFile({ path, start: 0 })])).toEqual(readFileSync(path));
});
