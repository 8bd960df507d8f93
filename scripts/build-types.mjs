/**
 * Collects the type declarations of the published package. `tsc -b` emits them per workspace, but users install a single
 * package. Every declaration that an entry point reaches is therefore copied to `dist/types/<workspace>/`, without its
 * `@internal` members, and imports between workspaces become relative. The sources are copied to `dist/src`, so that "go
 * to definition" opens TypeScript. API Extractor does not fit: it gives each entry point its own `RDD` class, and drops
 * the `declare global` blocks of the error codes.
 *
 * The build fails if a public type refers to a package that is neither installed with `volley` nor copied here.
 */
import { spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { ALL, DeclarationFile } from "./declaration-file.mjs";
import { DIST, externalPackages, PUBLIC_LIBRARIES, ROOT, readJson } from "./workspace.mjs";

const ENTRIES = ["volley", ...PUBLIC_LIBRARIES].map((owner) => ({ owner, path: "index" }));

/** The directory that tsc writes each workspace's declarations to. */
const EMITTED = {
  volley: "packages/volley/dist/.tsc",
  ...Object.fromEntries(
    ["engine", "storage", "capture", "driver", "executor", ...PUBLIC_LIBRARIES].map((name) => [
      name,
      `packages/${name}/dist`,
    ]),
  ),
};
/** Bundled packages whose declarations are copied too, in full. The types of events are inferred from zod schemas. */
const VENDORED = { zod: "node_modules/zod" };
const MODULE_ENTRY = `import entry = require("./index.js");
export * from "./index.js";
export default entry;
`;
const EXTERNAL = externalPackages();

/** Compiles the workspaces, writes `dist/types` and `dist/src`, and returns the number of declaration files. */
export function buildTypes(dist = DIST) {
  const tsc = join(ROOT, "node_modules/typescript/bin/tsc");
  const projects = ENTRIES.map(({ owner }) => `packages/${owner}`);
  const { status } = spawnSync(process.execPath, [tsc, "-b", ...projects], { cwd: ROOT, stdio: "inherit" });
  if (status !== 0) throw new Error("types: the workspaces do not compile");
  const modules = reachableModules();
  for (const directory of ["types", "src"]) rmSync(join(dist, directory), { recursive: true, force: true });
  for (const module of modules.values()) writeModule(module, dist);
  // The declarations are CommonJS, like the code. The ES module entries re-export them, so each class has one type.
  for (const { owner } of ENTRIES) writeFileSync(join(dist, "types", owner, "index.d.mts"), MODULE_ENTRY);
  writeFileSync(join(dist, "types/package.json"), `${JSON.stringify({ type: "commonjs" })}\n`);
  return modules.size;
}

function reachableModules() {
  const modules = new Map();
  const pending = ENTRIES.map((entry) => ({ ...entry, name: ALL }));
  for (const { owner, path, name } of pending) {
    const key = `${owner}/${path}`;
    if (!modules.has(key)) {
      const file = join(ROOT, EMITTED[owner] ?? VENDORED[owner], `${path}.d.ts`);
      if (!existsSync(file)) throw new Error(`types: ${file} is missing, but a public type refers to it`);
      const text = readFileSync(file, "utf8");
      modules.set(key, { owner, path, file: owner in VENDORED ? wholeFile(text) : new DeclarationFile(file, text) });
    }
    const module = modules.get(key);
    for (const [specifier, imported] of module.file.keep(name)) {
      const target = targetOf(module, specifier);
      if (target !== undefined) pending.push({ ...target, name: imported });
    }
  }
  return modules;
}

/** Matches a module specifier, or a doc comment, so that the imports in examples are skipped. */
const SPECIFIER = /\/\*\*\s[\s\S]*?\*\/|(?<=\bfrom |\bimport\(|\bimport |\bdeclare module )(["'])([^"']+)\1/g;

/** A file that is published unchanged, with everything that it imports. */
function wholeFile(text) {
  const imports = [...text.matchAll(SPECIFIER)].flatMap(([, , specifier]) => (specifier ? [[specifier, ALL]] : []));
  return { keep: () => imports.splice(0), toString: () => text };
}

/** Resolves an import of a declaration file. Returns undefined for a package that is installed with `volley`. */
function targetOf(module, specifier) {
  if (specifier.startsWith(".")) {
    return { owner: module.owner, path: posix.join(posix.dirname(module.path), specifier).replace(/\.js$/, "") };
  }
  const inside = /^@volley\/(\w+)\/(.+)\.js$/.exec(specifier);
  if (inside !== null) return { owner: inside[1], path: inside[2] };
  const entry = /^(?:@?volley\/)?(\w+)$/.exec(specifier)?.[1];
  if (specifier.includes("volley") && ENTRIES.some(({ owner }) => owner === entry))
    return { owner: entry, path: "index" };
  if (specifier.startsWith("node:") || EXTERNAL.some((name) => specifier === name || specifier.startsWith(`${name}/`)))
    return undefined;
  if (specifier in VENDORED) return { owner: specifier, path: "index" };
  const [name, ...rest] = specifier.split("/");
  if (name in VENDORED) return { owner: name, path: `${rest.join("/")}/index` };
  throw new Error(`types: ${module.owner}/${module.path} refers to "${specifier}" in a public type`);
}

function writeModule(module, dist) {
  const here = `${module.owner}/${module.path}`;
  const text = String(module.file).replace(SPECIFIER, (match, quote, specifier) => {
    if (specifier === undefined || specifier.startsWith(".")) return match;
    const target = targetOf(module, specifier);
    if (target === undefined) return match;
    const path = posix.relative(posix.dirname(here), `${target.owner}/${target.path}.js`);
    return `${quote}${path.startsWith(".") ? path : `./${path}`}${quote}`;
  });
  const to = join(dist, "types", `${here}.d.ts`);
  mkdirSync(dirname(to), { recursive: true });
  // `await using` needs the declaration of Symbol.asyncDispose, regardless of the user's `lib` setting.
  const firstLine = isEntry(module) ? '/// <reference lib="esnext.disposable" />' : "";
  writeFileSync(to, `${firstLine}\n${text}`);
  if (module.owner in EMITTED) writeSource(module, here, to, dist);
}

function writeSource(module, here, declaration, dist) {
  const source = join(dist, "src", `${here}.ts`);
  mkdirSync(dirname(source), { recursive: true });
  copyFileSync(join(ROOT, "packages", module.owner, "src", `${module.path}.ts`), source);
  const map = readJson(join(EMITTED[module.owner], `${module.path}.d.ts.map`));
  map.sources = [posix.relative(posix.dirname(`types/${here}`), `src/${here}.ts`)];
  // The added first line has moved every line down by one.
  map.mappings = `;${map.mappings}`;
  writeFileSync(`${declaration}.map`, JSON.stringify(map));
}

function isEntry(module) {
  return ENTRIES.some(({ owner, path }) => owner === module.owner && path === module.path);
}
