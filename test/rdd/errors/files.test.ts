/** Missing, unreadable and malformed files, and directories that must not be overwritten. */

import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { afterAll, expect } from "vitest";
import { errorSuite } from "./kit.ts";

const FILE = fileURLToPath(import.meta.url);
const DIRECTORY = mkdtempSync(join(tmpdir(), "volley-refusals-"));
const at = (name: string) => join(DIRECTORY, name);
const isRoot = process.getuid?.() === 0;

writeFileSync(at("good.txt"), "one\ntwo\n");
writeFileSync(at("secret.txt"), "mine\n");
chmodSync(at("secret.txt"), 0);
writeFileSync(at("wide.txt"), Buffer.from("\ufeffone\ntwo\n", "utf16le"));
writeFileSync(at("broken.gz"), gzipSync("one\ntwo\n".repeat(1000)).subarray(0, 40));
writeFileSync(at("fake.gz"), "not compressed at all");
writeFileSync(at("records.bin"), Buffer.alloc(10));
mkdirSync(at("unfinished"));
writeFileSync(join(at("unfinished"), "part-00000"), "half");
mkdirSync(at("taken"));
writeFileSync(join(at("taken"), "mine.txt"), "keep me");

afterAll(() => rmSync(DIRECTORY, { recursive: true, force: true }));

errorSuite("files", FILE, (rejects) => {
  rejects("a missing file", { code: "FILE_NOT_FOUND", says: /nothing\.txt/ }, (vc) =>
    vc.textFile(at("nothing.txt")).count(),
  );
  rejects("a misspelled file name", { code: "FILE_NOT_FOUND", says: /goood\.txt.*good\.txt/s }, (vc) =>
    vc.textFile(at("goood.txt")).count(),
  );
  rejects("a glob that matches nothing", { code: "FILE_NOT_FOUND", says: /\*\.csv/ }, (vc) =>
    vc.textFile(at("*.csv")).count(),
  );
  rejects("one missing file among several", { code: "FILE_NOT_FOUND", says: /nothing\.txt/ }, (vc) =>
    vc.textFile([at("good.txt"), at("nothing.txt")]).count(),
  );
  rejects("wholeTextFiles of a missing file", { code: "FILE_NOT_FOUND", says: /nothing\.txt/ }, (vc) =>
    vc.wholeTextFiles(at("nothing.txt")).count(),
  );
  rejects("binaryFiles of a missing file", { code: "FILE_NOT_FOUND", says: /nothing\.txt/ }, (vc) =>
    vc.binaryFiles(at("nothing.txt")).count(),
  );
  rejects("objectFile of a missing file", { code: "FILE_NOT_FOUND", says: /nothing/ }, (vc) =>
    vc.objectFile(at("nothing")).count(),
  );
  rejects("getNumPartitions of a missing file", { code: "FILE_NOT_FOUND", says: /nothing\.txt/ }, (vc) =>
    vc.textFile(at("nothing.txt")).getNumPartitions(),
  );
  if (!isRoot)
    rejects(
      "a file without read permission",
      { code: "FILE_UNREADABLE", says: /secret\.txt.*(permission|EACCES)/is },
      (vc) => vc.textFile(at("secret.txt")).count(),
    );
  const wrongEncoding = { code: "FILE_NOT_TEXT", says: /wide\.txt is UTF-16LE, not WINDOWS-1252/ } as const;
  rejects("UTF-16 read as lines of another encoding", wrongEncoding, (vc) =>
    vc.textFile(at("wide.txt"), { encoding: "windows-1252" }).collect(),
  );
  rejects("UTF-16 read as a whole file of another encoding", wrongEncoding, (vc) =>
    vc.wholeTextFiles(at("wide.txt"), { encoding: "windows-1252" }).collect(),
  );
  rejects("a truncated gz file", { code: "FILE_DAMAGED", says: /broken\.gz/ }, (vc) =>
    vc.textFile(at("broken.gz")).collect(),
  );
  rejects("a gz file that is not gzip", { code: "FILE_DAMAGED", says: /fake\.gz/ }, (vc) =>
    vc.textFile(at("fake.gz")).collect(),
  );
  rejects(
    "records that do not fit the file",
    { code: "FILE_DAMAGED", says: /records\.bin.*10.*3|records\.bin.*3.*10/s },
    (vc) => vc.binaryRecords(at("records.bin"), 3).count(),
  );
  rejects("an invalid object file", { code: "FILE_DAMAGED", says: /good\.txt/ }, (vc) =>
    vc.objectFile(at("good.txt")).count(),
  );

  for (const method of ["saveAsTextFile", "saveAsObjectFile"] as const) {
    rejects(`${method} onto a directory that exists`, { code: "OUTPUT_EXISTS", says: /taken.*exists/s }, async (vc) => {
      try {
        await vc.range(0, 9)[method](at("taken"));
      } finally {
        expect(readdirSync(at("taken"))).toEqual(["mine.txt"]);
        expect(readFileSync(join(at("taken"), "mine.txt"), "utf8")).toBe("keep me");
      }
    });
    rejects(`${method} onto a file`, { code: "OUTPUT_EXISTS", says: /good\.txt.*exists/s }, (vc) =>
      vc.range(0, 9)[method](at("good.txt")),
    );
  }
  rejects("saveAsTextFile below a file", { code: "OUTPUT_FAILED", says: /good\.txt/ }, (vc) =>
    vc.range(0, 9).saveAsTextFile(join(at("good.txt"), "out")),
  );
  if (!isRoot) {
    rejects("saveAsTextFile to an unwritable location", { code: "OUTPUT_FAILED", says: /\/proc|permission/i }, (vc) =>
      vc.range(0, 9).saveAsTextFile("/proc/out"),
    );
  }
  rejects(
    "a save whose function throws leaves no directory",
    { code: "USER_FUNCTION_FAILED", says: /no row 5/, points: "place" },
    async (vc) => {
      try {
        await vc
          .range(0, 9)
          .map((x) => {
            if (x === 5) throw new Error("no row 5");
            return x;
          })
          .saveAsTextFile(at("failed"));
      } finally {
        expect(existsSync(at("failed"))).toBe(false);
      }
    },
  );
});
