/**
 * The table of all error codes. Code must compare error codes, never messages.
 *
 * `blame` identifies the source of the error, and `retry` is whether the scheduler may retry the task. `docs/guide/ERRORS.md`
 * is generated from this table and from the errors in warning-codes.ts. When adding a row, also add a test that triggers the error.
 */

import { userFrames } from "./call-sites/user-frames.js";
import { hideCredentials } from "./text/credentials.js";
import { holdsCredentials } from "./text/holds-credentials.js";
import { stripTerminalEscapes } from "./text/terminal-text.js";
import type { DefaultErrorCode } from "./warning-codes.js";

/** The description of an error code, as listed in docs/guide/ERRORS.md. */
export interface ErrorRow {
  /** The source of the error. */
  readonly blame: "user" | "data" | "engine" | "environment";
  /** Whether a task that failed with this error may be retried. */
  readonly retry: boolean;
  /** The meaning of the code, in one or two sentences. */
  readonly doc: string;
}

export const ERRORS = {
  USER_FUNCTION_FAILED: {
    blame: "user",
    retry: true,
    doc: "A user function threw. `cause` is the original error. A local master does not retry the task by default.",
  },
  CALL_TIMED_OUT: {
    blame: "environment",
    retry: true,
    doc: "A call of an asynchronous function took longer than `timeoutMs`.",
  },
  CALL_BUDGET_EXCEEDED: { blame: "user", retry: false, doc: "An action needed more attempts than `maxCalls` allows." },
  TOO_MANY_FAILED_CALLS: {
    blame: "environment",
    retry: false,
    doc: "`maxConsecutiveFailures` consecutive rows of one task ended in `onError`.",
  },
  WARNING_AS_ERROR: {
    blame: "user",
    retry: false,
    doc: "The option `warnings` makes a warning an error. `details.warning` is the code of that warning.",
  },
  MEMO_IN_USE: {
    blame: "user",
    retry: false,
    doc: "Another application is using the path of `memoize`, or has taken it over.",
  },
  PROMISE_IN_SYNC_FUNCTION: {
    blame: "user",
    retry: false,
    doc: "A function that must be synchronous returned a promise; use mapAsync, flatMapAsync, filterAsync, foreachAsync, mapPartitionsAsync or foreachPartitionAsync.",
  },
  NOT_ITERABLE: {
    blame: "user",
    retry: false,
    doc: "A flatMap or mapPartitions function returned a value that is not iterable.",
  },
  NOT_A_PAIR: {
    blame: "user",
    retry: false,
    doc: "A key-value operator received a row that is not a [key, value] array.",
  },
  NOT_A_NUMBER: { blame: "user", retry: false, doc: "A numeric action received a row that is not a number." },
  UNSUPPORTED_KEY: {
    blame: "user",
    retry: false,
    doc: "A key is not a primitive, Date, Temporal value, bigint, Uint8Array or Buffer, or an array or plain object of these.",
  },
  CLOSURE_CAPTURE: {
    blame: "user",
    retry: false,
    doc: "A function captures a value that cannot be serialized and sent to an executor.",
  },
  CONTEXT_IN_CLOSURE: {
    blame: "user",
    retry: false,
    doc: "An RDD or the context is used inside a task. Use a join, or collect the data and broadcast it.",
  },
  ROW_NOT_TRANSFERABLE: {
    blame: "user",
    retry: false,
    doc: "A row contains a value that cannot be serialized, such as a function, symbol, promise or instance of an unknown class.",
  },
  INVALID_DATA: {
    blame: "data",
    retry: false,
    doc: "A value does not match the schema or format. The message names the field and the value.",
  },
  EMPTY_COLLECTION: { blame: "data", retry: false, doc: "first, reduce, max or min was called on an empty RDD." },
  UNEQUAL_PARTITIONS: {
    blame: "user",
    retry: false,
    doc: "Zipped RDDs differ in their number of partitions, or in the number of rows in a partition.",
  },
  INVALID_ARGUMENT: {
    blame: "user",
    retry: false,
    doc: "A function or method was called with an invalid argument or option.",
  },
  INVALID_OPTION: {
    blame: "user",
    retry: false,
    doc: "An option for starting a context, master, worker or replica is unknown or invalid. That includes the master URL.",
  },
  INVALID_PARTITIONER: {
    blame: "user",
    retry: false,
    doc: "A partitioner returned a partition outside the range 0 to numPartitions - 1.",
  },
  STORAGE_LEVEL_SET: {
    blame: "user",
    retry: false,
    doc: "The RDD already has a different storage level. Call unpersist() first.",
  },
  CHECKPOINT_DIR_UNSET: { blame: "user", retry: false, doc: "checkpoint() was called before setCheckpointDir()." },
  CONTEXT_STOPPED: { blame: "user", retry: false, doc: "The context has been stopped." },
  BROADCAST_DESTROYED: { blame: "user", retry: false, doc: "A destroyed broadcast was used." },
  ACCUMULATOR_UNREGISTERED: { blame: "user", retry: false, doc: "An accumulator was used before register()." },
  CANCELLED: { blame: "user", retry: false, doc: "The job was cancelled by its signal, its group or tag, or stop()." },
  FILE_NOT_FOUND: {
    blame: "environment",
    retry: false,
    doc: "An input path does not exist, or a glob matches nothing.",
  },
  FILE_UNREADABLE: { blame: "environment", retry: true, doc: "An input file cannot be read." },
  FILE_NOT_TEXT: {
    blame: "data",
    retry: false,
    doc: "A text file's byte order mark contradicts the encoding it is read with.",
  },
  FILE_UNSUPPORTED: {
    blame: "data",
    retry: false,
    doc: "An input file has a compression or container format that the source cannot read.",
  },
  FILE_DAMAGED: { blame: "data", retry: false, doc: "A file is malformed or fails its checksum." },
  INPUT_INCOMPLETE: {
    blame: "environment",
    retry: false,
    doc: "A directory of saved output is incomplete: the save has not finished, or the files differ from those listed in _SUCCESS.",
  },
  OUTPUT_EXISTS: { blame: "user", retry: false, doc: "The output directory already exists." },
  OUTPUT_FAILED: { blame: "environment", retry: true, doc: "Output could not be written." },
  TABLE_CONFLICT: {
    blame: "environment",
    retry: false,
    doc: "Another writer changed a table after a job had read it, and the job's save would undo that change or no longer fits.",
  },
  PROCESS_FAILED: {
    blame: "environment",
    retry: true,
    doc: "A process started by pipe() exited with a non-zero status.",
  },
  RECORD_TOO_LARGE: {
    blame: "data",
    retry: false,
    doc: "A record, key table or result exceeds JavaScript's size limits.",
  },
  RESULT_TOO_LARGE: {
    blame: "user",
    retry: false,
    doc: "The results of an action exceed maxResultSizeMiB on the driver.",
  },
  OUT_OF_MEMORY: { blame: "environment", retry: true, doc: "A task or executor ran out of memory." },
  FETCH_FAILED: {
    blame: "engine",
    retry: true,
    doc: "A shuffle segment or block could not be fetched from its location.",
  },
  BLOCK_LOST: { blame: "engine", retry: true, doc: "A block was lost and cannot be recomputed." },
  BLOCK_CORRUPT: { blame: "environment", retry: true, doc: "A block's checksum does not match." },
  EXECUTOR_LOST: { blame: "environment", retry: true, doc: "An executor died, hung or disconnected." },
  SLOT_LOST: {
    blame: "user",
    retry: true,
    doc: "A task's worker thread crashed, had an uncaught error, or called process.exit. A local master retries only a crash by default.",
  },
  TASK_TIMEOUT: { blame: "user", retry: true, doc: "A task ran for longer than `taskTimeoutMs`." },
  NO_EXECUTORS: { blame: "environment", retry: false, doc: "No executor could be started or kept running." },
  STAGE_ABORTED: { blame: "engine", retry: false, doc: "A stage failed too many times without making progress." },
  NONDETERMINISTIC_OUTPUT: {
    blame: "user",
    retry: false,
    doc: "A recomputed map output differs from the one already read.",
  },
  PACKAGE_UNAVAILABLE: {
    blame: "environment",
    retry: false,
    doc: "A package that the feature needs is not installed or cannot be loaded. The message says what to do.",
  },
  DRIVER_UNREACHABLE: {
    blame: "environment",
    retry: false,
    doc: "An executor could not connect to its driver, or the driver stopped responding.",
  },
  MASTER_UNREACHABLE: {
    blame: "environment",
    retry: false,
    doc: "No master of a standalone cluster answered, or the masters have no leader.",
  },
  VERSION_MISMATCH: {
    blame: "environment",
    retry: false,
    doc: "The driver and an executor run different versions, or a replica's state machine is older than its group's.",
  },
  PROTOCOL: { blame: "engine", retry: false, doc: "A message violated the protocol." },
  TLS_REFUSED: {
    blame: "environment",
    retry: false,
    doc: "The driver and an executor have different secrets, one rejected the other's certificate, or only one uses TLS.",
  },
  PATH_NOT_ALLOWED: {
    blame: "data",
    retry: false,
    doc: "Data or an executor names a file outside the directories that the program has named, as the log of a shallow clone does.",
  },
  UNAUTHORIZED: {
    blame: "environment",
    retry: false,
    doc: "A secret or credentials are missing or wrong, or do not permit the request.",
  },
  NO_QUORUM: {
    blame: "environment",
    retry: false,
    doc: "A replica's request timed out, usually because no majority is reachable. A command may still take effect.",
  },
  REPLICA_CLOSED: { blame: "user", retry: false, doc: "The replica has been closed." },
  LISTEN_FAILED: {
    blame: "environment",
    retry: false,
    doc: "A driver, executor, master, worker or replica cannot listen on its address, usually because the port is in use.",
  },
  DATA_DIR_IN_USE: { blame: "environment", retry: false, doc: "Another replica has locked the data directory." },
  DATA_DIR_MISMATCH: {
    blame: "user",
    retry: false,
    doc: "The data directory belongs to another replica, protocol, set of Paxos members or storage format, or it was emptied after the replica had joined its cluster.",
  },
  LOG_DAMAGED: {
    blame: "environment",
    retry: false,
    doc: "A replica's log or snapshot is missing or fails its checksum, other than by a torn last write.",
  },
  STORAGE_FAILED: {
    blame: "environment",
    retry: false,
    doc: "A replica cannot read or write its data directory, for example because the disk is full. It has stopped.",
  },
  WATCH_OVERFLOW: { blame: "user", retry: false, doc: "The consumer of a replica's watch() fell too far behind." },
  INTERNAL: { blame: "engine", retry: false, doc: "A bug in Volley." },
} as const satisfies Record<string, ErrorRow>;

declare global {
  /**
   * The error codes of libraries, as keys. Each library adds its own through declaration merging. The interface is
   * global because TypeScript 6 crashes when several modules augment an interface that is re-exported.
   */
  interface VolleyLibraryErrorCodes {}
}

/** One of the codes of docs/guide/ERRORS.md. */
export type ErrorCode = keyof typeof ERRORS | DefaultErrorCode | keyof VolleyLibraryErrorCodes;

/** The form of every error code. Executors forward the codes of libraries without knowing them. */
export const ERROR_CODE_PATTERN = /^[A-Z][A-Z0-9_]{1,63}$/;

const definitions = new Map<string, ErrorRow>(Object.entries(ERRORS));
const UNDEFINED_CODE: ErrorRow = { blame: "user", retry: false, doc: "" };

/**
 * Registers the error codes of a library, so that the scheduler knows which of them to retry.
 *
 * @throws INVALID_ARGUMENT if a code is not in upper snake case, or is already defined differently
 * @example defineErrors({ SQL_PARSE: { blame: "user", retry: false, doc: "A query has a syntax error." } })
 */
export function defineErrors(rows: Readonly<Record<string, ErrorRow>>): void {
  for (const [code, row] of Object.entries(rows)) {
    if (!ERROR_CODE_PATTERN.test(code) || (definitions.get(code) ?? row).doc !== row.doc)
      throw new VolleyError("INVALID_ARGUMENT", `the error code "${code}" is malformed or already defined`);
    definitions.set(code, row);
  }
}

/** Returns the definition of a code. A code that no loaded library has defined is not retried. */
export function errorDefinition(code: ErrorCode): ErrorRow {
  return definitions.get(code) ?? UNDEFINED_CODE;
}

/** A location in the user's source files. */
export interface UserPlace {
  readonly file: string;
  /** 1-based. */
  readonly line: number;
  /** 1-based. */
  readonly column: number;
}

/**
 * Context that helps locate the failing row. All fields are optional, because an error can occur before any task runs.
 */
export interface ErrorDetails {
  /** For WARNING_AS_ERROR, and for an error that the option `warnings` can lower, the code in that option. */
  readonly warning?: string | undefined;
  /** The location in the user's code that the error refers to. */
  readonly place?: UserPlace | undefined;
  /** The method whose function failed, or that was called incorrectly. */
  readonly operator?: string | undefined;
  /** @internal Which user function of the stage failed: an index that `PlannedStage.site` resolves on the driver. */
  readonly site?: number | undefined;
  /** The stage of the failed task. */
  readonly stageId?: number | undefined;
  /** The failed task's partition, starting at 0. */
  readonly partition?: number | undefined;
  /** The failed task's attempt number, starting at 0. */
  readonly attempt?: number | undefined;
  /** The failing record, as a truncated string. */
  readonly record?: string | undefined;
  /** The source lines around `place`, for a failed task. */
  readonly codeFrame?: string | undefined;
  /** The file that the task was reading when a user function failed. */
  readonly inputFile?: string | undefined;
  /** Where the record is in `inputFile`, counted from 0: `byte 120` in CSV or JSON, and `row 7` in Parquet or Arrow. */
  readonly inputPosition?: string | undefined;
  /** For captures: the variable and the path to the value, e.g. `cfg.db.socket`. */
  readonly variable?: string | undefined;
  /** The path from the variable to the value that cannot be serialized. */
  readonly path?: string | undefined;
  /** The executor that ran the failed task. */
  readonly executorId?: string | undefined;
  /** The host of that executor. */
  readonly host?: string | undefined;
  /** @internal True if the disk or the files of that host are the cause, so that another host may succeed. */
  readonly isHostFault?: boolean | undefined;
  /** For TABLE_CONFLICT in a Delta table, the version that the other writer committed. */
  readonly version?: number | undefined;
  /** For TABLE_CONFLICT in a Delta table, the other writer's operation, such as "WRITE" or "MERGE". */
  readonly operation?: string | undefined;
  /** @internal True if a retry cannot succeed, although errors with this code are normally retried. */
  readonly isPermanent?: boolean | undefined;
  /** The other rows that were still running when the action gave up waiting for them. Their output may be incomplete. */
  readonly cutOffRows?: string | undefined;
  /** @internal True if user code has ended its thread, by `process.exit` or by an uncaught error. */
  readonly isUserCrash?: boolean | undefined;
  /** @internal True if a call of an operator such as `mapAsync` has failed. */
  readonly isCall?: boolean | undefined;
  /** @internal True if several threads ran the functions of the failed stage. */
  readonly isParallel?: boolean | undefined;
  /** @internal True if a native addon was built for another platform than the executor's, so that another executor may succeed. */
  readonly isOtherPlatform?: boolean | undefined;
}

const BRAND = Symbol.for("volley.error");

/**
 * The error type of all Volley API failures. Check `code` to identify the error. `VolleyError.is` works across threads,
 * realms and copies of the package.
 */
export class VolleyError extends Error {
  /** Identifies the error. Compare this instead of the message. */
  readonly code: ErrorCode;
  /** The source location, task and record. Not enumerable, so that serializing the error does not reveal them. */
  declare readonly details: ErrorDetails;

  /** `cause` is the underlying error, and `details` describes where the error occurred. */
  constructor(code: ErrorCode, message: string, options: { cause?: unknown; details?: ErrorDetails } = {}) {
    super(printable(message), options.cause === undefined ? undefined : { cause: options.cause });
    this.name = "VolleyError";
    this.code = code;
    // The descriptors have no prototype, because a `get` that user code added to Object.prototype would make this
    // constructor throw.
    Object.defineProperty(this, "details", { __proto__: null, value: options.details ?? {} } as PropertyDescriptor);
    Object.defineProperty(this, BRAND, { __proto__: null, value: true } as PropertyDescriptor);
    if (options.cause !== undefined && holdsCredentials(options.cause)) keepCauseUnprinted(this, options.cause);
    if (errorDefinition(code).blame !== "engine") trimStackToUserFrames(this);
  }

  /**
   * Whether a value is a VolleyError, optionally with the given code, regardless of the thread, realm or package copy
   * that created it.
   */
  static is(value: unknown, code?: ErrorCode): value is VolleyError {
    if (typeof value !== "object" || value === null) return false;
    try {
      return BRAND in value && (code === undefined || (value as unknown as VolleyError).code === code);
    } catch {
      // User code may throw a proxy whose traps throw. That is not a VolleyError.
      return false;
    }
  }
}

/** Node calls no getter when it prints an error. A custom inspection would not do, since uncaught errors are printed without it. */
function keepCauseUnprinted(error: VolleyError, given: unknown): void {
  let cause = given;
  const set = (value: unknown) => {
    cause = value;
  };
  Object.defineProperty(error, "cause", { __proto__: null, get: () => cause, set } as PropertyDescriptor);
}

/** Messages quote rows, file names and the reports of other hosts, and most end up in a terminal. */
function printable(message: string): string {
  try {
    return hideCredentials(stripTerminalEscapes(message));
  } catch {
    // User code on an executor may have patched the string built-ins. The driver strips the message when it arrives.
    return message;
  }
}

/**
 * Reduces the stack to the user's frames, for errors not caused by the engine. Assigning the stack as a string also
 * matters for uncaught errors: Node otherwise prints the source line that created the error, which in a bundle is a
 * screenful of code.
 */
function trimStackToUserFrames(error: VolleyError): void {
  try {
    let frames = userFrames(error.stack ?? "");
    if (frames.length === 0) frames = userFrames(deepStack());
    const { place, operator = "<anonymous>" } = error.details;
    // An error that is created in a callback or after an `await` may have no user frames.
    if (frames.length === 0 && place !== undefined)
      frames.push(`    at ${operator} (${place.file}:${place.line}:${place.column})`);
    error.stack = [`VolleyError [${error.code}]: ${error.message}`, ...frames].join("\n");
  } catch {
    // User code may have patched string or array built-ins. Keep the original stack.
  }
}

/** The current stack beyond V8's default of ten frames, which may all be Volley's. */
function deepStack(): string {
  const limit = Error.stackTraceLimit;
  // An assignment would throw under --frozen-intrinsics.
  Reflect.set(Error, "stackTraceLimit", 30);
  const error = new Error();
  Reflect.set(Error, "stackTraceLimit", limit);
  return error.stack ?? "";
}

/** The serialized form of any error, as sent over the wire. It is never deserialized into code. */
export interface SerializedError {
  readonly name: string;
  readonly message: string;
  readonly stack?: string | undefined;
  readonly code?: string | undefined;
  readonly cause?: SerializedError | undefined;
  /** Of a SuppressedError: what a disposal threw, and the earlier error that this replaced. */
  readonly error?: SerializedError | undefined;
  readonly suppressed?: SerializedError | undefined;
  /** The error's own string, number and boolean properties, such as `status: 503`. */
  readonly fields?: Readonly<Record<string, string | number | boolean>> | undefined;
}

/** The maximum number of error properties that are serialized, which is more than errors normally have. */
export const ERROR_FIELDS_MAX = 16;

/** A task's or job's failure as data. */
export interface Failure {
  readonly code: ErrorCode;
  readonly message: string;
  readonly details: ErrorDetails;
  readonly cause?: SerializedError | undefined;
  /** For FETCH_FAILED, the map output that could not be read and the executor that was asked for it. */
  readonly fetch?: FailedFetch | undefined;
}

export interface FailedFetch {
  readonly shuffleId: number;
  readonly mapPartition: number;
  readonly executorId: string;
  /** The executor did not answer, so the fault may be in the network of either end. */
  readonly isUnreachable?: boolean | undefined;
}

/** Whether the user's own function has failed, rather than Volley, its readers and writers, or a machine. */
export function isUserError({ code, details }: Pick<Failure, "code" | "details">): boolean {
  return code === "USER_FUNCTION_FAILED" || code === "CALL_TIMED_OUT" || details.isUserCrash === true;
}
