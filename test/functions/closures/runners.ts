/** The common ways to run JavaScript. Each runner turns the fixtures into a program for Node. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { type BuildOptions, build, transformSync } from "esbuild";
import { build as buildWithVite } from "vite";

const here = dirname(fileURLToPath(import.meta.url));
const fixtures = join(here, "fixtures");
export const out = join(here, ".out");
const require = createRequire(import.meta.url);

export interface Outcome {
  readonly name: string;
  readonly ok: boolean;
  readonly detail: string;
}

export interface Runner {
  readonly name: string;
  /** The runner uses its own cases, in plain-cases.cjs. */
  readonly isPlain?: boolean;
  /** Builds the program whose entry is `main.ts` in a directory, and returns Node's arguments. */
  prepare(project: string): Promise<readonly string[]> | readonly string[];
}

const bundleOptions = {
  bundle: true,
  platform: "node",
  target: "node26",
  conditions: ["volley-source"],
  logLevel: "error",
} satisfies BuildOptions;

/** Bundles the capture module and the child script once. */
export async function buildTools(): Promise<void> {
  rmSync(out, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });
  const entry = join(here, "../../../packages/capture/src/capture.ts");
  await build({
    ...bundleOptions,
    entryPoints: [entry],
    format: "esm",
    outfile: join(out, "capture.mjs"),
  });
  await build({
    ...bundleOptions,
    entryPoints: [join(fixtures, "child.ts")],
    format: "esm",
    outfile: join(out, "child.mjs"),
  });
}

/** Captures the fixtures under one runner and deserializes them in another process. */
export async function runCases(runner: Runner): Promise<Outcome[]> {
  const args = await runner.prepare(fixtures);
  const file = join(out, `${runner.name.replace(/\W+/g, "-")}.bin`);
  const ran = spawnSync(process.execPath, [...args, file, join(out, "capture.mjs")], {
    encoding: "utf8",
    cwd: here,
    env: cleanEnv(),
  });
  if (ran.status !== 0) throw new Error(`${runner.name} ended with ${ran.status}: ${ran.stderr}\n${ran.stdout}`);
  const stderrLines = ran.stderr
    .split("\n")
    .filter((line) => line !== "" && !/^(Debugger listening|For help)/.test(line));
  if (stderrLines.length > 0) throw new Error(`${runner.name} wrote to stderr: ${stderrLines.join()}`);
  return deserializeInChild(file);
}

export function deserializeInChild(file: string): Outcome[] {
  const text = execFileSync(process.execPath, [join(out, "child.mjs"), file], {
    encoding: "utf8",
    cwd: here,
    env: cleanEnv(),
  });
  return text
    .split("\n")
    .filter((line) => line.startsWith("{"))
    .map((line) => JSON.parse(line) as Outcome);
}

export function cleanEnv(): NodeJS.ProcessEnv {
  const { NODE_OPTIONS: _options, VITEST: _vitest, ...env } = process.env;
  return env;
}

const sourcesOf = (project: string) =>
  readdirSync(project).filter((name) => name.endsWith(".ts") && name !== "child.ts");

function directory(project: string, name: string, type: "module" | "commonjs"): string {
  const path = join(project === fixtures ? out : project, name);
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, "package.json"), JSON.stringify({ type }));
  return path;
}

/** Transpiles each file separately, like a compiler without a bundler. */
function transpiled(
  project: string,
  name: string,
  type: "module" | "commonjs",
  options: Parameters<typeof transformSync>[1],
): readonly string[] {
  const path = directory(project, name, type);
  for (const source of sourcesOf(project)) {
    const { code } = transformSync(readFileSync(join(project, source), "utf8"), {
      loader: "ts",
      sourcefile: source,
      ...options,
    });
    writeFileSync(join(path, source.replace(/\.ts$/, ".js")), code);
  }
  return [join(path, "main.js")];
}

/** TypeScript's own compiler. */
function compiled(
  project: string,
  name: string,
  type: "module" | "commonjs",
  args: readonly string[],
): readonly string[] {
  const path = directory(project, name, type);
  const tsc = join(dirname(require.resolve("typescript/package.json")), "bin/tsc");
  copied(project, name, type);
  const given = sourcesOf(project).map((source) => join(path, source));
  const flags = [
    "--ignoreConfig",
    "--outDir",
    path,
    "--rootDir",
    path,
    "--skipLibCheck",
    "--noCheck",
    "--esModuleInterop",
    ...args,
  ];
  const ran = spawnSync(process.execPath, [tsc, ...flags, ...given], { encoding: "utf8", cwd: here });
  if (ran.status !== 0) throw new Error(ran.stdout + ran.stderr);
  return [join(path, "main.js")];
}

async function bundled(project: string, name: string, file: string, options: object): Promise<readonly string[]> {
  const outfile = join(directory(project, name, "module"), file);
  await build({
    ...bundleOptions,
    entryPoints: [join(project, "main.ts")],
    outfile,
    external: ["volley", "dayjs"],
    ...options,
  });
  return [outfile];
}

/** Returns the arguments for `node --eval`, under which script arguments start one position earlier. */
async function evaluated(project: string, name: string): Promise<readonly string[]> {
  const [file] = await bundled(project, name, "main.mjs", {
    format: "esm",
    packages: "external",
    minifyWhitespace: true,
  });
  return ["--input-type=module", "--eval", readFileSync(file as string, "utf8"), "main"];
}

async function builtWithVite(project: string, name: string): Promise<readonly string[]> {
  const root = dirname(erasable(project, name));
  await buildWithVite({
    root,
    logLevel: "error",
    // Vite would bundle a linked package, unlike an installed one.
    ssr: { external: ["volley"] },
    build: { ssr: "main.ts", target: "node26", outDir: ".", minify: true },
  });
  return [join(root, "main.js")];
}

const tsxCli = join(dirname(require.resolve("tsx/package.json")), "dist/cli.mjs");

/** Copies the fixtures to a directory whose package.json sets the module type. */
function copied(project: string, name: string, type: "module" | "commonjs"): string {
  const path = directory(project, name, type);
  for (const source of sourcesOf(project)) writeFileSync(join(path, source), readFileSync(join(project, source)));
  return join(path, "main.ts");
}

/**
 * Rewrites imports to use the `.ts` extension, and omits decorators, which are not JavaScript yet. Node refuses enums,
 * namespaces and parameter properties, so the files that have them are compiled.
 */
function erasable(project: string, name: string): string {
  const main = copied(project, name, "module");
  for (const source of sourcesOf(project)) {
    const path = join(dirname(main), source);
    const text = readFileSync(path, "utf8").replace(/from "(\.\/[\w-]+)\.js"/g, 'from "$1.ts"');
    const isErasable = !/\benum \w|constructor\(public/.test(text);
    const code = isErasable ? text : transformSync(text, { loader: "ts", target: "node26" }).code;
    writeFileSync(path, source === "decorated.ts" ? "export const decoratedCases = {};" : code);
  }
  return main;
}

export const RUNNERS: readonly Runner[] = [
  { name: "plain CommonJS", isPlain: true, prepare: () => [join(fixtures, "plain-main.cjs")] },
  { name: "worker thread", isPlain: true, prepare: () => [join(fixtures, "worker-main.cjs")] },
  { name: "type stripping", prepare: (project) => [erasable(project, "stripped")] },
  {
    name: "plain ES modules",
    prepare: (project) => transpiled(project, "esm", "module", { target: "node26", format: "esm" }),
  },
  {
    name: "plain ES modules under --inspect",
    prepare: (project) => [
      "--inspect=0",
      ...transpiled(project, "esm-inspect", "module", { target: "node26", format: "esm" }),
    ],
  },
  {
    name: "plain ES modules with frozen intrinsics",
    prepare: (project) => [
      "--disable-warning=ExperimentalWarning",
      "--frozen-intrinsics",
      ...transpiled(project, "esm-frozen", "module", { target: "node26", format: "esm" }),
    ],
  },
  {
    name: "esbuild to CommonJS",
    prepare: (project) => transpiled(project, "cjs", "commonjs", { target: "es2022", format: "cjs" }),
  },
  {
    name: "esbuild to ES2020",
    prepare: (project) => transpiled(project, "es2020", "module", { target: "es2020", format: "esm" }),
  },
  {
    name: "tsc to ES modules",
    prepare: (project) => compiled(project, "tsc-esm", "module", ["--module", "nodenext", "--target", "es2022"]),
  },
  {
    name: "tsc to CommonJS",
    prepare: (project) => compiled(project, "tsc-cjs", "commonjs", ["--module", "nodenext", "--target", "es2022"]),
  },
  {
    name: "tsc to CommonJS of ES2020",
    prepare: (project) =>
      compiled(project, "tsc-2020", "commonjs", ["--module", "nodenext", "--target", "es2020", "--importHelpers"]),
  },
  { name: "tsx, ES modules", prepare: (project) => [tsxCli, copied(project, "tsx-esm", "module")] },
  { name: "tsx, CommonJS", prepare: (project) => [tsxCli, copied(project, "tsx-cjs", "commonjs")] },
  { name: "node --eval", prepare: (project) => evaluated(project, "eval") },
  { name: "vite build --ssr", prepare: (project) => builtWithVite(project, "vite") },
  {
    name: "bundle",
    prepare: (project) => bundled(project, "bundle", "main.mjs", { format: "esm", packages: "external" }),
  },
  {
    name: "bundle as CommonJS",
    prepare: (project) => bundled(project, "bundle-cjs", "main.cjs", { format: "cjs" }),
  },
  {
    name: "minified bundle",
    prepare: (project) => bundled(project, "minified", "main.cjs", { format: "cjs", minify: true, keepNames: true }),
  },
  {
    name: "minified bundle without names",
    prepare: (project) =>
      bundled(project, "nameless", "main.mjs", { format: "esm", packages: "external", minify: true }),
  },
];
