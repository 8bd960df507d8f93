import { posix } from "node:path";
import { externalPackages, LIBRARIES } from "../workspace.mjs";
import type { Finding } from "./finding.ts";
import { isSyntax, type SourceFile, type Syntax, walk } from "./source-file.ts";

/** A reference from a file to another module. */
export interface ImportSite {
  readonly specifier: string;
  readonly typeOnly: boolean;
  readonly offset: number;
}

/**
 * The workspaces that each workspace may import. `driver` and `executor` build on `engine`, `volley` builds on both,
 * and the rest build on `volley`.
 */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  "packages/engine": [],
  "packages/storage": ["@volley/engine"],
  "packages/driver": ["@volley/engine", "@volley/storage"],
  "packages/executor": ["@volley/engine", "@volley/storage", "@volley/extend"],
  "packages/testkit": ["@volley/engine", "@volley/storage", "@volley/driver", "@volley/executor"],
  "packages/volley": ["@volley/engine", "@volley/storage", "@volley/driver", "@volley/executor"],
  ...Object.fromEntries(LIBRARIES.map((name) => [`packages/${name}`, ["volley"]])),
  "packages/consensus": ["@volley/engine", "@volley/storage"],
  "packages/extend": ["@volley/engine", "@volley/storage"],
  "packages/cluster": ["@volley/engine", "@volley/driver", "volley"],
  examples: ["volley"],
  "packages/cli": [
    "@volley/engine",
    "@volley/storage",
    "@volley/driver",
    "volley",
    ...LIBRARIES.map((name) => `@volley/${name}`),
  ],
  test: [
    "@volley/storage",
    "@volley/engine",
    "@volley/driver",
    "@volley/executor",
    "volley",
    ...LIBRARIES.map((name) => `@volley/${name}`),
  ],
  bench: ["@volley/engine", "@volley/driver", "@volley/executor", "volley"],
  scripts: ["@volley/engine", "@volley/driver"],
};

/** Libraries import `volley` and `volley/extend`. This lists the other libraries that some of them may import. */
const MAY_IMPORT_LIBRARY: Readonly<Record<string, readonly string[]>> = {
  "packages/cluster": ["volley/consensus"],
  "packages/formats": ["volley/schema"],
  "packages/postgres": ["volley/schema"],
  "packages/sql": ["volley/formats", "volley/schema"],
  "packages/streaming": ["volley/formats", "volley/schema", "volley/sql"],
};

export interface Manifest {
  readonly name: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

/** Finds a file's import and export declarations, `import()` calls with a constant, and `import("x")` types. */
export function importSites(file: SourceFile): ImportSite[] {
  const sites: ImportSite[] = [];
  walk(file.program, (node) => {
    const source = node["source"];
    if (!/^(Import|ExportNamed|ExportAll|TSImportType)/.test(node.type) || !isSyntax(source)) return;
    const specifier = source["value"];
    if (typeof specifier !== "string") return;
    const typeOnly = node["importKind"] === "type" || node["exportKind"] === "type" || node.type === "TSImportType";
    sites.push({ specifier, typeOnly, offset: node.start });
  });
  return sites;
}

/** `@volley/engine/lib/assert.js` -> `@volley/engine`. */
function packageOf(specifier: string): string {
  const parts = specifier.split("/");
  return specifier.startsWith("@") ? parts.slice(0, 2).join("/") : (parts[0] ?? "");
}

function areaOf(path: string): string | undefined {
  return Object.keys(MAY_IMPORT).find((area) => path.startsWith(`${area}/`));
}

/**
 * Checks the import direction between packages, that dependencies are declared, and that no path leaves its package.
 */
export function checkImports(file: SourceFile, manifests: ReadonlyMap<string, Manifest>): Finding[] {
  const area = areaOf(file.path);
  if (area === undefined) return [];
  const findings: Finding[] = [];
  for (const site of importSites(file)) {
    const message = importViolation(file, area, site.specifier, manifests);
    if (message !== undefined)
      findings.push({ rule: "imports", file: file.path, line: file.lineOf(site.offset), message });
  }
  return findings;
}

function importViolation(
  file: SourceFile,
  area: string,
  specifier: string,
  manifests: ReadonlyMap<string, Manifest>,
): string | undefined {
  if (specifier.startsWith("node:")) return undefined;
  if (specifier.startsWith(".")) {
    const target = posix.join(posix.dirname(file.path), specifier);
    if (area.startsWith("packages/") && !file.isTest && !target.startsWith(`${area}/`))
      return `${specifier} leaves the package`;
    return undefined;
  }
  const name = packageOf(specifier);
  if (name === "@volley/testkit") {
    return file.isTest || area === "bench" ? undefined : `only tests and benchmarks may import ${name}`;
  }
  const isShipped = area.startsWith("packages/") && area !== "packages/testkit" && !file.isTest;
  if (isShipped && specifier.startsWith(`${name}/internal/`) && name.startsWith("@volley/")) {
    return `only tests and benchmarks may import ${specifier}; add the file to the exports of ${name} instead`;
  }
  const isLibrary = LIBRARIES.includes(posix.basename(area));
  if (isLibrary && !file.isTest && name === "volley") {
    const entries = ["volley", "volley/extend", ...(MAY_IMPORT_LIBRARY[area] ?? [])];
    if (!entries.includes(specifier)) return `${area} may not import ${specifier}`;
  }
  // The dependencies and optional peers of the published package are available to every library.
  if ((isLibrary || area === "packages/storage") && externalPackages().includes(name)) return undefined;
  if (name === "volley" || name.startsWith("@volley/")) {
    return MAY_IMPORT[area]?.includes(name) ? undefined : `${area} may not import ${name}`;
  }
  const declared: Record<string, string> = { ...manifests.get(area)?.dependencies };
  // Only shipped code must declare its dependencies. Other code may use any dependency of the workspace.
  if (file.isTest || !area.startsWith("packages/")) {
    for (const manifest of manifests.values()) Object.assign(declared, manifest.dependencies, manifest.devDependencies);
  }
  return name in declared ? undefined : `${name} is not a dependency of ${area}`;
}

/** Finds run-time import cycles, ignoring type imports. Each cycle is reported once, at its first file. */
export function checkCycles(files: readonly SourceFile[]): Finding[] {
  const graph = new Map(files.map((file) => [file.path, runtimeTargets(file)]));
  const state = new Map<string, "open" | "closed">();
  const findings: Finding[] = [];
  for (const start of graph.keys()) visitFrom(start, graph, state, findings);
  return findings;
}

function visitFrom(
  start: string,
  graph: ReadonlyMap<string, readonly string[]>,
  state: Map<string, "open" | "closed">,
  findings: Finding[],
): void {
  if (state.has(start)) return;
  const trail: { path: string; next: number }[] = [{ path: start, next: 0 }];
  state.set(start, "open");
  for (let top = trail.at(-1); top !== undefined; top = trail.at(-1)) {
    const target = graph.get(top.path)?.[top.next++];
    if (target === undefined) {
      state.set(top.path, "closed");
      trail.pop();
    } else if (state.get(target) === "open") {
      const cycle = [...trail.slice(trail.findIndex((step) => step.path === target)).map((step) => step.path), target];
      findings.push({ rule: "cycle", file: target, message: cycle.map((path) => posix.basename(path)).join(" -> ") });
    } else if (!state.has(target) && graph.has(target)) {
      state.set(target, "open");
      trail.push({ path: target, next: 0 });
    }
  }
}

function runtimeTargets(file: SourceFile): string[] {
  return importSites(file)
    .filter((site) => !site.typeOnly && !isDynamic(file.program, site))
    .map((site) => resolveInside(file.path, site.specifier))
    .filter((path) => path !== undefined);
}

/** A lazy `import()` inside a function does not create a cycle at load time. */
function isDynamic(program: Syntax, site: ImportSite): boolean {
  const body = program["body"] as readonly Syntax[];
  return !body.some((statement) => statement.start === site.offset);
}

export function resolveInside(from: string, specifier: string): string | undefined {
  const inside = /^@volley\/(\w+)\/(?:internal\/)?(.*)\.js$/.exec(specifier);
  if (inside !== null) return `packages/${inside[1]}/src/${inside[2]}.ts`;
  if (!specifier.startsWith(".")) return undefined;
  return posix.join(posix.dirname(from), specifier).replace(/\.js$/, ".ts");
}
