/** Actions that write files. The output directory is committed atomically, and `_SUCCESS` is written last. */

import { checkOptions } from "../lib/arguments/check-options.js";
import { CallSite } from "../lib/call-sites/call-site.js";
import { saveObjects } from "../operators/actions/save-objects.js";
import { saveText } from "../operators/actions/save-text.js";
import { requireActionOptions, throwInvalid } from "./arguments.js";
import { RddBase } from "./rdd-base.js";
import type { SaveOptions } from "./rdd-context.js";
import type { SaveResult } from "./save-result.js";

/** Options for `saveAsTextFile`. */
export interface SaveTextOptions extends SaveOptions {
  /** Compresses each file. Compressed files have names such as part-00000.gz. */
  readonly compression?: "gzip" | undefined;
}

/** Throws INVALID_ARGUMENT unless `path` is a non-empty string or a URL. */
export function directoryPath(path: string | URL, method: string): string {
  const text: unknown = path instanceof URL ? path.href : path;
  if (typeof text !== "string" || text === "") throwInvalid(`${method} takes the path of a directory`);
  return text;
}

export abstract class Saving extends RddBase {
  /**
   * Writes each partition, including empty ones, as a text file in the directory `path` (part-00000, ...), with one row
   * per line. Strings are written as is; numbers, booleans and bigints are converted with `String`; Dates become ISO
   * strings; arrays and objects become JSON. Sets, Maps (as `[key, value]` pairs) and typed arrays become JSON arrays.
   * See docs/guide/files.md for all conversions, and docs/guide/saving.md for save modes.
   *
   * @example await counts.saveAsTextFile("out/strings", { compression: "gzip" })
   * @throws OUTPUT_EXISTS when the directory exists and `mode` is "errorIfExists", the default
   * @throws ROW_NOT_TRANSFERABLE when a row contains a value that JSON would lose, such as a function
   * @see Spark's RDD.saveAsTextFile
   */
  async saveAsTextFile(path: string | URL, options: SaveTextOptions = {}): Promise<SaveResult> {
    const directory = directoryPath(path, "saveAsTextFile");
    checkOptions(options, "saveAsTextFile", ["compression", "mode", "signal"]);
    const { compression, mode, signal } = options;
    requireActionOptions({ signal }, "saveAsTextFile");
    if (compression !== undefined && compression !== "gzip")
      throwInvalid(`saveAsTextFile: compression must be "gzip" or omitted, not ${String(compression)}`);
    const site = new CallSite("saveAsTextFile");
    return this.services.files.saveOutput({
      node: this.node,
      path: directory,
      mode,
      sink: (output) => saveText(output, compression),
      site,
      options: { signal },
    });
  }

  /**
   * Writes the serialized rows to files in the directory `path`, to be read with `vc.objectFile(path)`. Class instances
   * are rejected with ROW_NOT_TRANSFERABLE, because another application would not have their classes.
   *
   * @example await rows.saveAsObjectFile("out/rows"); const again = vc.objectFile("out/rows")
   * @throws OUTPUT_EXISTS when the directory exists and `mode` is "errorIfExists", the default
   * @see Spark's RDD.saveAsObjectFile
   */
  async saveAsObjectFile(path: string | URL, options: SaveOptions = {}): Promise<SaveResult> {
    const directory = directoryPath(path, "saveAsObjectFile");
    checkOptions(options, "saveAsObjectFile", ["mode", "signal"]);
    const { mode, signal } = options;
    requireActionOptions({ signal }, "saveAsObjectFile");
    const site = new CallSite("saveAsObjectFile");
    return this.services.files.saveOutput({
      node: this.node,
      path: directory,
      mode,
      sink: (output) => saveObjects(output),
      site,
      options: { signal },
    });
  }
}
