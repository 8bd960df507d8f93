/** Builds the package with two sample libraries, and runs a user's script against it. */
import { execFile } from "node:child_process";
import {
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { bundle } from "../../../scripts/bundle.mjs";
import { ROOT } from "../../../scripts/workspace.mjs";

const libraries = {
  extend: "packages/extend/src/index.ts",
  vectors: "test/libraries/extend/vectors/index.ts",
  probe: "test/libraries/extend/probe/index.js",
};
const SCRIPT = join(ROOT, "test/libraries/extend/fixtures/script.mjs");
const root = mkdtempSync(join(tmpdir(), "volley-extend-"));
const built = join(root, "packages/volley");

beforeAll(async () => {
  await bundle({ dist: join(built, "dist"), libraries });
  const manifest = JSON.parse(readFileSync(join(ROOT, "packages/volley/package.json"), "utf8"));
  for (const name of Object.keys(libraries))
    manifest.exports[`./${name}`] ??= JSON.parse(JSON.stringify(manifest.exports["./sql"]).replaceAll("sql", name));
  writeFileSync(join(built, "package.json"), JSON.stringify(manifest));
  // Provides the dependencies that are not bundled.
  symlinkSync(join(ROOT, "node_modules"), join(built, "dist/node_modules"));
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

function lineOf(marker: string): number {
  return (
    readFileSync(SCRIPT, "utf8")
      .split("\n")
      .findIndex((line) => line.includes(marker)) + 1
  );
}

describe.each(["installed", "linked"])("with the package %s", (layout) => {
  let seen: Record<string, unknown>;
  let warnings: string;

  beforeAll(async () => {
    const project = join(root, layout);
    mkdirSync(join(project, "node_modules"), { recursive: true });
    if (layout === "linked") symlinkSync(built, join(project, "node_modules/volley"));
    else cpSync(built, join(project, "node_modules/volley"), { recursive: true });
    cpSync(join(ROOT, "test/libraries/extend/fixtures/outside"), join(project, "node_modules/outside"), {
      recursive: true,
    });
    copyFileSync(SCRIPT, join(project, "script.mjs"));
    const { stdout, stderr } = await promisify(execFile)(process.execPath, ["script.mjs"], { cwd: project });
    seen = JSON.parse(stdout);
    warnings = stderr;
  });

  it("the guide's library runs, and a user's closure can capture the function that it returns", () => {
    expect(seen.centered).toEqual([
      [-2, -20],
      [0, 0],
      [2, 20],
    ]);
    expect(warnings).toBe("");
  });

  it("library code is loaded once per slot, and does not see the driver's state", () => {
    expect(seen.calls).toEqual([1, 2, 3, 4]);
  });

  it("library code shares the slot's core, and finds its bundled and installed dependencies", () => {
    expect(seen.slot).toEqual({
      sameError: true,
      sameHash: true,
      partition: 0,
      isRdd: false,
      bundled: 1,
      peer: "function",
    });
  });

  it("a slot loads neither the main entry nor the public entry of a library", () => {
    expect(seen.loaded).toEqual(["entries/library-probe.cjs", "entries/library-vectors.cjs", "entries/slot.cjs"]);
  });

  it("instances of a library's classes can be captured and used as rows", () => {
    expect(seen.instances).toEqual({ captured: [6], rows: [10], returned: true });
  });

  it("a library's error keeps its code, and is retried only if its definition says so", () => {
    expect(seen.wrongLength).toMatchObject({ code: "VECTOR_LENGTH", attempt: 0, line: lineOf("// wrong length") });
    expect(seen.retried).toEqual([1]);
  });

  it("an error in a user's function has its cause and the user's line", () => {
    const failed = { code: "USER_FUNCTION_FAILED", cause: "boom" };
    expect(seen.userError).toMatchObject({ ...failed, line: lineOf("// throws") });
    expect(seen.namedError).toMatchObject({ ...failed, line: lineOf("// throws"), operator: "visit" });
  });

  it("a library in its own package is loaded once per slot if it exports its task code, and is captured otherwise", () => {
    const { calls, partitions, expected } = seen.outside as Record<string, number[]>;
    expect(calls).toEqual([1, 2, 3]);
    expect(partitions).toEqual(expected);
  });

  it("calling the driver's API in a task is a clear error", () => {
    expect(seen.driverApi).toMatchObject({ code: "CONTEXT_IN_CLOSURE" });
  });
});
