/** Runs a program over plain arrays, and records which aspects of the outcome are specified. */

import { type Any, fileContents, generate, type Outcome, type Program, runActions } from "../program.ts";
import { PlainRdd } from "./plain-rdd.ts";
import { copyValue } from "./values.ts";

/** A chain of row operators, within which the order of calls is specified. */
export interface Segment {
  /** Whether its input has a specified partitioning and order. */
  readonly isOrdered: boolean;
}

/** Like a Volley task, each task has its own copy of the program's functions and of everything they capture. */
export class Task {
  functions: readonly Any[] | undefined;
  readonly traces = new Map<Segment, string[]>();
}

export class PlainRun {
  readonly functions: Any[] = [];
  readonly tasks: Task[] = [];
  readonly tagToSegment = new Map<string, Segment>();
  /** For each action, whether the order of its result is specified. */
  readonly isOrdered: boolean[] = [];
  /** False if the program draws a sample, which only Volley can do. */
  hasAnswer = true;
  /** Whether a row or key is one that Volley may reject. */
  mayReject = false;
  /** Whether rows are buffered or tasks run concurrently, so that it is unspecified how far a failed job got. */
  mayRunAhead = false;
  /** The function call in progress. */
  current: { task: Task; segment: Segment } | undefined;
  /** A run that only builds the RDDs, to create new copies of their functions. */
  readonly isDry: boolean;
  readonly #program: Program;
  readonly #trace: (tag: string, value: unknown) => unknown;

  constructor(program: Program, parent?: PlainRun) {
    this.#program = program;
    this.isDry = parent !== undefined;
    this.#trace = parent === undefined ? (tag, value) => this.#record(tag, value) : parent.#trace;
  }

  /** Throws if the program fails before its first action. */
  run(): Promise<Outcome> {
    return runActions(this.#build());
  }

  newTask(): Task {
    const task = new Task();
    this.tasks.push(task);
    return task;
  }

  /** Registers a user function. The result returns the copy of that function for a task. */
  bind(f: Any): (task: Task) => Any {
    const index = this.functions.push(f) - 1;
    return (task) => {
      if (task.functions === undefined) {
        const dry = new PlainRun(this.#program, this);
        for (const action of dry.#build()) void action();
        task.functions = dry.functions;
      }
      return task.functions[index];
    };
  }

  readonly copy = (value: Any): Any =>
    copyValue(value, () => {
      this.mayReject = true;
    });

  #build() {
    const source = (partitions: Any[][]) =>
      new PlainRdd(this, partitions.length, { isOrdered: true }, (index) => partitions[index]!.map(this.copy));
    const vc = {
      parallelize: (rows: Any[], count: number) => source(slices(rows, count)),
      range: (_start: 0, end: number, _step: 1, count: number) =>
        vc.parallelize(this.isDry ? [] : generate(end, (i) => i), count),
      textFile: (contents: string, count: number) => source(linesBySplit(contents, count)),
    };
    const [rows, file] = this.isDry ? [() => [], () => ""] : [generate, fileContents];
    return this.#program({ vc, generate: rows, file, trace: this.#trace });
  }

  #record(tag: string, value: unknown): unknown {
    const { task, segment } = this.current as { task: Task; segment: Segment };
    this.tagToSegment.set(tag, segment);
    if (!task.traces.has(segment)) task.traces.set(segment, []);
    task.traces.get(segment)?.push(`${tag} ${typeof value === "number" ? value : typeof value}`);
    return value;
  }
}

function slices(rows: readonly Any[], count: number): Any[][] {
  const start = (index: number) => Math.floor((index * rows.length) / count);
  return Array.from({ length: count }, (_, index) => rows.slice(start(index), start(index + 1)));
}

/** Hadoop's rules: the last split may be 10% larger, and a line that starts at a boundary belongs to the split before. */
function linesBySplit(contents: string, minPartitions: number): string[][] {
  const size = Buffer.byteLength(contents);
  const splitSize = Math.max(1, Math.floor(size / minPartitions));
  const splits: string[][] = [[]];
  while ((size - (splits.length - 1) * splitSize) / splitSize > 1.1) splits.push([]);
  let offset = 0;
  for (const [line] of contents.matchAll(/[^\n]*\n/g)) {
    const index = Math.min(splits.length - 1, Math.max(0, Math.ceil(offset / splitSize) - 1));
    splits[index]?.push(line.replace(/\r?\n$/, ""));
    offset += Buffer.byteLength(line);
  }
  return splits;
}
