/**
 * `npm run lint tarball`: packs the package, and checks its files without running them. This is not a test, because it rebuilds
 * the declarations that other tests may be reading. test/package/package.long.test.ts installs and uses the package.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkPackage, createPackageFromTarballData } from "@arethetypeswrong/core";
import { publint } from "publint";
import { formatMessage } from "publint/utils";
import { globSync } from "tinyglobby";
import { PUBLIC_LIBRARIES, ROOT } from "../workspace.mjs";
import { IDENTITY } from "./identity.mjs";
import { packTarball } from "./tarball.mjs";

const REQUIRED_FILES = [
  "LICENSE",
  "NOTICE",
  "README.md",
  "SECURITY.md",
  "dist/THIRD_PARTY_LICENSES.txt",
  "dist/sbom.cdx.json",
  "dist/index.cjs",
  "dist/index.js",
  "dist/entries/executor.cjs",
  "dist/entries/slot.cjs",
  "dist/types/volley/index.d.ts",
];

/** A manifest needs a name and a repository, which may not be set yet. This tarball is never published. */
const identity = {
  ...IDENTITY,
  packageName: IDENTITY.packageName ?? "volley",
  repository: IDENTITY.repository ?? "https://example.invalid/check/volley",
};

const directory = mkdtempSync(join(tmpdir(), "volley-tarball-"));
try {
  const path = packTarball(identity, directory);
  execFileSync("tar", ["xzf", path], { cwd: directory });
  const problems = [...problemsOfFiles(join(directory, "package")), ...(await problemsOfExports(readFileSync(path)))];
  for (const problem of problems) console.error(`tarball: ${problem}`);
  if (problems.length > 0) process.exitCode = 1;
} finally {
  rmSync(directory, { recursive: true });
}

function problemsOfFiles(root: string): string[] {
  const paths = globSync("**", { cwd: root, dot: true });
  const read = (path: string) => readFileSync(join(root, path), "utf8");
  const named = [
    ...["README.md", "llms.txt"].flatMap((path) => read(path).match(/(?<=\]\()(?!https:|#)[^)#]+/g) ?? []),
    ...paths.filter((path) => path.endsWith(".d.ts")).flatMap((path) => read(path).match(/\bdocs\/[\w/-]+\.md/g) ?? []),
  ];
  assert(named.includes("docs/libraries/sql.md"), "the references to pages were not found");
  return [
    ...[...REQUIRED_FILES, ...named]
      .filter((path) => !paths.includes(path))
      .map((path) => `${path} is required or referred to, but missing`),
    ...paths
      .filter((path) => /\.test\.|tsbuildinfo|\.building/.test(path))
      .map((path) => `${path} must not be published`),
    ...paths.filter((path) => read(path).includes(ROOT)).map((path) => `${path} has a path of the build machine`),
  ];
}

/** Asks publint and Are the Types Wrong about every subpath and module resolution. */
async function problemsOfExports(tarball: Buffer): Promise<string[]> {
  const { messages, pkg } = await publint({ pack: { tarball: new Uint8Array(tarball).buffer }, level: "warning" });
  const entrypoints = [".", ...PUBLIC_LIBRARIES.map((name) => `./${name}`)];
  const analysis = await checkPackage(createPackageFromTarballData(tarball), { entrypoints });
  assert(analysis.types !== false && analysis.types.kind === "included", "the package has no types");
  return [
    ...messages.map((message) => `publint: ${formatMessage(message, pkg)}`),
    ...analysis.problems.map((problem) => `Are the Types Wrong: ${JSON.stringify(problem)}`),
  ];
}
