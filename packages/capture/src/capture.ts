/**
 * Serializes user functions and data. Everything reachable from the roots is written to one envelope. Values are read
 * at capture time, so later changes are not seen. README.md follows one closure through the directories.
 */

import type { ValueInfo } from "@volley/engine/analysis/function-info.js";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { type ClosureContents, closureContents } from "./closure-contents.js";
import { addImportsOfSetups, checkPackages, PROGRAM_CONFIGURATION } from "./configuration/package-checks.js";
import { describeValues } from "./describe-values.js";
import { driverCopier } from "./driver-copy.js";
import { GraphEncoder } from "./encoder/graph-encoder.js";
import { isOwnClass } from "./functions/function-descriptions.js";
import { type Addition, CaptureRun, type PartialCaptureMode } from "./graph/capture-run.js";
import { CopiedPackages } from "./graph/copied-packages.js";
import { withCaptureMemo } from "./inspector/capture-memo.js";
import { withoutExceptionPauses } from "./inspector/exception-pauses.js";
import { implicitChanges, warnOfUnsentChanges } from "./warnings/builtin-changes.js";
import { costWarnings } from "./warnings/capture-cost.js";
import { type CaptureWarning, captureWarnings } from "./warnings/capture-warnings.js";
import { watchedVariables } from "./warnings/watched-variables.js";

export interface CapturedEnvelope {
  readonly bytes: Uint8Array;
  readonly rootCount: number;
  /** The program's own classes in the envelope. Each is a further root, after those that were given. */
  readonly classes: readonly Function[];
  /** Describes each root to the stage compiler. Call it at once, before the captured values can change. */
  readonly describeRoots: () => readonly ValueInfo[];
  /** Lists the roots that are functions, with the variables that they capture. */
  readonly describeClosures: () => readonly ClosureContents[];
  /** Returns a function that restores the first root on the driver, as it is now. */
  readonly driverCopier: () => () => unknown;
  /** Warnings about code that runs but may surprise its author, such as shared memory that is copied. */
  readonly warnings: readonly CaptureWarning[];
}

/**
 * @throws VolleyError CLOSURE_CAPTURE (or the error from `options.handle`) if a value cannot be serialized. The error
 * names the variable, path and source location.
 */
export function captureEnvelope(roots: readonly unknown[], options: CaptureOptions): CapturedEnvelope {
  const implicit = implicitChanges(options);
  let firstError: VolleyError | undefined;
  // A change to a built-in that cannot be sent must not fail every job. It causes a warning instead.
  for (const changes of implicit.length === 0 ? [implicit] : [implicit, []]) {
    firstError = undefined;
    for (const parts of PARTIAL_CAPTURE_MODES) {
      try {
        return captureOnce(roots, options, parts, changes);
      } catch (error) {
        if (!VolleyError.is(error)) throw error;
        firstError ??= error;
      }
    }
  }
  throw firstError;
}

/** The strategies for capturing objects, tried in order until one succeeds. */
const PARTIAL_CAPTURE_MODES: readonly PartialCaptureMode[] = ["none", "members", "values"];

function captureOnce(
  roots: readonly unknown[],
  options: CaptureOptions,
  parts: PartialCaptureMode,
  implicit: readonly Addition[],
): CapturedEnvelope {
  const beganAt = performance.now();
  const packages = new CopiedPackages(options, PROGRAM_CONFIGURATION);
  const attempt = (): CapturedEnvelope => {
    const run = new CaptureRun(options, packages, parts, implicit);
    try {
      return encodeAndCheck(roots, run, beganAt);
    } finally {
      run.close();
    }
  };
  return withoutExceptionPauses(() =>
    withCaptureMemo(() => {
      addImportsOfSetups(options);
      return packages.withRestarts(attempt);
    }),
  );
}

function encodeAndCheck(roots: readonly unknown[], run: CaptureRun, beganAt: number): CapturedEnvelope {
  const { graph, options } = run;
  const { order, descriptions, nodeBytes, pools, writer } = new GraphEncoder(run).encode(roots);
  checkPackages(run, order, () => roots.map((_, index) => options.describe(index).operator));
  warnOfUnsentChanges(run, order);
  const classes = order.flatMap(({ fn }) => (fn !== undefined && isOwnClass(run, fn) ? fn.fn : []));
  const isBroadcast = roots.length === 1 && options.describe(0).operator === "broadcast";
  const bytes = writer.finish([...roots, ...classes], watchedVariables(run, pools, isBroadcast));
  return {
    bytes,
    driverCopier: () => driverCopier(bytes, order, descriptions),
    classes,
    rootCount: roots.length,
    describeRoots: () => describeValues(roots, graph),
    describeClosures: () => closureContents(roots, graph, nodeBytes),
    warnings: [...captureWarnings(order, options), ...costWarnings(order, run, performance.now() - beganAt)],
  };
}
