import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { relative } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { installDebian } from "../kit/install.js";
import { IS_IN_SANDBOX, SANDBOX, whyNoHosts } from "./hosts.js";

/** Runs a test file again inside the sandbox, because the test process is the driver and must be on the hosts' network. */
export function describeInSandbox(name: string, fileUrl: string, suite: () => void): void {
  if (IS_IN_SANDBOX) return void describe(name, suite);
  it(`${name}: the suite passes in a network of its own`, { timeout: 400_000 }, async () => {
    if (spawnSync("ip", ["-V"]).error !== undefined && process.getuid?.() === 0) installDebian("iproute2");
    const unavailable = whyNoHosts();
    if (unavailable !== undefined) throw new Error(`The suite cannot run: ${unavailable}`);
    const vitest = ["npm", "test", "--", relative(".", fileURLToPath(fileUrl)), "--maxWorkers=1", "--bail=1"];
    const child = spawn("unshare", [...SANDBOX.slice(1), ...vitest], { stdio: ["ignore", "pipe", "pipe"] });
    const [stdout, stderr, [status]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, "close"),
    ]);
    expect(status, stdout + stderr).toBe(0);
  });
}
