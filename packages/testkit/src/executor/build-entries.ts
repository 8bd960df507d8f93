/**
 * The built executor in packages/volley/dist, bundled by Vitest's global setup. With V8's code cache it starts in a
 * third of the time that a separate test bundle takes.
 */

import { copyFileSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const DIST = fileURLToPath(new URL("../../../volley/dist/", import.meta.url));
const SCRIPTED_SLOT = fileURLToPath(new URL("./scripted-slot.ts", import.meta.url));
/** The value of `import.meta` in a built entry. */
const META = `const entryMeta = {
  url: require("node:url").pathToFileURL(__filename).href,
  resolve: (specifier, parent) => require("./import-meta.js").resolve(specifier, parent),
};`;

/** The executor entry whose slots run real stage programs. */
export const BUILT_EXECUTOR = join(DIST, "entries/executor.cjs");

/** Copies the executor to a temporary directory with scripted slots. The caller must remove the directory. */
export async function buildScripted(): Promise<{ directory: string; entry: string }> {
  const directory = mkdtempSync(join(tmpdir(), "volley-executor-test-"));
  const entries = join(directory, "entries");
  mkdirSync(entries);
  writeFileSync(join(directory, "package.json"), '{ "type": "module" }');
  mkdirSync(join(DIST, ".code-cache"), { recursive: true });
  for (const name of ["code", ".code-cache"]) symlinkSync(join(DIST, name), join(directory, name));
  const entry = join(entries, "executor.cjs");
  copyFileSync(BUILT_EXECUTOR, entry);
  copyFileSync(join(DIST, "entries/import-meta.js"), join(entries, "import-meta.js"));
  await build({
    entryPoints: [SCRIPTED_SLOT],
    outfile: join(entries, "slot.cjs"),
    bundle: true,
    minifyWhitespace: true,
    format: "cjs",
    define: { "import.meta": "entryMeta" },
    platform: "node",
    target: "node26",
    conditions: ["volley-source"],
    mainFields: ["module", "main"],
    external: ["*.wasm"],
    logLevel: "silent",
    banner: { js: META },
  });
  return { directory, entry };
}
