/**
 * Checks the project's rules that Biome does not have: layers, cycles, clocks and promises in pure code, the lock file, and
 * machine-specific paths. `npm run lint tidy` prints the findings, and `test/package/tidy.fast.test.ts` fails if there are any.
 */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { parseSync } from "vite";
import { listRepositoryFiles } from "./repository-files.ts";
import { ROOT, readJson } from "./workspace.mjs";

/**
 * The top-level directories of a package, lowest layer first. A directory may import only from those before it. Files
 * directly in `src` are entry points, which may import from every directory.
 */
const LAYERS: Readonly<Record<string, string>> = {
  engine: "lib wire columnar kernels closure lineage analysis runtime compiler operators plan rdd",
  capture: "source factories inspector modules references graph values functions encoder configuration warnings",
  driver: "config core observe errors net ui runtime shared sources stored job fingerprint durable cluster context",
  executor: "core shared io blocks net shuffle calls slot pool inspect",
  formats: "base read write avro csv json arrow parquet scan table iceberg delta save",
  ml: "data math tasks model features linear bayes trees boosting clustering similarity patterns recommendation statistics evaluation workflow",
  sql: "base types logical planner task analysis spark sources expression frame execution delta incremental api",
  streaming: "core checkpoint state operators sources sinks records kafka query frames",
};

/** The table of packages/README.md, from the core outward. It says which packages each one may import. */
export const PACKAGES = [
  ...readFileSync(join(ROOT, "packages/README.md"), "utf8").matchAll(/^\| (\w+) \| \[(\w+)\].*\|(.*)\|$/gm),
].map(([, layer, name, imports = ""]) => ({ layer, name, imports: [...(imports.match(/\w+/g) ?? [])] }));

/** `engine` and every `core/` receive time, randomness and I/O as arguments, so that they can be simulated and replayed. */
const PURE = /^packages\/(engine\/src|[^/]+\/src\/(.*\/)?core)\//;
const CLOCKS = /\b(Date\.now|new Date\(\)|Math\.random|Atomics\.wait|crypto\.randomUUID)/;
const PROMISES = /(?<![.#\w:])(async|await)\s+[\w([*#]|\bnew Promise\b|\bPromise\.|instanceof Promise/;
/** Actions return promises, plans may need jobs, and user functions may be asynchronous. */
const MAY_WAIT =
  /^packages\/engine\/src\/(rdd|operators|runtime|lineage\/broadcast|closure\/global-paths|lib\/(retry|arguments\/argument-count))\b/;
/** It replaces `Math.random` with a seeded generator while a task runs. */
const MAY_NAME_CLOCKS = "packages/engine/src/runtime/task/task-random.ts";

const TEXT_FILE = /\.([cm]?[jt]sx?|json|md|txt|ya?ml)$|(^|\/)(\.[\w-]+|run|LICENSE|NOTICE)$/;
/** Tests and fixtures may contain addresses and paths as data. */
const HAS_TEST_DATA = /^test\/|\.test\.ts$|(^|\/)(fixtures|golden)\/|^scripts\/tidy\.ts$|^package-lock/;
const FORBIDDEN_TEXT: readonly [RegExp, string][] = [
  [/(?<![\w./-])\/(?:home|Users|root|work|workspace)\/[\w.-]+|[A-Z]:\\Users\\/, "a machine-specific path"],
  [
    /https?:\/\/(?!registry\.npmjs\.org)[\w.-]*(?:registry|artifactory|nexus|proxy|mirror)[\w.-]*[/:]/i,
    "a registry's host",
  ],
  [/\b(?:10\.\d{1,3}|192\.168|172\.(?:1[6-9]|2\d|3[01]))(?:\.\d{1,3}){2}\b/, "a private address"],
  [/(\/\/|\*).*\b(?:TODO|FIXME|XXX|HACK)\b/, "a comment about unfinished work"],
  [/^\s*\} catch( \(\w+\))? \{\}/, "an empty catch block without a comment that says why"],
];

/** Limits the packages that are bundled into `volley` or installed with it, so that it stays quick to audit. */
const RUNTIME_PACKAGES_MAX = 116;

/** Returns the findings in one file. `path` is relative to the root. */
export function checkFile(path: string, text: string): string[] {
  if (path === "package-lock.json") return checkLock(text);
  if (path.endsWith(".test.ts")) return checkTypeTest(path, text);
  if (HAS_TEST_DATA.test(path)) return [];
  const findings = FORBIDDEN_TEXT.flatMap(([pattern, what]) => matchingLines(path, text, pattern, what));
  if (!/^packages\/(?!testkit)[^/]+\/src\/.*\.ts$/.test(path)) return findings;
  for (const specifier of importsOf(text)) {
    const problem = importProblem(path, specifier);
    if (problem !== undefined) findings.push(`${path}: ${problem}`);
  }
  if (!PURE.test(path)) return findings;
  const code = withoutCommentsAndStrings(path, text);
  if (path !== MAY_NAME_CLOCKS)
    findings.push(...matchingLines(path, code, CLOCKS, "a clock or randomness in pure code"));
  if (!MAY_WAIT.test(path)) findings.push(...matchingLines(path, code, PROMISES, "a promise in pure code"));
  return findings;
}

/** Returns the specifiers of a module's imports, including those of types and of dynamic imports. */
export function importsOf(text: string): string[] {
  const found = text.matchAll(/(?:^(?:import|export|\})[^"\n]*from |^import |[^`"]\bimport\()"([^"]+)"/gm);
  return [...found].map(([, specifier = ""]) => specifier);
}

/** Returns the workspace that a specifier names, or undefined for a relative path and for others' packages. */
export function packageOf(specifier: string): string | undefined {
  if (specifier === "volley") return specifier;
  return specifier === "volley/internal" ? "extend" : /^@?volley\/(\w+)/.exec(specifier)?.[1];
}

/** Only the tests that test/tsconfig.json lists are type-checked. In any other, an assertion about a type could never fail. */
function checkTypeTest(path: string, text: string): string[] {
  if (!/\bexpectTypeOf[(<]|^\s*\/\/ @ts-expect-error/m.test(text)) return [];
  const isListed = readJson("test/tsconfig.json").include.includes(posix.relative("test", path));
  return isListed ? [] : [`${path}: it asserts a type, so list it in test/tsconfig.json`];
}

function matchingLines(path: string, text: string, pattern: RegExp, what: string): string[] {
  return text.split("\n").flatMap((line, index) => (pattern.test(line) ? `${path}:${index + 1}: ${what}` : []));
}

function withoutCommentsAndStrings(path: string, text: string): string {
  const blank = (part: string) => part.replace(/[^\n]/g, " ");
  let code = text;
  for (const { start, end } of parseSync(path, text).comments)
    code = code.slice(0, start) + blank(code.slice(start, end)) + code.slice(end);
  return code.replace(/"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`/g, blank);
}

/** Biome also checks that a package declares what it imports. */
function importProblem(path: string, specifier: string): string | undefined {
  const [, name = ""] = path.split("/");
  if (/^@volley\/\w+\/internal\//.test(specifier)) return `only tests and benchmarks may import ${specifier}`;
  const imported = packageOf(specifier) ?? name;
  if (imported !== name && !PACKAGES.find((each) => each.name === name)?.imports.includes(imported))
    return `${name} may not import ${specifier}; see packages/README.md`;
  if (!specifier.startsWith(".")) return undefined;
  const target = posix.join(posix.dirname(path), specifier);
  if (!target.startsWith(`packages/${name}/`)) return `${specifier} leaves the package`;
  const root = `packages/${name}/src/`;
  const directoryOf = (file: string) => /^([^/]+)\//.exec(file.slice(root.length))?.[1];
  const directory = directoryOf(path);
  const layers = LAYERS[name]?.split(" ");
  if (layers === undefined || directory === undefined) return undefined;
  if (!layers.includes(directory)) return `add the directory ${directory} to the layers in scripts/tidy.ts`;
  const isLower = layers.slice(0, layers.indexOf(directory) + 1).includes(directoryOf(target) ?? "");
  return isLower ? undefined : `${directory}/ may not import ${specifier}, which is in a higher layer`;
}

/** Finds cycles of imports that exist at run time. `pathToText` has TypeScript files by their paths from the root. */
export function checkCycles(pathToText: ReadonlyMap<string, string>): string[] {
  const findings: string[] = [];
  const finished = new Set<string>();
  const visit = (path: string, trail: readonly string[]): void => {
    if (trail.includes(path)) {
      findings.push(`${path}: a cycle of imports, through ${trail.slice(trail.indexOf(path) + 1).join(", ")}`);
    } else if (!finished.has(path)) {
      const imports = (pathToText.get(path) ?? "").matchAll(
        /^(?:import|export) (?!type )(?:[^";]*from )?"(\.[^"]+)\.[jt]s"/gm,
      );
      for (const [, name = ""] of imports) visit(posix.join(posix.dirname(path), `${name}.ts`), [...trail, path]);
      finished.add(path);
    }
  };
  for (const path of pathToText.keys()) visit(path, []);
  return findings;
}

/** The lock file names no hosts, every package has a hash, and no shipped package has an install script. */
function checkLock(text: string): string[] {
  const { packages } = JSON.parse(text) as { packages: Record<string, Record<string, unknown>> };
  const findings: string[] = [];
  let shipped = 0;
  for (const [path, { link, resolved, integrity, dev, devOptional, optional, hasInstallScript }] of Object.entries(
    packages,
  )) {
    if (!path.startsWith("node_modules/") || link) continue;
    if (resolved !== undefined) findings.push(`${path} has a resolved address`);
    if (integrity === undefined) findings.push(`${path} has no hash`);
    // The only optional packages are the platform binaries and extras of optional peers.
    if (dev || devOptional || optional) continue;
    shipped++;
    if (hasInstallScript) findings.push(`${path} runs a script at install`);
  }
  if (shipped > RUNTIME_PACKAGES_MAX)
    findings.push(`${shipped} runtime packages exceed the limit of ${RUNTIME_PACKAGES_MAX}`);
  return findings.map((finding) => `package-lock.json: ${finding}`);
}

export function tidy(): string[] {
  const paths = listRepositoryFiles(ROOT).filter((path) => TEXT_FILE.test(path));
  const files = paths.map((path) => [path, readFileSync(join(ROOT, path), "utf8")] as const);
  const modules = files.filter(([path]) => path.endsWith(".ts") && !path.includes("/fixtures/"));
  return [...files.flatMap(([path, text]) => checkFile(path, text)), ...checkCycles(new Map(modules))];
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const findings = tidy();
  console.log(findings.length === 0 ? "tidy" : findings.join("\n"));
  process.exitCode = findings.length === 0 ? 0 : 1;
}
