/** A save keeps what protects its target. */

import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, it, onTestFinished, vi } from "vitest";
import { type SaveMode, VolleyContext } from "volley";
import { appears, blockUntil } from "../../kit/marker-files.ts";
import { warningsOf, warningWith } from "../../kit/warnings.ts";

const root = mkdtempSync(join(tmpdir(), "volley-permissions-"));
const vc = await VolleyContext.create({ master: "local[1]" });
afterAll(async () => {
  await vc.stop();
  rmSync(root, { recursive: true });
});

const newTarget = () => join(mkdtempSync(join(root, "case-")), "table");
const modeOf = (path: string) => (statSync(path).mode & 0o7777).toString(8);
const save = (target: string, mode: SaveMode, ...days: string[]) =>
  vc
    .parallelize(
      days.map((day) => ({ day, n: 1 })),
      1,
    )
    .saveAsJsonFile(target, { mode, partitionBy: ["day"] });

/** Linux stores an ACL as an extended attribute. This one lets user 4242 read, and gives the file's group nothing. */
const SET_ACL = `import os, struct, sys
entries = [(1, 7, -1), (2, 5, 4242), (4, 0, -1), (16, 5, -1), (32, 0, -1)]
for kind, path in zip(sys.argv[1::2], sys.argv[2::2]):
    os.setxattr(path, "system.posix_acl_" + kind, struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *e) for e in entries))`;
const GET_ACLS = `import os, sys
for path in sys.argv[1:]:
    print(sorted((name, os.getxattr(path, name).hex()) for name in os.listxattr(path) if "acl" in name))`;
const setAcls = (...kindsAndPaths: string[]) => execFileSync("python3", ["-Sc", SET_ACL, ...kindsAndPaths]);
const aclsOf = (...paths: string[]) => execFileSync("python3", ["-Sc", GET_ACLS, ...paths], { encoding: "utf8" });

it.each(["append", "overwrite", "overwritePartitions"] as const)("%s keeps modes and ACLs", async (mode) => {
  const target = newTarget();
  await save(target, "errorIfExists", "mon", "tue");
  const paths = [target, join(target, "day=mon"), join(target, "day=tue")];
  chmodSync(target, 0o2750);
  chmodSync(paths[1]!, 0o700);
  setAcls("access", target, "default", target, "access", paths[2]!);
  const protections = () => [paths.map(modeOf), aclsOf(...paths)];
  const before = protections();

  await save(target, mode, "mon", "tue", "wed");
  expect(protections()).toEqual(before);
  expect(statSync(join(target, "day=wed")).mode & 0o2007).toBe(0o2000);
  expect(aclsOf(join(target, "day=wed"))).toContain("posix_acl_default");
});

it("an overwrite of one file keeps its ACL", async () => {
  const target = newTarget();
  writeFileSync(target, "");
  setAcls("access", target);
  const before = aclsOf(target);
  await vc.parallelize([{ n: 1 }], 1).saveAsJsonFile(target, { singleFile: true, mode: "overwrite" });
  expect(aclsOf(target)).toBe(before);
});

it("stages rows in a directory that is as private as their table", async () => {
  const target = newTarget();
  const [started, go] = [join(dirname(target), "started"), join(dirname(target), "go")];
  await vc.parallelize(["old"], 1).saveAsTextFile(target);
  chmodSync(target, 0o700);
  const rows = vc.parallelize(["new"], 1).map((row) => {
    writeFileSync(started, "");
    blockUntil(go);
    return row;
  });
  const saving = rows.saveAsTextFile(target, { mode: "append" });
  await appears(started);
  const staging = join(dirname(target), readdirSync(dirname(target)).find((name) => name.startsWith("."))!);
  const modes = readdirSync(staging).map((name) => modeOf(join(staging, name)));
  writeFileSync(go, "");
  await saving;
  expect(modes).toEqual(["700"]);
});

/** Leaves only these shell scripts on the PATH. */
function usePrograms(nameToScript: Record<string, string>): void {
  const directory = mkdtempSync(join(root, "bin-"));
  for (const [name, script] of Object.entries(nameToScript))
    writeFileSync(join(directory, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv("PATH", directory);
  onTestFinished(() => void vi.unstubAllEnvs());
}

it.each([
  ["is missing", {}],
  ["does not mark ACLs", { ls: '[ "$1" != --version ] && echo "drwxr-x--- 2 0 0"' }],
])("warns of a target that may be opened to its group if ls %s", async (_, programs) => {
  const warnings = warningsOf(vc);
  const [open, restricted, file] = [newTarget(), newTarget(), newTarget()];
  for (const target of [open, restricted]) await save(target, "errorIfExists");
  writeFileSync(file, "");
  chmodSync(open, 0o755);
  chmodSync(restricted, 0o750);
  await save(restricted, "append", "mon");
  setAcls("access", restricted, "access", file);
  usePrograms(programs);
  for (const target of [open, restricted]) await save(target, "append", "mon");
  await vc.parallelize([{ n: 1 }], 1).saveAsJsonFile(file, { singleFile: true, mode: "overwrite" });
  await expect
    .poll(() => warnings)
    .toEqual([restricted, file].map((path) => warningWith("PERMISSIONS_CHANGED", `whether ${path} has`)));
});

it("fails and leaves the target as it was if it finds an ACL and has no tar", async () => {
  const target = newTarget();
  await save(target, "errorIfExists", "mon");
  setAcls("access", target);
  usePrograms({ ls: 'exec /bin/ls "$@"' });
  await expect(save(target, "overwrite", "tue")).rejects.toThrow("access control list cannot be kept");
  expect(readdirSync(target).sort()).toEqual(["_SUCCESS", "day=mon"]);
});
