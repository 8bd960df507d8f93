/**
 * Copies access control lists (ACLs). Node cannot read them, so this uses the system's programs: `ls` marks a file that has
 * one with a plus sign, and `tar` and `cp` copy it. A copy of the mode alone would give the file's group the ACL's mask.
 */

import { execFile } from "node:child_process";
import { statSync } from "node:fs";
import { stat } from "node:fs/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Warn } from "@volley/engine/lib/warning-codes.js";
import { join } from "../paths.js";
import { errorCode } from "./file-store.js";

/** Keeps the arguments of one program below the system's limit. */
const NAMES_MAX = 200;
const OUTPUT_BYTES_MAX = 64 << 20;
const TAR_OPTIONS =
  process.platform === "linux" ? ["--acls", "--xattrs", "--xattrs-include=system.nfs4_acl"] : ["--acls"];

/** Implements `FileStore.copyAccessLists`. */
export async function copyAccessLists(
  from: string,
  to: string,
  subdirectories: readonly string[],
  warn?: Warn,
): Promise<void> {
  if (process.platform === "win32") return;
  const all = [".", ...subdirectories.map((name) => `./${name}`)];
  for (let start = 0; start < all.length; start += NAMES_MAX) {
    const names = all.slice(start, start + NAMES_MAX);
    const sources = names.map((name) => join(from, name));
    const copies = names.map((name) => join(to, name));
    // A copy may have inherited entries that its source does not have.
    if ((await countLists([...sources, ...copies])) === 0) {
      if (!(await mayHideList(sources))) continue;
      return warn?.(
        "PERMISSIONS_CHANGED",
        `cannot tell whether ${from} has an access control list. If it has one, the save removes it and gives its permissions to the file's group. ` +
          "Install coreutils and GNU tar, or move the list to the parent directory",
      );
    }
    try {
      if ((await stat(from)).isDirectory()) {
        const archive = await run("tar", ["-c", "-f", "-", ...TAR_OPTIONS, "--no-recursion", "-C", from, ...names]);
        await run("tar", ["-x", "-f", "-", ...TAR_OPTIONS, "-p", "-m", "-C", to], archive);
      } else await run("cp", ["--attributes-only", "--preserve=mode", from, to]);
      if ((await countLists(copies)) < (await countLists(sources))) throw new Error("the copy has none");
    } catch (cause) {
      throw new VolleyError(
        "OUTPUT_FAILED",
        `cannot write ${from}: its access control list cannot be kept (${(cause as Error).message.trim()}). ` +
          "Install GNU tar and coreutils, or move the list to the parent directory",
        { cause, details: { path: from } },
      );
    }
  }
}

/** Whether `ls` cannot show ACLs, and the loss of one would open a path to its group. */
async function mayHideList(paths: readonly string[]): Promise<boolean> {
  if (process.platform !== "linux") return false;
  const modes = paths.map((path) => statSync(path, { throwIfNoEntry: false })?.mode ?? 0);
  if (modes.every((mode) => ((mode >> 3) & ~mode & 0o7) === 0)) return false;
  // BusyBox rejects this option.
  return run("ls", ["--version"]).then(
    (version) => !version.includes("coreutils"),
    () => true,
  );
}

async function countLists(paths: readonly string[]): Promise<number> {
  try {
    return (await run("ls", ["-ldnq", ...paths])).toString().match(/^\S{10}\+/gm)?.length ?? 0;
  } catch (error) {
    // A minimal container has no programs, and Node's permission model may forbid them.
    if (errorCode(error) === "ENOENT" || errorCode(error) === "ERR_ACCESS_DENIED") return 0;
    throw error;
  }
}

function run(program: string, args: readonly string[], input?: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const options = { encoding: "buffer", maxBuffer: OUTPUT_BYTES_MAX } as const;
    const child = execFile(program, args, options, (error, output) => (error ? reject(error) : resolve(output)));
    // A program that ends without reading its input reports the reason with its exit status.
    child.stdin?.on("error", () => {}).end(input);
  });
}
