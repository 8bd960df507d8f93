/**
 * An exclusive lock on a local directory. Node has no `flock`, and a lock file with a process id or an expiry time is
 * wrong after a reboot or during SIGSTOP. So the lock is a resource that the kernel holds until the process ends.
 */

import { createHash } from "node:crypto";
import { once } from "node:events";
import { constants, open, realpath, stat } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "../paths.js";

export type Unlock = () => Promise<void>;

/** The flag with which `open` takes an exclusive `flock` on macOS and the BSDs. */
const O_EXLOCK = 0x20;
/** libuv's flag that opens a file on Windows without sharing it. */
const UV_FS_O_EXLOCK = 0x1000_0000;

/** Locks an existing directory. Returns undefined if the lock is held, by this process or by another. */
export async function lockDirectory(dir: string): Promise<Unlock | undefined> {
  try {
    if (process.platform === "linux") return await holdSocket(`\0${await lockName(dir)}`);
    const exclusive = process.platform === "win32" ? UV_FS_O_EXLOCK : constants.O_NONBLOCK | O_EXLOCK;
    const file = await open(join(dir, "lock"), constants.O_CREAT | constants.O_RDWR | exclusive);
    return () => file.close();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "EADDRINUSE" && code !== "EAGAIN" && code !== "EBUSY") throw error;
    return undefined;
  }
}

async function lockName(dir: string): Promise<string> {
  const identity = `${await realpath(dir)}:${(await stat(dir)).ino}`;
  return `volley-lock-${createHash("sha256").update(identity).digest("hex")}`;
}

/** Listens on an abstract Unix socket. Only one listener can have a given name. */
async function holdSocket(path: string): Promise<Unlock> {
  const server = createServer((socket) => socket.destroy()).unref();
  await once(server.listen({ path, exclusive: true }), "listening");
  return async () => void (await once(server.close(), "close"));
}
