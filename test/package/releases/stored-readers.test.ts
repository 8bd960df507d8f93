/**
 * stored-readers.gz has the inputs of reader-inputs.ts, what 45e32fad stored for stored-readers.mjs and stored-records.mjs, and
 * what a8bf69ec stored for the latter. stored-csv.gz has what 45e32fad stored for stored-csv.mjs. A plan has the absolute paths of its inputs, so the programs reach them through a path
 * that is the same in every directory. Only Linux has one.
 */

import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import {
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { restoreFiles } from "../../kit/recorded-files.ts";
import { warningWith } from "../../kit/warnings.ts";

const HERE = "/proc/self/cwd";
const FORMATS = ["csv", "json", "parquet", "arrow", "delta"];
type Results = Record<string, { rows: number[]; seen: number; bad: number; warnings: string[] }>;

function restore(recording = "stored-readers.gz") {
  const cwd = temporaryDirectory();
  restoreFiles(new URL(recording, import.meta.url), cwd);
  const files = () => globSync("**/*", { cwd }).sort();
  for (const path of files()) utimesSync(join(cwd, path), 1000, 1000);
  async function run(program: string, output: string, ...more: string[]): Promise<string> {
    // The samples were recorded without these variables, which are part of what identifies a function.
    const env = { ...process.env, TZ: undefined, LANG: undefined, LC_ALL: undefined };
    const args = [join(import.meta.dirname, program), `${HERE}/in`, `${HERE}/${output}`, ...more];
    return (await promisify(execFile)(process.execPath, args, { cwd, env })).stdout;
  }
  const runRecords = async (...args: [string, string?]): Promise<Results> =>
    JSON.parse(await run("stored-records.mjs", ...(args as [string])));
  return { cwd, files, run, runRecords };
}

/** The inputs of text have two good records, and the others one that is good and one that is bad. */
const rowsOf = (format: string) =>
  ["csv", "json"].includes(format) ? { rows: [3, 3], bad: 0 } : { rows: [3], bad: 1 };

describe.runIf(process.platform === "linux")("the directories of durable", () => {
  it("of 0.2.0 serve identical inputs of every reader", async () => {
    const { files, run } = restore();
    const before = files();
    await run("stored-readers.mjs", "readers");
    expect(files()).toEqual(before);
  });

  it("of 0.2.0 serve CSV files with numbers, whatever their separator", async () => {
    const { files, run } = restore("stored-csv.gz");
    const before = files();
    await run("stored-csv.mjs", "csv");
    expect(files()).toEqual(before);
  });

  it("of 0.2.0 have their rows and bad records, serve another durable RDD, and say that they lack other counts", async () => {
    const { files, runRecords } = restore();
    const before = files();
    const results = await runRecords("records");
    const reused = warningWith("RESULTS_REUSED", "reuses 1 of 1");
    const warnings = [
      reused,
      warningWith("COUNTS_NOT_RESTORED", 'without counts for the LongAccumulator "seen"'),
      reused,
    ];
    for (const format of FORMATS) expect(results[format]).toEqual({ ...rowsOf(format), seen: 0, warnings });
    expect(files()).toEqual(before);
  });

  it("of 0.2.0 are completed", async () => {
    const { cwd, runRecords } = restore();
    for (const path of globSync("records/parquet/*/{part-*,_SUCCESS}", { cwd })) rmSync(join(cwd, path));
    for (const _ of [1, 2])
      expect((await runRecords("records")).parquet).toMatchObject({ ...rowsOf("parquet"), seen: 1 });
    expect(readdirSync(join(cwd, "records/parquet"))).toHaveLength(1);
  });

  // durable-3.gz has the first plans of format 3 for these inputs.
  it("of format 3 have the keys of this version for the files of every reader", async () => {
    const { cwd, run } = restore();
    restoreFiles(new URL("durable-3.gz", import.meta.url), join(cwd, "plans"));
    const directories = () => globSync("plans/*/*", { cwd }).sort();
    const before = directories();
    await run("stored-readers.mjs", "plans");
    expect([before.length, directories()]).toEqual([28, before]);
  });

  it("of 0.1.0 serve the revision that the warning prints", async () => {
    const first = await restore().runRecords("records-0.1.0");
    const printed = FORMATS.map((format) => [
      format,
      /pass \{ revision: "(\w+)" \}/.exec(String(first[format]!.warnings))![1],
    ]);
    const { cwd, runRecords } = restore();
    const results = await runRecords("records-0.1.0", JSON.stringify(Object.fromEntries(printed)));
    for (const format of FORMATS) {
      expect(results[format]).toMatchObject({ ...rowsOf(format), seen: 0 });
      expect(readdirSync(join(cwd, "records-0.1.0", format))).toHaveLength(1);
    }
  });
});

it("durable finds the directory of 0.2.0 for more than 256 MiB, whose plan has inodes instead of hashes", async () => {
  await using vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
  const [input, path] = [join(temporaryDirectory(), "large"), temporaryDirectory()];
  writeFileSync(input, "");
  truncateSync(input, 2 ** 28 + 1);
  const run = () =>
    vc
      .textFile(input)
      .mapPartitions(() => [0])
      .repartition(1)
      .durable(path);
  await run();
  const [name] = readdirSync(path) as [string];
  const { localFiles, fingerprint, accumulators, ...plan } = JSON.parse(
    readFileSync(join(path, name, "_plan"), "utf8"),
  );
  const { ino, ctimeNs } = statSync(input, { bigint: true });
  plan.inputs[0][1] = plan.inputs[0][1].replace(localFiles[0][2], `${ino} ${ctimeNs}`);
  const inputsHash = createHash("sha256").update(JSON.stringify(plan.inputs)).digest("hex").slice(0, 12);
  const earlier = name.replace(/\w+-0$/, `${inputsHash}-0`);
  rmSync(join(path, name), { recursive: true });
  mkdirSync(join(path, earlier));
  writeFileSync(join(path, earlier, "_plan"), JSON.stringify({ ...plan, format: "volley-durable/2" }));
  await run();
  expect(readdirSync(path)).toEqual([earlier]);
});
