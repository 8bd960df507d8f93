import type { SerializedError } from "@volley/engine/lib/errors.js";

/** The built-in error classes that are preserved when an error is sent from an executor. */
const BUILTIN_CLASSES: Readonly<Record<string, new (message: string) => Error>> = {
  Error,
  TypeError,
  RangeError,
  SyntaxError,
  ReferenceError,
  EvalError,
  URIError,
};

const NESTED_ERRORS = ["cause", "error", "suppressed"] as const;
/** Causes nested deeper than this are left out. */
const CAUSE_DEPTH_MAX = 16;

/**
 * Deserializes a user error. Built-in error classes are restored; any other error becomes an Error with the original
 * name. No code from the serialized error is executed.
 */
export function deserializeError(
  serialized: SerializedError,
  mapStack: (stack: string) => string = (stack) => stack,
): Error {
  const restore = (current: SerializedError, depth: number): Error => {
    const error = deserializeOne(current, mapStack);
    for (const key of depth < CAUSE_DEPTH_MAX ? NESTED_ERRORS : []) {
      const nested = current[key];
      if (nested !== undefined) Object.defineProperty(error, key, hidden(restore(nested, depth + 1)));
    }
    return error;
  };
  return restore(serialized, 1);
}

const hidden = (value: unknown) => ({ value, enumerable: false, configurable: true, writable: true });

function deserializeOne(serialized: SerializedError, mapStack: (stack: string) => string): Error {
  const Class = Object.hasOwn(BUILTIN_CLASSES, serialized.name) ? BUILTIN_CLASSES[serialized.name]! : Error;
  const error =
    serialized.suppressed === undefined
      ? new Class(serialized.message)
      : new SuppressedError(undefined, undefined, serialized.message);
  if (error.name !== serialized.name) Object.defineProperty(error, "name", hidden(serialized.name));
  // A stack captured here would show only irrelevant driver frames.
  Object.defineProperty(
    error,
    "stack",
    hidden(serialized.stack === undefined ? `${serialized.name}: ${serialized.message}` : mapStack(serialized.stack)),
  );
  const shown = (value: unknown) => ({ value, enumerable: true, configurable: true, writable: true });
  if (serialized.code !== undefined) Object.defineProperty(error, "code", shown(serialized.code));
  for (const [key, value] of Object.entries(serialized.fields ?? {})) Object.defineProperty(error, key, shown(value));
  return error;
}
