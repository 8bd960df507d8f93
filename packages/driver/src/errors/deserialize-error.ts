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
  const chain: SerializedError[] = [];
  for (
    let at: SerializedError | undefined = serialized;
    at !== undefined && chain.length < CAUSE_DEPTH_MAX;
    at = at.cause
  )
    chain.push(at);
  let cause: Error | undefined;
  for (const current of chain.reverse()) {
    const error = deserializeOne(current, mapStack);
    if (cause !== undefined)
      Object.defineProperty(error, "cause", { value: cause, enumerable: false, configurable: true, writable: true });
    cause = error;
  }
  return cause as Error;
}

function deserializeOne(serialized: SerializedError, mapStack: (stack: string) => string): Error {
  const Class = Object.hasOwn(BUILTIN_CLASSES, serialized.name) ? BUILTIN_CLASSES[serialized.name]! : Error;
  const error = new Class(serialized.message);
  const hidden = (value: unknown) => ({ value, enumerable: false, configurable: true, writable: true });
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
