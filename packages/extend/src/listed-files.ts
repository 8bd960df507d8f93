import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { derive } from "@volley/engine/rdd/rdd-base.js";
import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";

/** @internal Returns an RDD like `lines`, which is from `textFile`, that reads these files instead of listing its paths. */
export function withListedFiles(lines: RDD<string>, listed: readonly InputFile[]): RDD<string> {
  return derive(lines, new CallSite("textFile"), (make, { kind, params }) =>
    make(kind, [], { ...(params as object), listed }),
  );
}
