import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { appears, temporaryDirectory } from "../../kit/marker-files.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";

it.runIf(process.platform === "linux")(
  "Ctrl-C in Node's own REPL cancels the running job",
  { timeout: 60_000 },
  async () => {
    const marker = join(temporaryDirectory(), "started");
    // `script` gives the REPL a terminal.
    const repl = spawn("script", ["-qec", process.execPath, "/dev/null"], {
      env: { ...process.env, NODE_REPL_HISTORY: "" },
    });
    onTestFinished(() => void repl.kill());
    let output = "";
    repl.stdout.on("data", (chunk) => (output += chunk));
    await vi.waitUntil(() => output.includes("> "), { timeout: 20_000 });
    const create = `vc = await (await import("${PACKAGE_ENTRY}")).VolleyContext.create({ master: "local[1]" })`;
    const task = `() => { process.getBuiltinModule("fs").writeFileSync("${marker}", ""); for (;;); }`;
    const report = `(error) => fs.writeFileSync("${marker}." + error.code, "")`;
    repl.stdin.write(`${create}; await vc.range(0, 1).foreach(${task}).catch(${report})\r`);
    await appears(marker);
    repl.stdin.write("\x03");
    await appears(`${marker}.CANCELLED`);
    repl.stdin.write("await vc.stop(); process.exit(0)\r");
    await vi.waitUntil(() => repl.exitCode !== null, { timeout: 20_000 });
    expect([repl.exitCode, existsSync(`${marker}.CANCELLED`)]).toEqual([0, true]);
  },
);
