/** Sends a request to a web service, and repeats it after temporary failures. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { networkReason } from "../file-errors.js";
import { httpClient } from "./http-client.js";
import { isTemporaryStatus, retryRequest, temporary, unanswered } from "./retry-request.js";

/** A request that takes longer is repeated. */
const TIMEOUT_MS = 30_000;

export interface TextRequest {
  /** Names the service in errors. */
  readonly service: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The body of a POST request that is safe to repeat. Without it, the method is GET. */
  readonly form?: URLSearchParams | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Resolves with any response whose status is not temporary. It follows no redirect, because the request has credentials.
 *
 * @throws FILE_UNREADABLE if the service cannot be reached, or keeps failing
 * @example const { status, text } = await requestText(url, { service: "the catalog", headers: {} })
 */
export function requestText(url: URL, request: TextRequest): Promise<{ status: number; text: string }> {
  const { service, headers, form, signal } = request;
  const failure = (reason: string) => new VolleyError("FILE_UNREADABLE", `a request to ${service} failed: ${reason}`);
  const send = async () => {
    const limit = new AbortController();
    const timer = setTimeout(
      () => limit.abort(new Error(`it did not respond within ${TIMEOUT_MS / 1000} s`)),
      TIMEOUT_MS,
    );
    try {
      const response = await httpClient.fetch(url, {
        headers,
        redirect: "manual",
        signal: AbortSignal.any([limit.signal, signal ?? []].flat()),
        ...(form && { method: "POST", body: form }),
      });
      return { status: response.status, text: await response.text(), retryAfter: response.headers.get("retry-after") };
    } catch (error) {
      if (signal?.aborted === true) throw new VolleyError("CANCELLED", `the request to ${service} was cancelled`);
      throw unanswered(failure(networkReason(error)), error);
    } finally {
      clearTimeout(timer);
    }
  };
  return retryRequest(async () => {
    const { status, text, retryAfter } = await send();
    if (!isTemporaryStatus(status)) return { status, text };
    const retryAfterMs = 1000 * Number(retryAfter);
    throw temporary(Object.assign(failure(`it responded with status ${status}`), { retryAfterMs }));
  }, signal);
}
