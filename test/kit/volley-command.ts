/** Runs the `volley` command as users do. */

import { type ChildProcessWithoutNullStreams, type SpawnOptionsWithoutStdio, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

const VOLLEY_BIN = fileURLToPath(new URL("../../packages/volley/bin/volley.js", import.meta.url));

export interface CommandResult {
  /** Null if a signal ended the process. */
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunningCommand {
  readonly child: ChildProcessWithoutNullStreams;
  readonly ended: Promise<CommandResult>;
  /** The output so far. */
  readonly output: { readonly stdout: string; readonly stderr: string };
  /** Resolves with the first match in stdout, and rejects if the process ends without one. */
  printed(pattern: RegExp): Promise<RegExpExecArray>;
}

/** `wrapper` is a command that runs its arguments, for example in a namespace. */
export function startVolley(
  args: readonly string[],
  options: SpawnOptionsWithoutStdio = {},
  wrapper: readonly string[] = [],
): RunningCommand {
  const [program, ...rest] = [...wrapper, process.execPath, VOLLEY_BIN, ...args];
  const child = spawn(program!, rest, options);
  const output = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"] as const) {
    child[stream].setEncoding("utf8").on("data", (text: string) => {
      output[stream] += text;
    });
  }
  const ended = new Promise<CommandResult>((resolve) =>
    child.once("close", (status) => resolve({ status, ...output })),
  );
  const printed = (pattern: RegExp) =>
    new Promise<RegExpExecArray>((resolve, reject) => {
      const check = () => {
        const match = pattern.exec(output.stdout);
        if (match !== null) resolve(match);
      };
      check();
      child.stdout.on("data", check);
      void ended.then(() =>
        reject(new Error(`volley ${args[0]} ended without printing ${pattern}:\n${output.stderr}`)),
      );
    });
  return { child, ended, output, printed };
}

export function runVolley(args: readonly string[], options?: SpawnOptionsWithoutStdio): Promise<CommandResult> {
  return startVolley(args, options).ended;
}
