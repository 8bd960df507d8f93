/**
 * The contract between closure capture on the driver and deserialization on executors.
 *
 * A graph of values, including functions and classes, is serialized to bytes called an envelope. The driver reads
 * captured variables through V8's inspector, and the envelope is deserialized where the task runs. Identity is
 * preserved within an envelope: shared variables and shared objects stay shared. Data that looks like a function never
 * becomes one.
 */

import type { CapturedObjects } from "../lib/values/captured-objects.js";
import type { WarningCode } from "../lib/warning-codes.js";

/** The options that capture needs from the driver. */
export interface CaptureOptions {
  /** Returns the operator name and the user's call site for a root, for error messages. */
  readonly describe: (rootIndex: number) => {
    readonly operator: string;
    readonly file: string;
    readonly line: number;
    readonly column: number;
  };
  /**
   * Returns the name of an object that both the driver and executors have (Volley's own classes, handles), which is
   * then serialized by name.
   */
  readonly known: (value: object) => string | undefined;
  /**
   * Returns the handle data for a value such as a broadcast or accumulator, which `DeserializeHost.handle` deserializes.
   * Throws a VolleyError for values that must not be captured (RDDs, the context).
   */
  readonly handle: (value: object) => { readonly type: string; readonly data: unknown } | undefined;
  /**
   * Moves a large value's bytes to a separate block and returns its id, or returns undefined to leave them in the
   * envelope. Must not retain `bytes`, which may be the user's own memory.
   */
  readonly storeAsBlock?: (bytes: Uint8Array) => number | undefined;
  /** The source code that `vc.setup` runs, and the packages that it uses. A capture with `isSetup` adds to both. */
  readonly setups?: { readonly sources: string[]; readonly packages: Set<string> };
  readonly isSetup?: boolean;
  /** Logs a warning about configuration that executors may lack, unless there has been one with this subject. */
  readonly warnOnce?: (code: WarningCode, subject: string, message: () => string) => void;
  /** The option `unconfiguredPackages`. */
  readonly unconfiguredPackages?: readonly string[] | undefined;
  /** Whether the `spreadRewrite` optimization is applied to the source of functions. */
  readonly rewritesSpread?: boolean;
  /** Returns the id of a class, used to encode its instances in rows. */
  readonly classId: (constructor: Function) => number;
  /**
   * Returns the id under which the classes of the package in `directory` can be requested, because rows may be instances
   * of any of them.
   */
  readonly packageId?: (directory: string) => number;
}

/** The services that deserialization needs from its host. */
export interface DeserializeHost {
  /** Receives the values that are deserialized. */
  readonly captured?: CapturedObjects;
  known(name: string): object;
  /**
   * Returns the value of a handle. For `block` (BLOCK_HANDLE) with `{ id }`, these are the bytes passed to `storeAsBlock`.
   */
  handle(type: string, data: unknown): object;
  /**
   * Returns a `require` that resolves from a user's file. It synchronously loads built-ins, CommonJS modules and ES
   * modules without top-level await. `loader` is a file of the program's TypeScript loader, used for the user's own
   * files.
   */
  requireFrom(file: string, loader?: string): (specifier: string) => unknown;
  /** `import()` for a user's file. */
  importFrom(file: string, loader?: string): (specifier: string, options?: object) => Promise<unknown>;
  /** `import.meta.resolve` of a user's file. */
  resolveFrom(file: string): (specifier: string) => string;
  /** Returns the value of a variable in a function's scope. */
  variableOf(fn: Function, name: string): unknown;
  /** Compiles text so that stack traces name `file` at `line` and `column` (both 0-based offsets of the text's start). */
  compile(text: string, file: string, line: number, column: number): unknown;
  /** Called for every deserialized class, with the id that capture assigned to it. */
  registerClass(classId: number, constructor: Function): void;
  /** Called for every deserialized module reference, with the `packageId` of its package. */
  registerPackage(packageId: number): void;
}
