import { expect, it } from "vitest";
import { rejectForeignFiles } from "./foreign-files.js";
import { encodeManifest } from "./manifest.js";

const manifest = encodeManifest([{ name: "users/part-00000", bytes: 1, crc32: 1, rows: 1 }]);
const check = (...names: string[]) => rejectForeignFiles(names, { target: "out", readSuccess: async () => manifest });

it.each([
  "part-00000-5f1c-c000.snappy.parquet",
  ".part-00000-5f1c-c000.snappy.parquet.crc",
  "._SUCCESS.crc",
  "part-r-00003",
  "year=2026/",
  "year=2026/day=5/part-00001.csv",
  "year=2026_$folder$",
  "_temporary/0/task_1/part-00000",
  "users/",
  "users/part-00000",
])("%s belongs to a dataset", (name) => expect(check(name)).resolves.toBeUndefined());

it.each([
  "notes.md",
  ".git/",
  ".env",
  "a=b.txt",
  "year=2026/notes.md",
  "backup/part-00000",
  "users/notes.md",
  "part-1.md",
])("%s does not", (name) =>
  expect(check("part-00000", name)).rejects.toMatchObject({
    code: "OUTPUT_EXISTS",
    message: expect.stringContaining(name),
  }),
);
