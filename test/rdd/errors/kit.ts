/**
 * Checks that every user error is a VolleyError with a code, an actionable message and the caller's line where there is
 * one, and that nothing is lost.
 */

import { inspect } from "node:util";
import { afterEach, expect, it } from "vitest";
import type { ErrorCode, VolleyContext } from "volley";
import { VolleyError } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";

/** A message with more lines than this is too long to read. */
const LINES_MAX = 12;
const LINE_WIDTH_MAX = 600;

export interface ExpectedError {
  readonly code: ErrorCode;
  /** The pattern that the message must match. */
  readonly says: RegExp;
  /** The pattern that the printed report must match. */
  readonly prints?: RegExp;
  /** Where the error refers to the test file: in its stack, in `details.place`, or nowhere (an environment failure). */
  readonly points?: "stack" | "place" | "nowhere";
}

/** Runs a call that must throw or reject, and returns the error. */
export async function errorOf(call: () => unknown): Promise<VolleyError> {
  try {
    await call();
  } catch (error) {
    if (VolleyError.is(error)) return error;
    throw error;
  }
  throw new Error("expected an error, but the call succeeded");
}

export function checkError(
  error: VolleyError,
  { code, says, prints, points = "stack" }: ExpectedError,
  file: string,
): void {
  if (process.env["SHOW_ERRORS"] !== undefined) console.log(`${error.code}: ${error.message}`);
  expect({ code: error.code, message: error.message }).toEqual({ code, message: expect.stringMatching(says) });
  if (prints !== undefined) expect(inspect(error)).toMatch(prints);
  const lines = error.message.split("\n");
  expect(lines.length).toBeLessThanOrEqual(LINES_MAX);
  for (const line of lines) expect(line.length).toBeLessThanOrEqual(LINE_WIDTH_MAX);
  if (points === "place") {
    expect(error.details.place?.file).toBe(file);
    expect(inspect(error)).toContain(`${file}:${error.details.place?.line}`);
  }
  if (points === "stack") expect(error.stack).toContain(file);
  // Volley's own stack frames are of no use to its users.
  expect(error.stack).not.toMatch(/packages\/(engine|capture|driver|volley)\/src/);
}

export type ErrorTest = (name: string, expected: ExpectedError, call: (vc: VolleyContext) => unknown) => void;

/** Runs a suite of error tests on each master. After each test, the context must still work. */
export function errorSuite(
  name: string,
  file: string,
  suite: (rejects: ErrorTest, context: () => VolleyContext) => void,
  masters?: readonly string[],
): void {
  onEveryMaster(
    name,
    (context) => {
      afterEach(async () => {
        expect(
          await context()
            .range(0, 10, 1, 3)
            .map((x) => x + 1)
            .sum(),
        ).toBe(55);
      });
      suite((title, expected, call) => {
        it(title, async () => {
          checkError(await errorOf(() => call(context())), expected, file);
        });
      }, context);
    },
    masters,
  );
}
