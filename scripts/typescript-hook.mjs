/**
 * A module hook that strips the types from `.ts` files, for `npm start` on Node versions that cannot do so themselves.
 * tsx would add 0.2 s to an example that takes 2 s. The output is cached by content, so esbuild starts only after a change.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const CACHE = resolve(dirname(fileURLToPath(import.meta.url)), "../node_modules/.cache/volley/stripped");

export async function load(url, context, nextLoad) {
  if (!url.startsWith("file:") || !url.endsWith(".ts")) return nextLoad(url, context);
  const file = fileURLToPath(url);
  return { format: "module", source: await strip(file, readFileSync(file, "utf8")), shortCircuit: true };
}

async function strip(file, source) {
  const cached = join(
    CACHE,
    `${createHash("sha256").update(`${process.version}\0${file}\0${source}`).digest("hex")}.js`,
  );
  if (existsSync(cached)) return readFileSync(cached, "utf8");
  const { transform } = await import("esbuild");
  const { code } = await transform(source, {
    loader: "ts",
    format: "esm",
    target: "node20",
    sourcemap: "inline",
    sourcefile: file,
  });
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(`${cached}.${process.pid}`, code);
  renameSync(`${cached}.${process.pid}`, cached);
  return code;
}
