/**
 * Bundles everything that runs, including most dependencies: importing fastify, undici, zod and acorn file by file takes
 * three times as long as loading one bundle, and both the driver and the executor would pay for it. See
 * docs/internals/decisions/0001-start-up.md.
 *
 * The output, in `packages/volley/dist`:
 * - `code/<name>.cjs`: one bundle per program or library, which `loader/load-code.ts` runs through V8's code cache
 * - `index.cjs`, `libraries/<name>.cjs`: the entries that users import, each with an ES module wrapper (`.js`)
 * - `libraries/internal.cjs`: a second entry of the bundle `extend`, for the other libraries. The package does not export it.
 * - `traced-files.cjs`: names the other files for the file tracers of deployments
 * - `cli.cjs`: the entry of the `volley` command, which `bin/volley.js` imports
 * - `ui/ui.js`, `ui/ui.css`: the web UI's browser code, which the driver reads only to serve it or to write a report
 * - `entries/<name>.cjs`: the entries of the processes and threads that Volley starts
 * - `entries/rare-<name>.cjs`: packages that the other bundles load on first use
 * - `entries/library-<name>.cjs`: loads a library's bundle in a slot
 * - `code/library-sql.cjs`: the bundle that slots load instead of `code/sql.cjs`
 */
import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, posix, relative } from "node:path";
import { build } from "esbuild";
import { parseSync } from "vite";
import { bundledDuckDb } from "./patches/duckdb.mjs";
import { undiciPatches } from "./patches/plugin.mjs";
import { RARE_PROGRAMS, rareCode } from "./patches/rare-code.mjs";
import { esbuildTaskCode, REGISTRY, taskCodeDirectories } from "./task-code/register.mjs";
import { bundledPackages, licenseTexts, sbom } from "./third-party.mjs";
import {
  DIST,
  externalPackages,
  INTERNAL_ENTRY,
  LIBRARIES,
  LIBRARY_ENTRIES,
  NODE_MIN,
  ROOT,
  readJson,
} from "./workspace.mjs";

/** The entry points of the processes and threads that Volley starts. */
const PROGRAMS = {
  executor: "packages/executor/src/main.ts",
  slot: "packages/executor/src/slot/slot-worker.ts",
  launcher: "packages/volley/src/cluster/launcher.ts",
};

/** Most of this library runs only on the driver, so slots have a bundle of their own. See `bundleForSlots`. */
const SPLIT_LIBRARY = "sql";

/** The WebAssembly files of bundled packages, which read them from the directory of the bundle. */
const WASM_FILES = ["@foxglove/wasm-bz2/wasm/module.wasm", "parquet-wasm/node/parquet_wasm_bg.wasm"];

/** Every job needs these files. The main entry checks them, because an executor could not explain their absence. */
const REQUIRED_FILES = ["entries/executor.cjs", "entries/slot.cjs", "code/executor.cjs", "code/slot.cjs"];

/** The entries and the boot script check the version of Node, so older versions must be able to parse them. */
const ENTRY_TARGET = "node18";

const TRACING_HINTS = "traced-files.cjs";

/** Tracers miss these files of DuckDB: the manifest with its version, and the library that its addon links to. */
const TRACED_PEER_FILES = [
  "@duckdb/node-api/package.json",
  ...["x64", "arm64"].flatMap((processor) => [
    `@duckdb/node-bindings-linux-${processor}/libduckdb.so`,
    `@duckdb/node-bindings-darwin-${processor}/libduckdb.dylib`,
  ]),
];

/** Libraries do not bundle these modules. They use the main bundle's copy, so that each class and table exists once. */
const CORE_MODULE = /^(volley|@volley\/(engine|capture|driver)\/.+)$/;
/** This core module loads fastify, which can wait until the executors have been started. */
const HTTP_SERVER = "@volley/driver/net/http-server.js";
/** The hidden property of the main entry that holds the core modules that libraries import. */
const CORE_MODULES_KEY = `Symbol.for("volley.coreModules")`;
/** The hidden property of `volley/extend` through which `volley/internal` uses the same copy of their bundle. */
const EXTEND_BUNDLE_KEY = `Symbol.for("volley.extendBundle")`;

/** Each bundle is wrapped in the function that `load-code.ts` calls. */
const TIMERS = "setTimeout,clearTimeout,setInterval,clearInterval,setImmediate,clearImmediate,queueMicrotask";
const HEAD = `(function (exports, require, module, __filename, __dirname, __entryMeta, __timers) { const {${TIMERS}} = __timers;`;
const TAIL = "})";

/**
 * Returns the esbuild options of every bundle. `bench/startup/imports.mjs` measures with the same options.
 *
 * @returns {import("esbuild").BuildOptions}
 */
export function bundleOptions() {
  return {
    absWorkingDir: ROOT,
    bundle: true,
    platform: "node",
    target: "node26",
    conditions: ["volley-source"],
    // The default entry of ml-matrix has its dependencies inlined, which would hide them from the SBOM.
    alias: { "ml-matrix": join(ROOT, "node_modules/ml-matrix/src/index.js") },
    mainFields: ["module", "main"],
    // The bzip2 decoder requires its WebAssembly file only in browsers. In Node it reads the copy next to the bundle.
    external: ["*.wasm"],
    charset: "ascii",
    legalComments: "none",
    // Closure capture enables V8's debugger, which hashes every loaded script, so size matters. Names are kept for stack
    // traces, and lines are short because Node prints the line of an uncaught error.
    minifyWhitespace: true,
    lineLimit: 160,
    logLevel: "silent",
    define: { "process.env.NODE_ENV": '"production"', __libraries: JSON.stringify(LIBRARIES.join(",")) },
  };
}

/**
 * Builds all bundles and entries into `dist`. Files are written to a temporary directory and then renamed, so a process
 * that starts in the meantime never reads a partial file.
 */
export async function bundle({ dist = DIST, libraries = LIBRARY_ENTRIES } = {}) {
  const taskCode = taskCodeDirectories(libraries);
  const out = join(dist, `.building-${process.pid}`);
  try {
    // Libraries come first, because their imports decide which core modules the main bundle exposes.
    const bundles = [];
    for (const name of Object.keys(libraries)) bundles.push(await bundleLibrary(out, name, libraries, taskCode));
    bundles.push(await bundleCommand(out, libraries));
    bundles.push(await bundleProgram(out, "typescript-hooks", "packages/cli/src/typescript-hooks.ts", [], "."));
    bundles.push(await bundleProgram(out, "upload", "packages/driver/src/observe/upload-main.ts", [], "."));
    const coreModules = new Set(bundles.flatMap(({ imports }) => imports.filter((id) => CORE_MODULE.test(id))));
    bundles.push(await bundleMain(out, [...coreModules], Object.keys(libraries), taskCode));
    for (const [name, source] of Object.entries(PROGRAMS))
      bundles.push(await bundleProgram(out, name, source, name === "slot" ? [esbuildTaskCode(taskCode)] : []));
    for (const { name, specifier, source = specifier, exports } of RARE_PROGRAMS) {
      const stdin = { contents: `export { ${exports.join(", ")} } from "${source}";`, resolveDir: ROOT };
      bundles.push(await bundleProgram(out, name, { stdin }, []));
    }
    await writeEntry(join(out, "entries/import-meta.js"), "esm", ["export const { resolve } = import.meta;"]);
    await writeBootScript(out);
    bundles.push(await bundleUi(out));
    for (const file of WASM_FILES) copyFileSync(join(ROOT, "node_modules", file), join(out, "code", basename(file)));

    const inputs = [...bundles.flatMap(({ files }) => files), ...WASM_FILES.map((file) => `node_modules/${file}`)];
    // A build with only some libraries lacks the packages of the others.
    const packages = bundledPackages(inputs, undefined, libraries === LIBRARY_ENTRIES);
    writeFileSync(join(out, "THIRD_PARTY_LICENSES.txt"), licenseTexts(packages));
    writeFileSync(join(out, "sbom.cdx.json"), `${JSON.stringify(sbom(packages), null, 2)}\n`);
    moveIntoPlace(out, dist);
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}

/** The files that the main entry loads or starts, relative to `dist`. Those of the `volley` command are not among them. */
function runtimeFiles(libraries, taskCode) {
  const inSlots = libraries.filter((name) => taskCode.has(name) && name !== "extend");
  const isSplit = (name) => name === SPLIT_LIBRARY;
  const programs = [...Object.keys(PROGRAMS), ...RARE_PROGRAMS.map(({ name }) => name)];
  return [
    ...["volley", "upload", ...programs, ...libraries, ...inSlots.filter(isSplit).map((name) => `library-${name}`)].map(
      (name) => `code/${name}.cjs`,
    ),
    ...["boot", ...programs, ...inSlots.map((name) => `library-${name}`)].map((name) => `entries/${name}.cjs`),
    ...[...libraries, "internal"].map((name) => `libraries/${name}.cjs`),
    ...WASM_FILES.map((file) => `code/${basename(file)}`),
    ...["upload.cjs", "entries/import-meta.js", "ui/ui.js", "ui/ui.css"],
  ];
}

/**
 * Writes a module that names files and packages for file tracers, such as those of Next.js and Vercel, which copy only
 * what they see. It never runs. The files are not imported, so that a bundler that inlines an entry does not follow them.
 */
function writeTracingHints(out, files) {
  const peerFiles = TRACED_PEER_FILES.map((file) => `../../${file}`);
  const lines = [
    `const fs = require("node:fs");`,
    `const path = require("node:path");`,
    ...["index.cjs", ...files, ...peerFiles].map((file) => `fs.readFileSync(path.join(__dirname, "${file}"));`),
    ...externalPackages().map((name) => `try { require.resolve("${name}"); } catch {}`),
  ];
  writeFileSync(join(out, TRACING_HINTS), `${lines.join("\n")}\n`);
}

async function bundleMain(out, coreModules, libraries, taskCode) {
  const eager = coreModules.filter((id) => id !== HTTP_SERVER);
  const properties = eager.map((id, index) => `"${id}": module${index}`);
  const source = [
    `export * from "volley";`,
    ...eager.map((id, index) => `import * as module${index} from "${id}";`),
    `export const __coreModules = { ${properties.join(", ")}, get "${HTTP_SERVER}"() { return require("${HTTP_SERVER}"); } };`,
  ];
  const code = await bundleCode(out, "volley", { stdin: { contents: source.join("\n"), resolveDir: ROOT } });
  const names = code.exports.filter((name) => name !== "__coreModules");
  const footer = `Object.defineProperty(module.exports, ${CORE_MODULES_KEY}, { value: code.__coreModules });`;
  writeTracingHints(out, runtimeFiles(libraries, taskCode));
  const hint = `\nfunction tracedFiles() {\n  require("./${TRACING_HINTS}");\n}`;
  // A tracer that starts at the ES module, as that of Nitro does, follows only a `require` that the module has created.
  const moduleHint = `\nfunction tracedFromModule() {\n  const require = createRequire(import.meta.url);\n  require("./${TRACING_HINTS}");\n}`;
  await writePublicEntries(out, "index", code, names, { footer, hint, moduleHint, required: REQUIRED_FILES });
  return code;
}

async function bundleLibrary(out, name, libraries, taskCode) {
  const plugins = [shareModules(name, libraries), esbuildTaskCode(taskCode)];
  if (name === "extend") return bundleExtend(out, libraries[name], plugins);
  const code = await bundleCode(out, name, { entryPoints: [libraries[name]] }, plugins);
  await writePublicEntries(out, `libraries/${name}`, code, code.exports, { shared: sharedModulesOf(code) });
  if (name === SPLIT_LIBRARY) await writeSlotEntry(out, name, await bundleForSlots(out, libraries[name], plugins));
  else if (taskCode.has(name)) await writeSlotEntry(out, name, code);
  return code;
}

/** This bundle evaluates the modules in `task/` and the error codes when it is loaded, and the others only in `wholeLibrary`. */
function bundleForSlots(out, entry, plugins) {
  const resolveDir = join(ROOT, dirname(entry));
  const taskModules = readdirSync(join(resolveDir, "task")).filter((file) => /(?<!\.test)\.ts$/.test(file));
  const contents = [
    ...taskModules.map((file) => `require("./task/${file}");`),
    `require("volley/extend").defineErrors(require("./error-codes.ts").ERROR_CODES);`,
    `export const wholeLibrary = () => require("./${basename(entry)}");`,
  ].join("\n");
  return bundleCode(out, `library-${SPLIT_LIBRARY}`, { stdin: { contents, resolveDir } }, plugins);
}

/**
 * Bundles `volley/extend` and `volley/internal` together, because they have modules in common, and writes an entry for
 * each. Slots need no entry, because the task code of both is part of the slot's own bundle.
 */
async function bundleExtend(out, publicEntry, plugins) {
  const contents = [publicEntry, INTERNAL_ENTRY].map((path) => `export * from "./${path}";`).join("\n");
  const code = await bundleCode(out, "extend", { stdin: { contents, resolveDir: ROOT } }, plugins);
  await writePublicEntries(out, "libraries/extend", code, exportedValuesOf(publicEntry), {
    shared: sharedModulesOf(code),
    footer: `Object.defineProperty(module.exports, ${EXTEND_BUNDLE_KEY}, { value: code });`,
  });
  const internalNames = exportedValuesOf(INTERNAL_ENTRY);
  await writeEntry(join(out, "libraries/internal.cjs"), "cjs", [
    `const code = require("./extend.cjs")[${EXTEND_BUNDLE_KEY}];`,
    ...exportsOfCode(internalNames),
  ]);
  // Tests that run against the bundles import the wrapper.
  await writeModuleWrapper(out, "libraries/internal", internalNames);
  return code;
}

/** Returns the names that a source file exports, other than types. `path` is relative to the root. */
function exportedValuesOf(path) {
  const { staticExports } = parseSync(path, readFileSync(join(ROOT, path), "utf8")).module;
  const values = staticExports.flatMap(({ entries }) => entries).filter(({ isType }) => !isType);
  return values.map(({ exportName }) => exportName.name);
}

/** Returns the source of an object with the modules that a library's bundle imports from other bundles. */
function sharedModulesOf(code) {
  // The entry requires these rather than the bundle, so that a test runner's module registry (jest) is respected.
  const shared = code.imports.flatMap((id) => {
    if (CORE_MODULE.test(id)) return `"${id}": require("../index.cjs")[${CORE_MODULES_KEY}]["${id}"]`;
    return id.startsWith("volley/") ? sharedModule(id, `require("./${id.slice("volley/".length)}.cjs")`) : [];
  });
  return `{ ${shared.join(", ")} }`;
}

/** Returns the property that gives a bundle the module `id`. Many programs need no file format, and most streams no SQL. */
function sharedModule(id, expression) {
  // A bundle's exports are getters, and those of this one are read for each field of each row.
  if (id === "volley/schema") return `"${id}": { ...${expression} }`;
  return id === "volley/formats" || id === "volley/sql"
    ? `"${id}": lazyModule(() => ${expression})`
    : `"${id}": ${expression}`;
}

/** Writes the entry through which `packages/extend/src/task/load-library.ts` loads a library with the slot's modules. */
function writeSlotEntry(out, library, { name, hash, imports }) {
  const shared = imports
    .filter((id) => id === REGISTRY || /^volley($|\/)/.test(id))
    .map((id) => sharedModule(id, `resolve("${id}")`));
  return writeEntry(join(out, `entries/library-${library}.cjs`), "cjs", [
    `import { entryMeta } from "./scripts/loader/entry-meta.ts";`,
    `import { isolateZod } from "./scripts/loader/isolate-zod.ts";`,
    `import { lazyModule } from "./scripts/loader/lazy-module.ts";`,
    `import { loadCode } from "./scripts/loader/load-code.ts";`,
    "export function load(resolve) {",
    `const shared = { ${shared.join(", ")} };`,
    `return isolateZod(() => loadCode(entryMeta(__filename), "../code/${name}.cjs", "${hash}", shared));`,
    "}",
  ]);
}

/** Bundles the `volley` command. Like a library it shares the core, but it loads each library only on first use. */
async function bundleCommand(out, libraries) {
  const input = { entryPoints: ["packages/cli/src/main.ts"] };
  const code = await bundleCode(out, "cli", input, [shareModules("cli", libraries)]);
  const shared = code.imports.flatMap((id) => {
    if (CORE_MODULE.test(id)) return `"${id}": require("./index.cjs")[${CORE_MODULES_KEY}]["${id}"]`;
    if (!id.startsWith("volley/")) return [];
    return `get "${id}"() { return require("./libraries/${id.slice("volley/".length)}.cjs"); }`;
  });
  await writeEntry(join(out, "cli.cjs"), "cjs", [
    `import { entryMeta } from "./scripts/loader/entry-meta.ts";`,
    `import { loadCode } from "./scripts/loader/load-code.ts";`,
    `const shared = { ${shared.join(", ")} };`,
    `export const { main } = loadCode(entryMeta(__filename), "./code/cli.cjs", "${code.hash}", shared);`,
  ]);
  return code;
}

/** An esbuild plugin that keeps the core and the other libraries out of a library's bundle. */
function shareModules(library, libraries) {
  const resolve = ({ path }) => {
    if (CORE_MODULE.test(path) || path === "volley/internal") return { path, external: true };
    const [, name, subpath] = /^@?volley\/([^/]+)(.*)$/.exec(path);
    if (name === library || !Object.hasOwn(libraries, name)) return undefined;
    if (subpath === "" || subpath === "/index.js") return { path: `volley/${name}`, external: true };
    return { errors: [{ text: `Import "volley/${name}" instead of "${path}", which would be bundled a second time` }] };
  };
  return { name: "share-modules", setup: (build) => build.onResolve({ filter: /^(volley$|@?volley\/)/ }, resolve) };
}

/** Cluster hosts download everything in `entries`, so a program that they do not need goes to another `directory`. */
async function bundleProgram(out, name, source, plugins, directory = "entries") {
  const code = await bundleCode(out, name, typeof source === "string" ? { entryPoints: [source] } : source, plugins);
  // CommonJS, because a process or thread whose first file is an ES module starts 10 ms later.
  const bundle = posix.relative(directory, `code/${name}.cjs`);
  await writeEntry(join(out, directory, `${name}.cjs`), "cjs", [
    `import { entryMeta } from "./scripts/loader/entry-meta.ts";`,
    `import { loadCode } from "./scripts/loader/load-code.ts";`,
    `const code = loadCode(entryMeta(__filename), "./${bundle}", "${code.hash}");`,
    ...exportsOfCode(code.exports),
  ]);
  return code;
}

/**
 * Writes the self-contained script that cluster backends pass to `node -e`. Names are not minified, because Kubernetes
 * would expand a `$$` or `$(` in an argument.
 */
function writeBootScript(out) {
  const options = bundleOptions();
  return build({
    ...options,
    entryPoints: ["packages/driver/src/cluster/boot-main.ts"],
    target: ENTRY_TARGET,
    format: "cjs",
    define: { ...options.define, "import.meta.url": '"file:///volley/dist/boot.cjs"' },
    outfile: join(out, "entries/boot.cjs"),
  });
}

async function bundleUi(out) {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: [{ in: "packages/ui/src/main.tsx", out: "ui" }],
    outdir: join(out, "ui"),
    bundle: true,
    minify: true,
    // Reports embed the script, so it must not refer to its source map.
    sourcemap: "external",
    sourcesContent: false,
    target: "es2022",
    conditions: ["volley-source"],
    legalComments: "none",
    metafile: true,
    logLevel: "silent",
  });
  for (const name of ["ui.js.map", "ui.css.map"]) fixSourcePaths(join(out, "ui", name));
  const { inputs } = Object.entries(metafile.outputs).find(([path]) => path.endsWith(".js"))[1];
  const files = Object.keys(inputs).filter((path) => inputs[path].bytesInOutput > 0);
  // dagre is published only with graphlib inlined, which would hide graphlib from the SBOM.
  return { files: [...files, "node_modules/@dagrejs/graphlib/package.json"] };
}

/** Writes `code/<name>.cjs` and its source map. Returns its hash, exports, external imports and source files. */
async function bundleCode(out, name, input, plugins = []) {
  const outfile = join(out, `code/${name}.cjs`);
  const options = bundleOptions();
  const { metafile } = await build({
    ...options,
    ...input,
    format: "cjs",
    outfile,
    external: [...options.external, ...externalPackages()],
    // The maps serve the tests and are not published, because Node applies none to code that `vm` compiles.
    sourcemap: "external",
    sourcesContent: false,
    metafile: true,
    plugins: [...plugins, ...(name.startsWith("rare-") ? [] : [rareCode]), undiciPatches, bundledDuckDb],
    define: {
      ...options.define,
      "import.meta.url": "__entryMeta.url",
      "import.meta.resolve": "__entryMeta.resolve",
      // With this, undici leaves out its second, experimental parser.
      esbuildDetection: '"bundled"',
    },
    // Code from V8's cache cannot call `import()`. Lazy modules stay in the same file, and external ones use `require`.
    supported: { "dynamic-import": false },
    banner: { js: HEAD },
    footer: { js: TAIL },
  });
  fixSourcePaths(`${outfile}.map`);

  // Statements are appended at the end, where they do not shift any position in the source map.
  const bundled = readFileSync(outfile, "latin1");
  // The loader decodes the file as latin1, and esbuild does not escape regular expressions or tagged templates.
  const unescaped = bundled.search(/[\x80-\xff]/);
  if (unescaped >= 0)
    throw new Error(
      `${outfile} must be ASCII. Escape the character after: ${bundled.slice(unescaped - 60, unescaped)}`,
    );
  const end = bundled.lastIndexOf(TAIL);
  const appended = restoreClassNames(bundled);
  const source = bundled.slice(0, end) + appended + bundled.slice(end);
  writeFileSync(outfile, source, "latin1");

  const { inputs, imports } = Object.entries(metafile.outputs).find(([path]) => path.endsWith(".cjs"))[1];
  return {
    name,
    hash: createHash("sha256").update(source, "latin1").digest("hex").slice(0, 16),
    exports: exportedNames(source),
    imports: [...new Set(imports.map(({ path }) => path))],
    files: Object.keys(inputs).filter((path) => inputs[path].bytesInOutput > 0),
  };
}

/**
 * esbuild writes a class that refers to itself as `var Foo = class _Foo`, and messages and `console.log` would show
 * `_Foo`. Returns statements that restore the names. Classes of lazily evaluated modules are out of scope and skipped.
 */
function restoreClassNames(source) {
  return (
    [...source.matchAll(/\bvar ([A-Z]\w*)=class _\1\b/g)]
      .map(([, name]) => name)
      // An out-of-scope name such as FormData would resolve to the global, and reading that loads Node's own undici.
      .filter((name) => !(name in globalThis))
      .map((name) => `typeof ${name}==="function"&&Object.defineProperty(${name},"name",{value:"${name}"});\n`)
      .join("")
  );
}

/** Reads the annotation `0 && (module.exports = {...})` in which esbuild lists the exports of a CommonJS file. */
function exportedNames(source) {
  const annotation = [...source.matchAll(/\b0\s*&&\s*\(module\.exports\s*=\s*\{([^}]*)\}\)/g)].at(-1);
  return annotation?.[1].split(/[\s,]+/).filter((name) => name !== "") ?? [];
}

/**
 * Writes `<entry>.cjs`, which loads the bundle, and `<entry>.js`, an ES module that re-exports it. `import` and `require`
 * therefore share one copy, even in test runners that cannot `require` an ES module.
 */
async function writePublicEntries(
  out,
  entry,
  code,
  names,
  { shared = "undefined", footer = "", hint = "", moduleHint = "", required = [] },
) {
  if (names.length === 0) throw new Error(`the bundle "${code.name}" exports nothing`);
  const path = `${entry.includes("/") ? ".." : "."}/code/${code.name}.cjs`;
  await writeEntry(
    join(out, `${entry}.cjs`),
    "cjs",
    [
      `import { pathToFileURL } from "node:url";`,
      `import { isolateZod } from "./scripts/loader/isolate-zod.ts";`,
      `import { lazyModule } from "./scripts/loader/lazy-module.ts";`,
      `import { loadCode, requireFile } from "./scripts/loader/load-code.ts";`,
      ...required.map((file) => `requireFile(pathToFileURL(__filename).href, "./${file}");`),
      `const shared = ${shared};`,
      `const code = isolateZod(() => loadCode({ url: pathToFileURL(__filename).href }, "${path}", "${code.hash}", shared));`,
      ...exportsOfCode(names),
    ],
    footer + hint,
  );
  await writeModuleWrapper(out, entry, names, hint + moduleHint);
}

async function writeModuleWrapper(out, entry, names, footer = "") {
  // The wrapper has no static import, so a user's bundler cannot inline the entry, which needs the files next to it.
  const lines = [
    `import { requireEntry } from "./scripts/loader/require-entry.ts";`,
    `const code = requireEntry(import.meta.url, "./${basename(entry)}.cjs");`,
    ...exportsOfCode(names),
    "export default code;",
  ];
  await writeEntry(join(out, `${entry}.js`), "esm", lines, footer);
}

/** Returns the statements of an entry that export these properties of its variable `code`. */
function exportsOfCode(names) {
  return names.map((name) => `export const ${name} = code.${name};`);
}

/** Bundles the lines of an entry with the loader modules that they import. */
function writeEntry(outfile, format, lines, footer = "") {
  return build({
    absWorkingDir: ROOT,
    stdin: { contents: lines.join("\n"), loader: "ts", resolveDir: ROOT, sourcefile: basename(outfile) },
    bundle: true,
    external: ["*.cjs", ...externalPackages()],
    platform: "node",
    target: ENTRY_TARGET,
    define: { __nodeMin: JSON.stringify(NODE_MIN) },
    format,
    footer: { js: footer },
    logLevel: "silent",
    outfile,
  });
}

function moveIntoPlace(out, dist) {
  const files = readdirSync(out, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(out, join(entry.parentPath, entry.name)));
  // Bundles are moved first, so that an entry never appears before the code whose hash it contains.
  files.sort((a, b) => Number(dirname(a) !== "code") - Number(dirname(b) !== "code"));
  for (const file of files) {
    mkdirSync(dirname(join(dist, file)), { recursive: true });
    renameSync(join(out, file), join(dist, file));
  }
}

/** The source map was written in the temporary directory, which is one level deeper than its final location. */
function fixSourcePaths(mapPath) {
  const map = readJson(mapPath);
  map.sources = map.sources.map((source) => source.replace("../", ""));
  writeFileSync(mapPath, JSON.stringify(map));
}
