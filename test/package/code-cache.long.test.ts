import { execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { DIST } from "../../scripts/workspace.mjs";

/** A copy of the main entry, so that no other process reads or writes its cache. */
let directory = "";
let cacheDirectory = "";

/** Runs in a hook, because `afterAll` would not remove the directory if every test of this file were filtered out. */
function copyMainEntry(): void {
  directory = mkdtempSync(join(tmpdir(), "volley-cache-"));
  cacheDirectory = join(directory, ".code-cache");
  writeFileSync(join(directory, "package.json"), JSON.stringify({ type: "module" }));
  for (const path of ["index.js", "index.cjs", "entries", "code/volley.cjs", "code/executor.cjs", "code/slot.cjs"])
    cpSync(join(DIST, path), join(directory, path), { recursive: true });
}

/** Imports the copy in a fresh process; returns its output. */
function importIt(env: Record<string, string> = {}): string {
  const script = `import { VolleyContext } from "./index.js"; console.log(typeof VolleyContext.create);`;
  const options = { cwd: directory, encoding: "utf8", env: { ...process.env, ...env } } as const;
  return execFileSync(process.execPath, ["--input-type=module", "--eval", script], options).trim();
}

function caches(): string[] {
  return existsSync(cacheDirectory) ? readdirSync(cacheDirectory).map((name) => join(cacheDirectory, name)) : [];
}

describe("the code cache", () => {
  beforeAll(copyMainEntry);
  beforeEach(() => rmSync(cacheDirectory, { recursive: true, force: true }));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  it("is written when the first run exits and used by the second", () => {
    expect(importIt()).toBe("function");
    const [cache, ...others] = caches();
    expect(others).toEqual([]);
    const written = statSync(cache as string).mtimeMs;
    expect(importIt()).toBe("function");
    // A cache that V8 rejected would have been rewritten.
    expect(statSync(cache as string).mtimeMs).toBe(written);
  });

  it.each([
    ["a flipped byte", (path: string) => flipByte(path, statSync(path).size >> 1)],
    ["a flipped byte of the checksum", (path: string) => flipByte(path, 0)],
    ["truncation by half", (path: string) => truncateSync(path, statSync(path).size >> 1)],
    ["truncation to two bytes", (path: string) => truncateSync(path, 2)],
  ])("is replaced after corruption: %s", (_, damage) => {
    importIt();
    const [cache] = caches() as [string];
    const size = statSync(cache).size;
    damage(cache);
    expect(importIt()).toBe("function");
    expect(statSync(cache).size).toBeGreaterThan(size * 0.9);
    const repaired = readFileSync(cache);
    expect(importIt()).toBe("function");
    expect(readFileSync(cache).equals(repaired)).toBe(true);
  });

  it("keeps the compiled functions although the first run collects garbage until V8 drops them", () => {
    const sizeAfter = (numCollections: number) => {
      rmSync(cacheDirectory, { recursive: true, force: true });
      const script = `import "./index.js"; for (let count = 0; count < ${numCollections}; count++)
        gc({ type: "major", flavor: "last-resort" });`;
      const flags = ["--expose-gc", "--input-type=module"];
      execFileSync(process.execPath, [...flags, "--eval", script], { cwd: directory });
      return statSync(caches()[0]).size;
    };
    expect(sizeAfter(8)).toBeGreaterThan(0.95 * sizeAfter(0));
  });

  it("is written for the executor and the slot too, however short the first run is", () => {
    const script = `import { VolleyContext } from "./index.js";
      const vc = await VolleyContext.create({ master: "local[1]" });
      await vc.range(0, 1).count();
      await vc.stop();`;
    execFileSync(process.execPath, ["--input-type=module", "--eval", script], { cwd: directory });
    const programs = caches().flatMap((path) => /^(\w+)-.*\.bin$/.exec(basename(path))?.[1] ?? []);
    expect(programs.sort()).toEqual(["executor", "slot", "volley"]);
  });

  it("has one file for each set of V8 flags", () => {
    importIt();
    // Recent versions of V8 ignore the flags that only size the heap.
    importIt({ NODE_OPTIONS: "--stack-trace-limit=11" });
    expect(caches()).toHaveLength(2);
  });

  it("is not reused after the installation moves, so stack traces show the new path", () => {
    importIt();
    const old = directory;
    directory = `${old}-moved`;
    renameSync(old, directory);
    try {
      const script = `import { VolleyContext } from "./index.js";
        const options = { get master() { console.log(new Error().stack); return "?"; } };
        await VolleyContext.create(options).catch(() => {});`;
      const stack = execFileSync(process.execPath, ["--input-type=module", "--eval", script], {
        cwd: directory,
        encoding: "utf8",
      });
      expect(stack).toContain(realpathSync(directory));
      expect(stack.replaceAll(directory, "")).not.toContain(old);
    } finally {
      renameSync(directory, old);
      directory = old;
    }
  });

  it("can be switched off", () => {
    expect(importIt({ VOLLEY_CODE_CACHE: "off" })).toBe("function");
    expect(caches()).toEqual([]);
  });

  it("is skipped if its directory cannot be created", () => {
    writeFileSync(cacheDirectory, "a file");
    expect(importIt()).toBe("function");
  });
});

function flipByte(path: string, index: number): void {
  const bytes = readFileSync(path);
  bytes[index] = (bytes[index] ?? 0) ^ 0xff;
  writeFileSync(path, bytes);
}
