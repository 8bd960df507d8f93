/** The recipe for a slow function, over the engine's own source files. A plain loop is the oracle. */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { checkFile, checkFiles } from "../../../examples/format-check.ts";
import { newDirectory } from "./call-log.ts";

const SOURCES = fileURLToPath(new URL("../../../packages/engine/src", import.meta.url));
const names = readdirSync(SOURCES, { recursive: true, encoding: "utf8" }).filter((name) => /^[^.]*\.ts$/.test(name));
const paths = names.slice(0, 200).map((name) => join(SOURCES, name));
const results = (await Promise.all(paths.map(checkFile))).sort((a, b) => b.changedLines - a.changedLines);

// Each list has fewer partitions than there are slots. Under strict warnings, a repeated call would fail the job.
it.each([
  { master: "local[2]", name: "files.txt.gz" },
  { master: "local-cluster[1,3,2048]", name: "files.txt" },
])("formats the files in $name on every slot of $master", { timeout: 180_000 }, async ({ master, name }) => {
  await using vc = await VolleyContext.create({ master, warnings: "strict" });
  const list = join(newDirectory(), name);
  writeFileSync(list, name.endsWith(".gz") ? gzipSync(paths.join("\n")) : paths.join("\n"));
  await checkFiles(vc, list, `${list}.report`);
  const parts = readdirSync(`${list}.report`).filter((file) => file.startsWith("part-"));
  const lines = results.map(({ path, changedLines }) => `${path},${changedLines}\n`);
  expect(parts.map((part) => readFileSync(join(`${list}.report`, part), "utf8"))).toEqual([
    `path,changedLines\n${lines.join("")}`,
  ]);
  expect(vc.summary().stolenRows).toBeGreaterThan(0);
});
