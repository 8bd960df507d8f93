/** The directory in which a reader would run a program of the guide. */

import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import { installClients } from "../../kit/applications.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { type CommandResult, type RunningCommand, startVolley } from "../../kit/volley-command.ts";
import { matchesStated, type Program } from "./guide.ts";

/** A temporary directory with the built package and the input files that pages name. It lasts for the current test. */
export class GuideProject {
  readonly directory = join(temporaryDirectory(), "project");

  constructor() {
    mkdirSync(this.directory);
    symlinkSync(join(ROOT, "node_modules"), join(this.directory, "node_modules"));
    mkdirSync(join(this.directory, "logs"));
    this.write("logs/today.log", "INFO started\nERROR disk full\nERROR disk still full\n");
    this.write("book.txt", "to be or not to be\n");
  }

  /** Makes the database clients and file readers that docs/guide/other-sources.md imports available too. */
  addClients(): void {
    symlinkSync(installClients(), join(this.directory, "../node_modules"));
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.directory, name), text);
  }

  /** Asserts that the programs compile against the declarations that `buildTypes` has written to `built`. */
  expectToCompile(programs: readonly Pick<Program, "name" | "source">[], built: string): void {
    const files = programs.map(({ name }) => `${name.replaceAll(/[/:]/g, "-")}.mts`);
    for (const [index, { source }] of programs.entries()) this.write(files[index]!, source);
    const compilerOptions = {
      target: "esnext",
      module: "nodenext",
      types: ["node"],
      paths: { volley: [join(built, "types/volley/index.d.mts")], "volley/*": [join(built, "types/*/index.d.mts")] },
      noEmit: true,
      // The checks that `tsc --init` turns on.
      strict: true,
      noUncheckedIndexedAccess: true,
      exactOptionalPropertyTypes: true,
      verbatimModuleSyntax: true,
      skipLibCheck: true,
    };
    this.write("tsconfig.json", JSON.stringify({ compilerOptions, files }));
    const tsc = join(ROOT, "node_modules/typescript/bin/tsc");
    const { status, stdout } = spawnSync(process.execPath, [tsc], { cwd: this.directory, encoding: "utf8" });
    expect({ status, stdout }).toEqual({ status: 0, stdout: "" });
  }

  /** Starts the `volley` command. It is stopped at the end of the test if it is still running. */
  volley(args: readonly string[], env: NodeJS.ProcessEnv = {}): RunningCommand {
    const command = startVolley(args, { cwd: this.directory, env: { ...process.env, FORCE_COLOR: "0", ...env } });
    onTestFinished(async () => {
      command.child.kill();
      await command.ended;
    });
    return command;
  }

  /** Saves the source and starts it with `volley run`, as docs/guide/getting-started.md tells readers to. */
  run(source: string, env: NodeJS.ProcessEnv = {}): RunningCommand {
    this.write("main.ts", source);
    return this.volley(["run", "main.ts"], env);
  }
}

/** Whether a program needs a package of `addClients`, whose installation is too slow for CI. */
export function importsClient({ source }: Program): boolean {
  return / from "(better-sqlite3|mysql2|mongodb|exceljs|fast-xml-parser|fflate)["/]/.test(source);
}

/** Asserts that a program has exited with status 0, and has printed what its page states and nothing else. */
export function expectStatedOutput({ stated }: Program, { status, stdout, stderr }: CommandResult): void {
  expect(status, stderr).toBe(0);
  expect(stderr).not.toContain("a task modifies");
  // The assertion fails if it is reached, and shows the difference.
  if (!matchesStated(stdout, stated)) expect(stdout.trim()).toBe(stated.join("\n").trim());
}
