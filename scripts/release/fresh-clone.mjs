/** Runs a command in a fresh clone that differs from a maintainer's checkout in the ways that users' checkouts do. */
import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { ROOT } from "../workspace.mjs";

/** It has daylight saving time, and an offset that is not a whole number of hours. */
const TIME_ZONE = "America/St_Johns";
/** The user and the group `nobody`. */
const UNPRIVILEGED_ID = 65534;

/** The clone's path has a space, and its time zone is not UTC. Root becomes another user, unless the command needs root. */
export function runInFreshClone(command, commit, needsRoot) {
  const home = mkdtempSync(join(tmpdir(), "volley-clone-"));
  try {
    // Some tests run programs as another user, who may not be able to read the caller's home directory.
    chmodSync(home, 0o755);
    mkdirSync(join(home, "bin"));
    copyFileSync(process.execPath, join(home, "bin/node"));
    const cwd = join(home, "fresh clone");
    execFileSync("git", ["-c", "advice.detachedHead=false", "clone", "--quiet", "--no-hardlinks", ROOT, cwd]);
    execFileSync("git", ["checkout", "--quiet", commit], { cwd });
    const env = { ...process.env, PATH: [join(home, "bin"), process.env.PATH].join(delimiter), TZ: TIME_ZONE };
    if (needsRoot || process.getuid?.() !== 0) return spawnSync("sh", ["-c", command], { cwd, env, stdio: "inherit" });
    execFileSync("chown", ["-hR", `${UNPRIVILEGED_ID}:${UNPRIVILEGED_ID}`, home]);
    // npm passes its own settings to a script as variables, and they name root's directories.
    const inherited = Object.entries(env).filter(([name]) => !/^(npm_|XDG_|VOLLEY_TEST_TOOLS$)/.test(name));
    const user = { uid: UNPRIVILEGED_ID, gid: UNPRIVILEGED_ID, env: { ...Object.fromEntries(inherited), HOME: home } };
    return spawnSync("sh", ["-c", command], { cwd, ...user, stdio: "inherit" });
  } finally {
    rmSync(home, { recursive: true });
  }
}
