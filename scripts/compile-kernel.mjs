/** Compiles the SIMD kernel from AssemblyScript into a module of the sources, which Git ignores. Users get it in the bundles. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./workspace.mjs";

const SOURCES = "packages/extend/kernel";
const OUTPUT = join(ROOT, "packages/extend/src/task/kernel/compiled.ts");
const COMPILER = "assemblyscript/asc";
/** Without guard regions, V8 reserves the maximum of a memory in address space. These pages are 256 MiB. */
const OPTIONS = "-O3 --runtime stub --enable simd --noAssert --maximumMemory 4096".split(" ");

/** Does nothing if the output was compiled from the same sources, with the same compiler and options. */
export async function ensureKernel() {
  const inputs = [
    ...readdirSync(join(ROOT, SOURCES)).map((name) => `${SOURCES}/${name}`),
    "packages/extend/src/task/kernel/layout.ts",
    "node_modules/assemblyscript/package.json",
    "scripts/compile-kernel.mjs",
  ];
  const hash = createHash("sha256");
  for (const input of inputs) hash.update(readFileSync(join(ROOT, input)));
  const header = `// Compiled by scripts/compile-kernel.mjs from sources with the hash ${hash.digest("hex").slice(0, 16)}.\n`;
  if (existsSync(OUTPUT) && readFileSync(OUTPUT, "utf8").startsWith(header)) return;

  // The types of the compiler would replace globals such as `console` in all scripts, so the checker must not follow this.
  const { main } = await import(COMPILER);
  let base64 = "";
  const { error, stderr } = await main([`${SOURCES}/index.ts`, "--baseDir", ROOT, "--outFile", "kernel", ...OPTIONS], {
    writeFile(_name, contents) {
      base64 = Buffer.from(contents).toString("base64");
    },
  });
  if (error !== null) throw new Error(`The kernel does not compile:\n${stderr.toString()}`, { cause: error });
  // A process that starts meanwhile must not read a partial file.
  writeFileSync(`${OUTPUT}.${process.pid}`, `${header}export const KERNEL_BASE64: string = "${base64}";\n`);
  renameSync(`${OUTPUT}.${process.pid}`, OUTPUT);
}
