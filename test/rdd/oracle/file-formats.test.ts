/** File sources and text output from end to end: no input is skipped or misread, and no output loses data. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { brotliCompressSync, deflateSync, gzipSync } from "node:zlib";
import { afterAll, expect, it } from "vitest";
import type { TextFileOptions } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";

const root = mkdtempSync(join(tmpdir(), "volley-formats-"));
afterAll(() => rmSync(root, { recursive: true }));

const newDirectory = () => mkdtempSync(join(root, "case-"));

function file(name: string, bytes: Uint8Array | string): string {
  const path = join(newDirectory(), name);
  writeFileSync(path, bytes);
  return path;
}

/** 200 lines, "line 0" to "line 6" in turn, in one block with the "randomised" flag. The bzip2 program reads it. */
const RANDOMISED_BZIP2 =
  "QlpoOTFBWSZTWWHemMKAAftZAAAQQAB/AAJnIABwUwAAFKkaJkaenHUsYqzK4K5lZpfCuis9iLsRaEX9VaxEPBFqA1hQ9F3JFOFCQYd6Ywg=";

onEveryMaster("file formats", (context) => {
  it("reads randomised bzip2 blocks", async () => {
    const path = file("part.bz2", Buffer.from(RANDOMISED_BZIP2, "base64"));
    const lines = Array.from({ length: 200 }, (_, index) => `line ${index % 7}`);
    expect(await context().textFile(path).coalesce(1).cache().collect()).toEqual(lines);
    expect(await context().wholeTextFiles(path).collect()).toEqual([[path, `${lines.join("\n")}\n`]]);
  });

  it.runIf(process.platform === "linux")("reads files and directories whose names are not UTF-8", async () => {
    const directory = newDirectory();
    const latin1 = (name: string) => Buffer.concat([Buffer.from(directory), Buffer.from(`/${name}`, "latin1")]);
    mkdirSync(latin1("é"));
    writeFileSync(latin1("é/ä.txt"), "1\n");
    writeFileSync(latin1("é/ö.gz"), gzipSync("2\n"));
    expect(await context().textFile(join(directory, "*")).collect()).toEqual(["1", "2"]);
    const paths = await context().binaryFiles(join(directory, "**")).keys().collect();
    expect(await context().wholeTextFiles(paths).values().collect()).toEqual(["1\n", "2\n"]);
  });

  it.each([
    ["gzip", "log.1", gzipSync("a\n")],
    ["gzip", "twice.gz", gzipSync(gzipSync("a\n"))],
    ["zlib", "data", deflateSync("a\n")],
    ["xz", "data", Buffer.from("fd377a585a000004", "hex")],
    ["tar", "logs.tar.gz", gzipSync(Buffer.concat([Buffer.from("a.txt")], 257).toString() + "ustar\0")],
  ])("rejects %s data in a file named %s", async (format, name, bytes) => {
    const [vc, path] = [context(), file(name, bytes)];
    const words = vc.textFile(path).flatMap((line) => line.split(" "));
    for (const rdd of [vc.textFile(path), words, vc.textFile(path, { lineSep: ";" }), vc.wholeTextFiles(path)]) {
      await expect(rdd.count()).rejects.toMatchObject({
        code: "FILE_UNSUPPORTED",
        message: expect.stringContaining(`${path} contains ${format} data`),
      });
    }
    expect(await vc.binaryFiles(path).count()).toBe(1);
  });

  it("does not cut compressed bytes into binary records", async () => {
    const records = context().binaryRecords(file("points.gz", gzipSync("abcd")), 1);
    await expect(records.count()).rejects.toMatchObject({ code: "FILE_UNSUPPORTED" });
  });

  it("applies encoding and lineSep to split files and compressed files", async () => {
    const records = Array.from({ length: 300 }, (_, index) => `é${index}\nsecond line`);
    for (const encoding of ["latin1", "utf16le", "utf8"] as const) {
      const bytes = Buffer.from(records.join("\n\n"), encoding);
      const options = { encoding, lineSep: "\n\n", minPartitions: 5 };
      const partitions = await context().textFile(file("a.txt", bytes), options).glom().collect();
      expect(partitions.flat()).toEqual(records);
      expect(partitions.map((rows) => rows.length > 0)).toEqual(Array(5).fill(true));
      const compressed = context().textFile(
        [file("a.gz", gzipSync(bytes)), file("a.br", brotliCompressSync(bytes))],
        options,
      );
      expect(await compressed.collect()).toEqual([...records, ...records]);
    }
  });

  it("counts words in the given encoding", async () => {
    const counts = context()
      .textFile(file("a.txt", Buffer.from("\x80 é\né", "latin1")), { encoding: "cp1252" })
      .flatMap((line) => line.split(" "))
      .map((word): [string, number] => [word, 1])
      .reduceByKey((a, b) => a + b);
    expect(Object.fromEntries(await counts.collect())).toEqual({ "€": 1, é: 2 });
  });

  it("rejects invalid options at the call", () => {
    for (const options of [
      { encoding: "hex" },
      { lineSep: "" },
      { lineSep: /;/ },
      { minPartitions: 0 },
      { sep: ";" },
      null,
    ])
      expect(() => context().textFile("a", options as TextFileOptions)).toThrow(/^textFile/);
  });

  it("saves and pipes the contents of Sets and Maps", async () => {
    const rows = context().parallelize([{ pages: new Set(["a"]), ratios: new Map([[1, Number.NaN]]) }], 1);
    const line = '{"pages":["a"],"ratios":[[1,"NaN"]]}';
    const out = join(newDirectory(), "out");
    await rows.saveAsTextFile(out);
    expect(readFileSync(join(out, "part-00000"), "utf8")).toBe(`${line}\n`);
    expect(await rows.pipe("cat").collect()).toEqual([line]);
  });
});
