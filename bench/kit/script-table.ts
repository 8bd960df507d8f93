/** Times whole scripts in turns, checks that they agree, and prints a Markdown table of their wall and CPU seconds. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { inDirectory } from "./in-directory.ts";
import { median } from "./median.ts";
import { usageOfTree } from "./process-tree.ts";

interface Timing {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly answer: unknown;
}

/** The command of each engine, without the arguments of a job. */
export type Programs = Record<string, string[] | undefined>;

export class ScriptTable {
  /** The lines of the tables so far. */
  readonly lines: string[] = [];
  readonly #runs: number;
  readonly #savedRows: (output: string) => Promise<unknown>;

  /** A script prints its answer as JSON. If it prints nothing, `savedRows` describes what it has saved. */
  constructor(runs: number, savedRows: (output: string) => Promise<unknown>) {
    this.#runs = runs;
    this.#savedRows = savedRows;
  }

  printHeadings(names: readonly string[]): void {
    console.log();
    this.#printRow(["script", ...names]);
    this.#printRow(["---", ...names.map(() => "---")]);
  }

  /** Times the engines that have a program, and prints their row. Returns each one's ratio to the first, or NaN. */
  async compare(
    name: string,
    programs: Programs,
    argumentsOf: (engine: string, output: string) => string[],
  ): Promise<number[]> {
    const sides = Object.entries(programs).map(([engine, program]) => ({ engine, program, timings: [] as Timing[] }));
    for (let run = 0; run < this.#runs; run++) {
      for (const { engine, program, timings } of sides) {
        if (program === undefined || (engine === "Spark" && run > 0)) continue;
        timings.push(await this.#timeOnce((output) => [...program, ...argumentsOf(engine, output)]));
      }
    }
    const [reference, ...others] = sides.flatMap(({ timings }) => timings);
    for (const { answer } of others) assert.deepEqual(answer, reference?.answer, name);
    const mediansOf = (key: "seconds" | "cpuSeconds") =>
      sides.map(({ timings }) => (timings.length === 0 ? Number.NaN : median(timings.map((timing) => timing[key]))));
    const walls = mediansOf("seconds");
    const cpus = mediansOf("cpuSeconds");
    this.#printRow([
      name,
      ...walls.map((wall, at) => (Number.isNaN(wall) ? "" : `${wall.toFixed(2)} (${cpus[at]?.toFixed(1)})`)),
    ]);
    return walls.map((wall) => wall / (walls[0] as number));
  }

  /** Prints the geometric mean of each engine's ratios, over the scripts that it has run. */
  printMeans(name: string, ratios: readonly (readonly number[])[]): void {
    const means = (ratios[0] ?? []).map((_, at) => {
      const known = ratios.map((row) => row[at] as number).filter(Number.isFinite);
      return known.length === 0 ? "" : (known.reduce((all, one) => all * one) ** (1 / known.length)).toFixed(2);
    });
    if (means.length > 0) this.#printRow([name, ...means]);
  }

  #printRow(cells: readonly string[]): void {
    this.lines.push(`| ${cells.join(" | ")} |`);
    console.log(this.lines.at(-1));
  }

  #timeOnce(command: (output: string) => string[]): Promise<Timing> {
    return inDirectory(async (directory) => {
      const output = join(directory, "output");
      const [program = "", ...args] = command(output);
      const cpuBefore = usageOfTree(process.pid).cpuSeconds;
      const start = performance.now();
      const printed = execFileSync(program, args, { encoding: "utf8", stdio: "pipe" });
      const seconds = (performance.now() - start) / 1000;
      const cpuSeconds = usageOfTree(process.pid).cpuSeconds - cpuBefore;
      return { seconds, cpuSeconds, answer: printed === "" ? await this.#savedRows(output) : JSON.parse(printed) };
    });
  }
}
