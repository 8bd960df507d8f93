/** Drivers that are killed while they commit an overwrite of, or an append to, a local directory. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, it } from "vitest";
import { type SaveMode, VolleyContext } from "volley";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { bundleScript } from "../../kit/script-process.ts";

const OLD = ["old 1", "old 2", "old 3"];
const NEW = ["new 1", "new 2"];

const vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
afterAll(() => vc.stop());

/** Returns the lines that another program would read, or undefined if the directory is missing. */
function linesOnDisk(target: string): string[] | undefined {
  if (!existsSync(target)) return undefined;
  const parts = readdirSync(target).filter((name) => name.startsWith("part-"));
  return parts.map((name) => readFileSync(join(target, name), "utf8").trim()).sort();
}

it.each<[SaveMode, number, string[] | undefined]>([
  ["overwrite", 0, OLD],
  ["overwrite", 1, undefined],
  ["overwrite", 2, NEW],
  ["append", 0, OLD],
  ["append", 1, undefined],
  ["append", 2, [...NEW, ...OLD]],
])(
  "an %s that is killed after %i renames leaves a whole state",
  async (mode, renames, visible) => {
    const [scratch, parent] = [temporaryDirectory(), realpathSync(temporaryDirectory())];
    const [script, target] = [join(scratch, "victim.mjs"), join(parent, "out")];
    await bundleScript(fileURLToPath(new URL("fixtures/local-save-victim.ts", import.meta.url)), script);
    await vc.parallelize(OLD, OLD.length).saveAsTextFile(target);

    const env = { ...process.env, TMPDIR: scratch };
    const victim = spawn(process.execPath, [script, target, mode, String(renames)], { env, stdio: "ignore" });
    expect(await once(victim, "exit")).toEqual([null, "SIGKILL"]);
    expect(linesOnDisk(target)).toEqual(visible);

    // Either a read or a save restores a missing directory.
    const expected = visible ?? OLD;
    if (mode === "overwrite") expect((await vc.textFile(target).collect()).sort()).toEqual(expected);
    await vc.parallelize(["last"], 1).saveAsTextFile(target, { mode: "append" });
    expect(linesOnDisk(target)).toEqual(["last", ...expected]);
    expect(readdirSync(parent)).toEqual(["out"]);
  },
  60_000,
);
