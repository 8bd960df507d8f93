/** How a host (a slot thread or a test) runs tasks of a stage. */

import type { MapOutput } from "./shuffle/map-output.js";
import type { Theft } from "./stealing/stealing-host.js";
import type { TaskIo } from "./task/task-io.js";
import type { StageSpec, TaskSpec } from "./task/task-spec.js";

/** The host services that user code needs in addition to TaskIo. */
export interface CodeHost {
  /**
   * Returns a `require` that resolves specifiers from a user's file. `loader` is a file of the TypeScript loader that
   * the program runs under, which is used for the user's own files. Loading is synchronous and supports built-in
   * modules, CommonJS, and ES modules without top-level await.
   */
  requireFrom(file: string, loader?: string): (specifier: string) => unknown;
  /** `import()` for a user's file. */
  importFrom(file: string, loader?: string): (specifier: string, options?: object) => Promise<unknown>;
  /** `import.meta.resolve` of a user's file. */
  resolveFrom(file: string): (specifier: string) => string;
  /** Returns the value of a variable in a function's scope. Used to reach classes that a package does not export. */
  variableOf(fn: Function, name: string): unknown;
  /** Compiles an expression so that stack traces show it in `file`, starting at the 0-based `line` and `column`. */
  compile(source: string, file: string, line: number, column: number): unknown;
}

export interface TaskOutcome {
  /** A result stage's block. */
  readonly result?: Uint8Array | undefined;
  /** A map stage's output. */
  readonly mapOutput?: MapOutput | undefined;
  /** A block of `AccumulatorUpdate` rows. */
  readonly accumulators?: Uint8Array | undefined;
}

export interface StageRunner {
  /** Runs one attempt. Throws VolleyError (user errors as USER_FUNCTION_FAILED with details and cause). Asynchronous only for stages with async operators.
   * With `theft`, it computes rows that the task has offered in another slot, and has no result. */
  run(task: TaskSpec, io: TaskIo, theft?: Theft): TaskOutcome | Promise<TaskOutcome>;
}

/** Compiles the code shared by a stage's tasks, once. `envelope(id)` returns an envelope's bytes. */
export type CreateStageRunner = (
  spec: StageSpec,
  envelope: (envelopeId: number) => Uint8Array,
  host: CodeHost,
) => StageRunner;
