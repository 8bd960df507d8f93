/** Reads the response from the errors of HTTP clients, such as openai, ai, axios, got and the AWS SDK. */

type Fields = Readonly<Record<string, unknown>> | undefined;

/** The objects on which clients keep the status and the headers. */
function partsOf(thrown: unknown): Fields[] {
  const error = thrown as Fields;
  const errors = [error, error?.["lastError"], error?.["cause"]] as Fields[];
  return errors.flatMap((one) => [one, one?.["response"], one?.["$response"]] as Fields[]);
}

export function statusOf(error: unknown): number | undefined {
  const statuses = partsOf(error).flatMap((part) => [part?.["status"], part?.["statusCode"]]);
  return statuses.find((status) => typeof status === "number");
}

function headerOf(error: unknown, name: string): string | undefined {
  for (const part of partsOf(error)) {
    const headers = (part?.["headers"] ?? part?.["responseHeaders"] ?? {}) as Readonly<Record<string, unknown>>;
    const value: unknown =
      typeof headers["get"] === "function"
        ? headers["get"](name)
        : Object.entries(headers).find(([key]) => key.toLowerCase() === name)?.[1];
    if (value !== undefined && value !== null && value !== "") return String(value);
  }
  return undefined;
}

/** Returns the delay that an error asks for. `Retry-After` holds seconds or a date (RFC 9110, section 10.2.3). */
export function retryAfterMsOf(error: unknown, nowMs: number): number | undefined {
  const after = headerOf(error, "retry-after");
  return [
    (error as Fields)?.["retryAfterMs"],
    Number(headerOf(error, "retry-after-ms")),
    1_000 * Number(after),
    Date.parse(after ?? "") - nowMs,
  ].find((delayMs): delayMs is number => typeof delayMs === "number" && delayMs >= 0);
}

/** A SyntaxError is not among these, because it usually comes from parsing a response that is cut off or malformed. */
const PROGRAMMING_ERRORS: ReadonlySet<unknown> = new Set(["TypeError", "ReferenceError", "RangeError"]);
/** The messages of the TypeErrors with which implementations of `fetch` report a failed request or a broken response. */
const NETWORK_FAILURE = /^(?:fetch failed|terminated|failed to fetch|network ?(?:error|request failed))/i;

/** Whether an error points to a defect of the function, which another attempt would repeat. */
export function isProgrammingError(error: unknown): boolean {
  const { name, message } = Object(error) as Partial<Error>;
  return PROGRAMMING_ERRORS.has(name) && statusOf(error) === undefined && !NETWORK_FAILURE.test(String(message));
}
