import { describe, expect, it } from "vitest";
import { VolleyError } from "../errors.js";
import { CallSite } from "./call-site.js";
import { checkedAt, withCallSite } from "./call-site-errors.js";

describe("withCallSite", () => {
  it("names the user's call in message, details and stack", () => {
    const site = new CallSite("first");
    const error = withCallSite(new VolleyError("EMPTY_COLLECTION", "nothing"), site) as VolleyError;
    const { line } = site.place;
    expect(error.code).toBe("EMPTY_COLLECTION");
    expect(error.message).toMatch(new RegExp(`^nothing\\n  at .*call-site-errors\\.test\\.ts:${line}:\\d+$`));
    expect(error.details).toEqual({ operator: "first", place: site.place });
    expect(error.stack).toMatch(/at first \(.*call-site-errors\.test\.ts/);
  });

  it("returns errors that already have a source location, and non-Volley errors, unchanged", () => {
    const site = new CallSite("first");
    const placed = new VolleyError("NOT_A_PAIR", "no pair", {
      details: { place: { file: "a.ts", line: 1, column: 1 } },
    });
    expect(withCallSite(placed, site)).toBe(placed);
    const other = new TypeError("other");
    expect(withCallSite(other, site)).toBe(other);
  });

  it("keeps the cause", () => {
    const cause = new Error("why");
    const error = withCallSite(new VolleyError("OUTPUT_FAILED", "no", { cause }), new CallSite("saveAsTextFile"));
    expect((error as Error).cause).toBe(cause);
  });

  it("returns the result of the check", () => {
    expect(checkedAt(new CallSite("take"), () => 3)).toBe(3);
  });
});
