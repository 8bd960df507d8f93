/**
 * The errors of HTTP clients and SDKs hold the request with its socket, functions and symbols. As rows, they keep only
 * what can be serialized, so that `onError` can return them.
 */

const CLIENT_KEYS = ["status", "statusCode", "headers", "request", "response", "$metadata"];

/** Some SDKs mark their errors with a registered symbol, such as `Symbol.for("vercel.ai.error")`. */
export function isClientError(error: Error): boolean {
  const isMark = (key: symbol) => /\berror\b/i.test(Symbol.keyFor(key) ?? "");
  return CLIENT_KEYS.some((key) => Object.hasOwn(error, key)) || Object.getOwnPropertySymbols(error).some(isMark);
}

/**
 * Copies the transferable properties of an error or a response to `copy`. Any other property is left out as a whole,
 * because the settings of a request include its credentials.
 */
export function copyTransferable<T extends object>(
  from: object,
  copy: T,
  isTransferable: (value: unknown) => boolean,
): T {
  for (const key of Object.getOwnPropertyNames(from)) {
    let value: unknown = Reflect.get(from, key);
    if (!isTransferable(value)) {
      if (typeof value !== "object" || value === null) continue;
      if (key === "headers" && Symbol.iterator in value)
        value = Object.fromEntries(value as Iterable<[string, unknown]>);
      else if (from instanceof Error && key.endsWith("response")) value = copyTransferable(value, {}, isTransferable);
      else continue;
    }
    const enumerable = Object.prototype.propertyIsEnumerable.call(from, key);
    Object.defineProperty(copy, key, { value, enumerable, writable: true, configurable: true });
  }
  return copy;
}
