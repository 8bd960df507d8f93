/**
 * A slow function over an npm package: finds how much Prettier would change each of a list of source files.
 *
 * Usage: `npm start -- format-check [list]`, where the list is a text file with one path on each line. By default it has
 * this directory's programs. If it lists `.tgz` archives, their JavaScript files are checked. The list is tiny and the files differ greatly in size, but the job needs no option to use every core.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { type Program, parse } from "acorn";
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

/** Returns the JavaScript files of a compressed tar archive, in which a header of 512 bytes precedes each file. */
export function scriptsOf(archive: string) {
  const tar = gunzipSync(readFileSync(archive));
  const field = (start: number, length: number) => tar.toString("utf8", start, start + length).split("\0")[0] ?? "";
  const scripts: { path: string; source: string }[] = [];
  for (let at = 0; field(at, 100) !== "";) {
    const size = Number.parseInt(field(at + 124, 12), 8);
    if (/\.[cm]?js$/.test(field(at, 100))) scripts.push({ path: field(at, 100), source: field(at + 512, size) });
    at += 512 + 512 * Math.ceil(size / 512);
  }
  return scripts;
}

export function parseScript({ path, source }: { path: string; source: string }) {
  const sourceType = path.endsWith(".mjs") ? "module" : "script";
  return { path, source, tree: parse(source, { ecmaVersion: "latest", sourceType, allowReturnOutsideFunction: true }) };
}

export async function checkScript({ path, source, tree }: { path: string; source: string; tree: Program }) {
  const formatted = await format(source, { filepath: path });
  return { path, statements: tree.body.length, addedCharacters: formatted.length - source.length };
}

export async function checkArchives(vc: VolleyContext, list: string, report: string): Promise<void> {
  await vc.textFile(list).flatMap(scriptsOf).map(parseScript).mapAsync(checkScript).saveAsParquetFile(report);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const directory = mkdtempSync(join(tmpdir(), "format-check-"));
  const examples = fileURLToPath(new URL(".", import.meta.url));
  const paths = readdirSync(examples)
    .filter((name) => /\.m?[jt]s$/.test(name))
    .map((name) => join(examples, name));
  writeFileSync(join(directory, "files.txt"), paths.join("\n"));
  const vc = await VolleyContext.create({ appName: "format check" });
  const list = process.argv[2] ?? join(directory, "files.txt");
  const report = join(directory, "report");
  const hasArchives = readFileSync(list, "utf8").trimEnd().endsWith(".tgz");
  await (hasArchives ? checkArchives : checkFiles)(vc, list, report);
  console.table(await (hasArchives ? vc.parquetFile(report) : vc.csvFile(report)).take(10));
  await vc.stop();
  rmSync(directory, { recursive: true });
}
