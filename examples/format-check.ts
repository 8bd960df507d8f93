/**
 * A slow function over an npm package: finds how much Prettier would change each of a list of source files.
 *
 * Usage: `npm start -- format-check [list]`, where the list is a text file with one path on each line. By default it has
 * this directory's programs. The list is tiny and the files differ greatly in size, but the job needs no option to use every core.
 */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { format } from "prettier";
import { VolleyContext } from "volley";

export async function checkFile(path: string) {
  const source = await readFile(path, "utf8");
  const lines = new Set(source.split("\n"));
  const formatted = await format(source, { filepath: path });
  return { path, changedLines: formatted.split("\n").filter((line) => !lines.has(line)).length };
}

export async function checkFiles(vc: VolleyContext, list: string, report: string): Promise<void> {
  await vc
    .textFile(list)
    .mapAsync(checkFile)
    .sortBy(({ changedLines }) => -changedLines)
    .saveAsCsvFile(report);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const directory = mkdtempSync(join(tmpdir(), "format-check-"));
  const examples = fileURLToPath(new URL(".", import.meta.url));
  const paths = readdirSync(examples)
    .filter((name) => /\.m?[jt]s$/.test(name))
    .map((name) => join(examples, name));
  writeFileSync(join(directory, "files.txt"), paths.join("\n"));
  const vc = await VolleyContext.create({ appName: "format check" });
  await checkFiles(vc, process.argv[2] ?? join(directory, "files.txt"), join(directory, "report"));
  console.table(await vc.csvFile(join(directory, "report")).take(10));
  await vc.stop();
  rmSync(directory, { recursive: true });
}
