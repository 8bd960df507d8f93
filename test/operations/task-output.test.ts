import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../kit/marker-files.ts";
import { MASTERS } from "../kit/masters.ts";

const SCRIPT = fileURLToPath(new URL("./task-output-script.mjs", import.meta.url));

function command(part: string, master = "local[2]"): string {
  return `"${process.execPath}" "${SCRIPT}" ${part} '${master}'`;
}

function shell(text: string) {
  const { CI, NO_COLOR, FORCE_COLOR, ...env } = process.env;
  return spawnSync("sh", ["-c", text], {
    encoding: "utf8",
    maxBuffer: 1 << 28,
    env: { ...env, TERM: "xterm-256color" },
  });
}

describe.each(MASTERS)("what tasks print on %s", (master) => {
  it("arrives in whole lines, on its own stream, between the lines of the script", () => {
    // The reader takes one byte at first, so that the pipe is full while the script and its tasks write.
    const { stdout, stderr } = shell(`${command("report", master)} | (dd bs=1 count=200000 2>/dev/null; cat)`);
    const lines = stdout.split("\n");
    const rows = Array.from({ length: 200 }, (_, row) => `${row},${`é${row}`.repeat(5_000)}`);
    expect(lines[0]).toBe("header".repeat(50_000));
    expect(lines.slice(1, -1).sort()).toEqual(rows.sort());
    expect(lines.at(-1)).toBe("unfinished, footer");
    expect(stderr).toBe("note\n".repeat(200));
  });
});

it("keeps bytes, the order around a child process, and the output of a task that fails", () => {
  const { stdout } = shell(`${command("order")} | od -An -v -tx1`);
  const expected = Buffer.concat([Buffer.from("before\nchild\nafter\n".repeat(20)), Buffer.from([0xff, 0, 0x80])]);
  expect(stdout.replace(/\s/g, "")).toBe(expected.toString("hex") + Buffer.from("failed\n").toString("hex"));
});

it("passes text to a script that has wrapped stdout.write, and does not wait for its callback", () => {
  expect(shell(command("wrapped"))).toMatchObject({ status: 0, stdout: "É0\nÉ1\nÉ2\n" });
});

it("shows a dot without a newline while its task is still running", () => {
  const directory = temporaryDirectory();
  const reader = `(dd bs=1 count=1 2>/dev/null; touch ${directory}/seen; cat)`;
  expect(shell(`${command("dots")} ${directory} | ${reader}`).stdout).toBe(".");
});

it("a reader that exits early does not fail the job", () => {
  const { stdout, stderr } = shell(`(${command("many")}; echo "status $?" >&2) | head -1`);
  expect([stdout, stderr]).toEqual(["0\n", "status 0\n"]);
});

// The pseudo-terminal comes from the `script` of util-linux.
it.runIf(process.platform === "linux")("a terminal has colors, and a redirected stream beside it has none", () => {
  const directory = mkdtempSync(join(tmpdir(), "task-output-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const inTerminal = (text: string) => shell(`script -qec ${JSON.stringify(text)} /dev/null`).stdout;
  expect(inTerminal(command("colors"))).toBe("terminal \x1b[33m1\x1b[39m\r\n".repeat(2));
  const file = join(directory, "out");
  expect(inTerminal(`${command("colors")} > ${file}`)).toBe("terminal \x1b[33m1\x1b[39m\r\n");
  expect(readFileSync(file, "utf8")).toBe("file 1\n");
});
