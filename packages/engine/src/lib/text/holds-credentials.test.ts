import { inspect } from "node:util";
import { expect, it } from "vitest";
import { VolleyError } from "../errors.js";

const LINK = "https://files.invalid/a?sig=hush";
const withFields = (fields: object) => Object.assign(new Error("failed"), fields);
/** Node prints an uncaught error with these options. */
const printed = (error: Error) => inspect(error, { customInspect: false, depth: 5 });

it.each([
  ["a message", new Error(LINK)],
  ["a thrown string", LINK],
  ["a property", withFields({ input: "postgres://app:hush@db:port/shop" })],
  ["a nested field", withFields({ config: { headers: { Authorization: "hush" } } })],
  ["a root cause", new Error("failed", { cause: new Error(LINK) })],
  ["one of several errors", new AggregateError([new Error(LINK)])],
  ["an instance", withFields({ headers: new Map([["cookie", "hush"]]) })],
  ["a long list", withFields({ list: [...Array(2000).keys()], input: LINK })],
])("keeps a cause with a secret in %s, and does not print it", (_, cause) => {
  const error = new VolleyError("USER_FUNCTION_FAILED", "failed", { cause });
  expect(error.cause).toBe(cause);
  expect(printed(new Error("the job has failed", { cause: error }))).not.toContain("hush");
  error.cause = 1;
  expect(error.cause).toBe(1);
});

it("prints any other cause", () => {
  const cause = withFields({ status: 503, at: new Date(0), url: "https://shop.invalid/items?page=2" });
  cause.cause = cause;
  expect(printed(new VolleyError("USER_FUNCTION_FAILED", "failed", { cause }))).toContain("status: 503");
});
