/** A save keeps the group of its target. These tests need root, to use groups that the user is not in. */

import { execFile } from "node:child_process";
import { chmodSync, chownSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { temporaryDirectory } from "../../rdd/calls/counting-server.ts";

const GROUP = 4242;
/** Without this capability, root can give files only to its own groups, like any user. */
const AS_OUTSIDER = ["--bounding-set=-chown", "--inh-caps=-chown"];

function newTarget(mode: number): string {
  const target = join(temporaryDirectory(), "table");
  mkdirSync(target);
  chownSync(target, -1, GROUP);
  chmodSync(target, mode);
  return target;
}

function append(target: string, privileges: string[] = []) {
  const script = `import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
    const vc = await VolleyContext.create({ master: "local[1]" });
    await vc.range(1).saveAsTextFile(${JSON.stringify(target)}, { mode: "append" }).finally(() => vc.stop());`;
  return promisify(execFile)("setpriv", [...privileges, process.execPath, "--input-type=module", "-e", script]);
}

it("keeps a setgid group, and gives it the new files", async () => {
  const target = newTarget(0o2750);
  await append(target);
  expect([".", ...readdirSync(target)].map((name) => statSync(join(target, name)).gid)).toEqual([GROUP, GROUP, GROUP]);
});

it("fails if another group would gain read access, and warns of write access", async () => {
  const target = newTarget(0o750);
  await expect(append(target, AS_OUTSIDER)).rejects.toThrow("cannot keep the rows private");
  expect([statSync(target).gid, readdirSync(target)]).toEqual([GROUP, []]);
  expect((await append(newTarget(0o775), AS_OUTSIDER)).stderr).toContain(`not in the group ${GROUP}`);
});
