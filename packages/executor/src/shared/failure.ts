/** Serializes and deserializes errors, in both the slot and the main thread. */

import {
  ERROR_FIELDS_MAX,
  type ErrorCode,
  type Failure,
  type SerializedError,
  VolleyError,
} from "@volley/engine/lib/errors.js";
import { describeThrown } from "@volley/engine/lineage/describe-thrown.js";
import { TaskFetchError } from "@volley/engine/runtime/task/task-io.js";

/** The maximum length of a message or stack trace that the wire schema allows. */
const TEXT_MAX = 1 << 16;
/** The maximum depth of the serialized `cause` chain. */
const CAUSES_MAX = 8;

export function failureOf(error: unknown, code: ErrorCode = "INTERNAL"): Failure {
  if (!VolleyError.is(error)) {
    return { code, message: truncate(describeThrown(error)), details: {}, cause: serializeError(error) };
  }
  const cause = error.cause === undefined ? undefined : serializeError(error.cause);
  const fetch = (error as Partial<TaskFetchError>).fetch;
  return {
    code: error.code,
    message: truncate(error.message),
    details: error.details,
    ...(cause === undefined ? {} : { cause }),
    ...(fetch === undefined ? {} : { fetch }),
  };
}

/** Converts a failure back to an error, to be thrown in a slot. */
export function errorOf(failure: Failure): VolleyError {
  if (failure.code === "FETCH_FAILED" && failure.fetch !== undefined) {
    return new TaskFetchError(failure.fetch, failure.message, failure.details);
  }
  const cause = failure.cause;
  return new VolleyError(failure.code, failure.message, {
    details: failure.details,
    ...(cause === undefined ? {} : { cause: standInFor(cause) }),
  });
}

/** An error that passes through a second thread keeps its stack and its fields. */
const standInToOriginal = new WeakMap<object, SerializedError>();

function standInFor(original: SerializedError): Error {
  const error = Object.assign(new Error(original.message), { name: original.name });
  standInToOriginal.set(error, original);
  return error;
}

/** Copies an error with its causes into plain data. A getter or a proxy of the user that throws does not fail this. */
export function serializeError(error: unknown, depth = 0): SerializedError {
  const original = standInToOriginal.get(error as object);
  if (original !== undefined && depth === 0) return original;
  const from = (typeof error === "object" && error !== null ? error : {}) as Record<string, unknown>;
  const name = read(from, "name");
  const stack = read(from, "stack");
  const code = read(from, "code");
  const cause = depth < CAUSES_MAX ? readAny(from, "cause") : undefined;
  const fields = fieldsOf(from);
  return {
    name: (name === "Error" ? classNameOf(from) : typeof name === "string" ? name : "Error").slice(0, 200),
    message: truncate(describeThrown(error)),
    ...(typeof stack === "string" ? { stack: truncate(stack) } : {}),
    ...(typeof code === "string" ? { code: code.slice(0, 200) } : {}),
    ...(cause === undefined || cause === null ? {} : { cause: serializeError(cause, depth + 1) }),
    ...(name === "SuppressedError" && depth < CAUSES_MAX ? suppressedParts(from, depth + 1) : {}),
    ...(Object.keys(fields).length === 0 ? {} : { fields }),
  };
}

function suppressedParts(from: Record<string, unknown>, depth: number): Pick<SerializedError, "error" | "suppressed"> {
  return {
    error: serializeError(readAny(from, "error"), depth),
    suppressed: serializeError(readAny(from, "suppressed"), depth),
  };
}

/** Names errors such as `class HttpError extends Error` that do not set `name`. */
function classNameOf(error: Record<string, unknown>): string {
  const { name } = (readAny(error, "constructor") ?? {}) as { name?: unknown };
  return typeof name === "string" && name !== "" ? name : "Error";
}

const STANDARD_FIELDS = new Set(["name", "message", "stack", "code", "cause"]);
const FIELD_TEXT_MAX = 200;

function fieldsOf(error: Record<string, unknown>): Record<string, string | number | boolean> {
  const fields: Record<string, string | number | boolean> = {};
  let count = 0;
  for (const key of readKeys(error)) {
    if (STANDARD_FIELDS.has(key) || key === "__proto__" || key.length > FIELD_TEXT_MAX) continue;
    const value = readAny(error, key);
    const isPlain = typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);
    if (!isPlain || count++ >= ERROR_FIELDS_MAX) continue;
    fields[key] = typeof value === "string" ? value.slice(0, FIELD_TEXT_MAX) : (value as number | boolean);
  }
  return fields;
}

function readKeys(error: Record<string, unknown>): string[] {
  try {
    return Object.keys(error);
  } catch {
    // The error is a proxy whose traps throw, so report no fields.
    return [];
  }
}

function read(from: Record<string, unknown>, key: string): unknown {
  const value = readAny(from, key);
  return typeof value === "string" ? value : undefined;
}

function readAny(from: Record<string, unknown>, key: string): unknown {
  try {
    return from[key];
  } catch {
    // A getter on the user's error threw, so omit this field.
    return undefined;
  }
}

function truncate(text: string): string {
  return text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX - 1)}…` : text;
}
