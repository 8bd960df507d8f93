import { expect, it } from "vitest";
import { errorOf, failureOf, serializeError } from "./failure.js";

class HttpError extends Error {}

it("copies the plain parts of an error", () => {
  const error = Object.assign(new HttpError("no", { cause: "why" }), {
    code: "E",
    status: 503,
    body: "x".repeat(201),
    socket: {},
    ratio: 1 / 0,
  });
  expect(serializeError(error)).toMatchObject({
    name: "HttpError",
    code: "E",
    stack: error.stack,
    cause: { name: "Error" },
  });
  expect(serializeError(error).fields).toEqual({ status: 503, body: "x".repeat(200) });
  expect(serializeError(new SuppressedError(new TypeError(), error))).toMatchObject({
    error: { name: "TypeError" },
    suppressed: { code: "E" },
  });
});

it("limits messages and causes", () => {
  const error = new Error("x".repeat(70_000));
  error.cause = error;
  const depthOf = ({ cause }) => (cause ? 1 + depthOf(cause) : 0);
  expect([failureOf(error).message.length, depthOf(serializeError(error))]).toEqual([65_536, 8]);
});

it("keeps a failure through a second thread", () => {
  const failure = failureOf(new HttpError("no"), "OUTPUT_FAILED");
  expect(failureOf(errorOf(failure))).toEqual({ ...failure, code: "OUTPUT_FAILED" });
});
