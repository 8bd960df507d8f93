/** The ways in which programs rotate `app.log`, step by step. A stream may look at the directory between any two steps. */

import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";

/** A temporary directory of logs, which is removed on disposal. */
export class LogDirectory implements Disposable {
  readonly path = fs.mkdtempSync(join(tmpdir(), "volley-logs-"));

  append(name: string, text: string): void {
    fs.appendFileSync(join(this.path, name), text);
  }

  /** A step is a command and its names, such as "gzip app.log app.log.gz". Commands that "&" joins are one step. */
  run(step: string): void {
    for (const [command, ...names] of step.split(" & ").map((each) => each.split(" "))) {
      const [from = "", to = ""] = names.map((name) => join(this.path, name));
      if (command === "mv") fs.renameSync(from, to);
      else if (command === "cp") fs.copyFileSync(from, to);
      else if (command === "ln") fs.symlinkSync(from, to);
      else if (command === "rm") fs.rmSync(from);
      else if (command === "gzip") fs.writeFileSync(to, gzipSync(fs.readFileSync(from)));
      else if (command === "empty") fs.writeFileSync(from, "");
      else throw new Error(`unknown command ${command}`);
    }
  }

  [Symbol.dispose](): void {
    fs.rmSync(this.path, { recursive: true });
  }
}

/** Returns the lines in a range of a file's decompressed bytes. */
export function linesIn(path: string, start?: number, end?: number): string[] {
  const stored = fs.readFileSync(path);
  const bytes = path.endsWith(".gz") ? gunzipSync(stored) : stored;
  return bytes.subarray(start, end).toString().split("\n").slice(0, -1);
}

const archived = (name: string) => [`mv app.log ${name}`, "empty app.log", `gzip ${name} ${name}.gz`, `rm ${name}`];

/** Each ends with an empty `app.log`. */
export const ROTATIONS: readonly (readonly [name: string, steps: readonly string[]])[] = [
  ["create", ["mv app.log app.log.1", "empty app.log"]],
  ["create and compress", archived("app.log.1")],
  ["a date before the extension", archived("app-2026-03-01T10-00-00.000.log")],
  ["an archive with a number after a hyphen", archived("app-1.log")],
  ["copytruncate", ["cp app.log app.1.log", "empty app.log"]],
  [
    "copytruncate and compress",
    [
      "cp app.log app.log-20260301",
      "empty app.log",
      "gzip app.log-20260301 app.log-20260301.gz",
      "rm app.log-20260301",
    ],
  ],
  [
    "compression before the rename",
    ["gzip app.log app.log.gz", "rm app.log", "mv app.log.gz app1.log.gz & empty app.log"],
  ],
];
