/**
 * Checks the project's own style rules: import direction, purity, leftovers, the lock file and documented scripts.
 * `npm run lint tidy` prints the findings, and `test/tidy.test.ts` fails if there are any.
 */
import { readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { checkLock, checkScriptsDocumented } from "./tidy/dependencies.ts";
import { type Finding, printFinding } from "./tidy/finding.ts";
import { checkCycles, checkImports, type Manifest } from "./tidy/imports.ts";
import { checkLayers } from "./tidy/layers.ts";
import { checkLeftovers, checkText } from "./tidy/leftovers.ts";
import { type Allowance, checkPurity } from "./tidy/purity.ts";
import { isCode, listRepositoryFiles, parseSource, type SourceFile } from "./tidy/source-file.ts";
import { LIBRARIES } from "./workspace.mjs";

export const ROOT = resolve(dirname(fileURLToPath(import.meta.url)), "..");
const ALLOWANCES = "scripts/tidy-allowances.json";

/** The workspaces whose package.json declares the packages they may import. */
const MANIFESTS = [
  "",
  "packages/engine",
  "packages/driver",
  "packages/executor",
  "packages/storage",
  "packages/testkit",
  "packages/volley",
  "packages/cli",
  ...LIBRARIES.map((name) => `packages/${name}`),
  "examples",
  "test",
  "scripts/api-reference",
];

const TEXT_FILE = /\.(ts|mts|cts|js|mjs|cjs|json|md|txt|yml|yaml)$|(^|\/)(\.[\w-]+|run|LICENSE|NOTICE)$/;

/** Runs every rule on the repository at `root` and returns the violations. */
export function tidy(root: string = ROOT): Finding[] {
  const read = (path: string): string => readFileSync(join(root, path), "utf8");
  const readJson = <T>(path: string): T => JSON.parse(read(path)) as T;
  const manifests = new Map(
    MANIFESTS.map((workspace) => [workspace, readJson<Manifest>(join(workspace, "package.json"))]),
  );
  const allowances = readJson<Allowance[]>(ALLOWANCES);
  const findings: Finding[] = [];
  const sources: SourceFile[] = [];
  const textFiles = listRepositoryFiles(root).filter((path) => TEXT_FILE.test(path));
  for (const path of textFiles) {
    const text = read(path);
    findings.push(...checkText(path, text));
    if (isCode(path)) sources.push(parseSource(path, text));
  }
  for (const file of sources) {
    findings.push(...checkImports(file, manifests), ...checkLayers(file));
    findings.push(...checkPurity(file, allowances), ...checkLeftovers(file));
  }
  const known = new Set(textFiles);
  for (const { file, what } of allowances) {
    if (!known.has(file))
      findings.push({
        rule: "purity",
        file,
        message: `the allowance for ${what} refers to a file that does not exist`,
      });
  }
  findings.push(...checkCycles(sources.filter((file) => file.path.startsWith("packages/") && !file.isTest)));
  findings.push(...checkLock(read("package-lock.json")));
  findings.push(...checkScriptsDocumented(readJson("package.json"), read("docs/internals/HACKING.md")));
  return findings;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const findings = tidy();
  for (const finding of findings) console.log(printFinding(finding));
  console.log(findings.length === 0 ? "tidy" : `${findings.length} findings`);
  process.exitCode = findings.length === 0 ? 0 : 1;
}
