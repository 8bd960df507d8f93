import { expect, it } from "vitest";
import { retryRequest, temporary } from "./retry-request.js";

it("shortens each delay to the limit, which may arrive with the first attempt", async () => {
  let maxDelayMs: number | undefined;
  let attempts = 0;
  const request = async () => {
    maxDelayMs = 1;
    if (++attempts < 100) throw temporary(new Error("unavailable"));
    return attempts;
  };
  const deadline = { remainingMs: () => 60_000, interruptions: () => [], maxDelayMs: () => maxDelayMs };
  // With the default delays, these attempts would take more than ten minutes.
  expect(await retryRequest(request, undefined, deadline)).toBe(100);
});
