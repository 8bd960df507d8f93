import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { compileFunction } from "node:vm";
import type { Failure, UserPlace } from "@volley/engine/lib/errors.js";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { failureReport } from "./failure-report.js";
import { REPORT_LINES_MAX, reportOf } from "./print-failure.js";

let directory: string;
let file: string;
/** A report quotes only scripts that the process has loaded. */
const loaded: unknown[] = [];
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "report-"));
  file = join(directory, "words.ts");
  const source = "const rdd = words\n  .map((word) => word.length)\n  .map((n) => n.toFixed(200))\n  .collect();\n";
  writeFileSync(file, source);
  loaded.push(compileFunction(source, [], { filename: file }));
});
afterAll(() => rmSync(directory, { recursive: true }));

function failure(): Failure {
  return {
    code: "USER_FUNCTION_FAILED",
    message: "toFixed() digits argument must be between 0 and 100",
    details: { site: 1, stageId: 3, partition: 2, attempt: 3, executorId: "0", record: "5" },
    cause: {
      name: "RangeError",
      message: "toFixed() digits argument must be between 0 and 100",
      stack: `RangeError: toFixed() digits argument must be between 0 and 100\n    at Number.toFixed (<anonymous>)\n    at ${file}:3:18\n    at stage (volley:stage:1:1)\n    at MessagePort.<anonymous> (node:internal/per_context/messageport:23:28)`,
      cause: { name: "CustomError", message: "inner", code: "E_INNER" },
    },
  };
}

const context = {
  action: "collect at words.ts:4",
  stage: {
    name: "map at words.ts:3",
    site: (index: number) => ({ operator: index === 1 ? "map" : "other", place: { file, line: 3, column: 4 } }),
  },
};

describe("a failure report", () => {
  it("describes the error and its location, with a code frame", () => {
    const error = failureReport(failure(), context);
    expect(reportOf(error).replaceAll(directory, "")).toMatchInlineSnapshot(`
      "the function passed to map threw RangeError: toFixed() digits argument must be between 0 and 100
        in stage 3 (map at words.ts:3), partition 2, attempt 4, executor 0
        during collect at words.ts:4
        at /words.ts:3:18
        record: 5
          2 |   .map((word) => word.length)
        > 3 |   .map((n) => n.toFixed(200))
            |                  ^
          4 |   .collect();"
    `);
    expect(error.details).toMatchObject({ operator: "map", place: { file, line: 3, column: 18 }, partition: 2 });
  });

  it("keeps the record, paths and source lines out of what a server would send", () => {
    const failed = failure();
    const details = { ...failed.details, record: "card 4111", inputFile: "/uploads/a.csv" };
    const error = failureReport({ ...failed, details }, context);
    for (const secret of ["card 4111", "/uploads", directory, "word.length"]) {
      expect(`${error} ${JSON.stringify(error)}`).not.toContain(secret);
      expect(inspect(error)).toContain(secret);
    }
    expect(error.details.codeFrame).toContain("> 3 |");
  });

  it("sets the user's error as the cause, preserving its class and nested causes", () => {
    const { cause } = failureReport(failure(), context);
    expect(cause).toBeInstanceOf(RangeError);
    const inner = (cause as Error).cause as Error & { code: string };
    expect([inner.name, inner.message, inner.code]).toEqual(["CustomError", "inner", "E_INNER"]);
    // The generated stage program's frame is hidden.
    expect((cause as Error).stack?.split("\n").slice(1)).toEqual([
      "    at Number.toFixed (<anonymous>)",
      `    at ${file}:3:18`,
    ]);
  });

  it("applies source maps to locations", () => {
    const error = failureReport(failure(), {
      ...context,
      mapLocation: (place) => ({ ...place, line: place.line + 100 }),
    });
    expect(error.stack).toContain("words.ts:103:18");
    expect((error.cause as Error).stack).toContain(`at ${file}:103:18`);
  });

  it("maps call sites only where the driver's own stacks are not mapped", () => {
    const own = failure();
    const silent = { ...own, cause: { name: "Error", message: "thrown text" } };
    const mapLocation = (place: UserPlace) => ({ ...place, line: place.line + 100 });
    const { prepareStackTrace } = Error;
    const enabled = process.sourceMapsEnabled;
    try {
      Object.assign(Error, { prepareStackTrace: undefined });
      process.setSourceMapsEnabled(false);
      expect(failureReport(silent, { ...context, mapLocation }).stack).toContain("words.ts:103:4");
      process.setSourceMapsEnabled(true);
      expect(failureReport(silent, { ...context, mapLocation }).stack).toContain("words.ts:3:4");
      expect(failureReport(own, { ...context, mapLocation }).stack).toContain("words.ts:103:18");
    } finally {
      process.setSourceMapsEnabled(enabled);
      Object.assign(Error, { prepareStackTrace });
    }
  });

  it("stays within the line limit for any message", () => {
    const wild = failure();
    const image = { ...(wild.cause as NonNullable<Failure["cause"]>), message: `${"x".repeat(5000)}\n`.repeat(50) };
    const error = failureReport(
      { ...wild, details: { ...wild.details, record: "a\nb\n".repeat(1000) }, cause: image },
      context,
    );
    expect(reportOf(error).split("\n").length).toBeLessThanOrEqual(REPORT_LINES_MAX);
    expect(error.message.length).toBeLessThan(3000);
    expect((error.cause as Error).message).toBe(image.message);
  });

  it("falls back to the operator's call site, or omits the location", () => {
    const { cause: _cause, ...plain } = failure();
    expect(failureReport(plain, context).details.place).toEqual({ file, line: 3, column: 4 });
    expect(
      failureReport({ code: "STAGE_ABORTED", message: "gave up", details: {} }, { action: "count at a.ts:1" }).message,
    ).toBe("gave up\n  during count at a.ts:1");
  });
});
