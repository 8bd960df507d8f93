import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { positionedLines } from "@volley/engine/operators/sources/text-file.js";
import { requireRdd, throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { derive } from "@volley/engine/rdd/rdd-base.js";
import type { LinePosition } from "@volley/engine/runtime/text/positioned-lines.js";

export type { LinePosition };

/**
 * Reads the same lines in the same partitions as `lines`, and pairs each with its file and byte offset.
 *
 * @param lines the result of `textFile`, with the default line separator, in UTF-8 or a single-byte encoding
 * @example withLinePositions(vc.textFile("logs/*.txt")).map(([{ path, offset }, line]) => `${path}:${offset} ${line}`)
 * @see Hadoop's TextInputFormat
 */
export function withLinePositions(lines: RDD<string>): RDD<[LinePosition, string]> {
  requireRdd(lines, "withLinePositions");
  return derive(
    lines,
    new CallSite("withLinePositions"),
    (make, parent) =>
      positionedLines(make, parent) ??
      throwInvalid(
        "withLinePositions takes the result of textFile, with the default line separator, in UTF-8 or a single-byte encoding",
      ),
  );
}
