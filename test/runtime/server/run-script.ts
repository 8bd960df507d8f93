/** Runs a short application in its own process and temporary directory, against the built package. */

import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { PACKAGE_ENTRY, type ScriptEnd, ScriptProcess } from "../../kit/script-process.js";

const TIMEOUT_MS = 50_000;

/** `body` can use `VolleyContext` and `StorageLevel`. `left` lists the temporary files that remain afterwards. */
export async function runScript(
  body: string,
  onLine: (line: string, child: ChildProcess) => void = () => {},
): Promise<ScriptEnd & { readonly left: readonly string[] }> {
  const directory = mkdtempSync(join(tmpdir(), "server-test-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const path = join(directory, "main.mjs");
  writeFileSync(path, `import { StorageLevel, VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};\n${body}`);
  const script: ScriptProcess = new ScriptProcess(path, [], directory, TIMEOUT_MS, (line) =>
    onLine(line, script.child),
  );
  const end = await script.ended;
  return { ...end, left: script.left() };
}
