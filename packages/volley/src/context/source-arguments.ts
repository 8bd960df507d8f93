import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { TextFormat } from "@volley/engine/runtime/text/delimited-text.js";
import { canonicalEncoding } from "@volley/engine/runtime/text/text-encodings.js";

/** A path, a glob, a directory, the `file:` URL of one, or several of these. */
export type Paths = string | URL | readonly (string | URL)[];

/** The options of `wholeTextFiles` and `binaryFiles`, which `textFile` also has. */
export interface FileOptions {
  /** The approximate minimum number of partitions. Compressed files are never split. */
  readonly minPartitions?: number | undefined;
  /** Also reads the files and directories whose names begin with `_` or `.`, except the metadata of Volley, Spark and Delta. */
  readonly includeHidden?: boolean | undefined;
}

/** How `textFile` reads its files. */
export interface TextFileOptions extends FileOptions {
  /** "utf-8" (the default), "latin1", "utf-16", or another label of `TextDecoder`, such as "shift_jis". */
  readonly encoding?: string | undefined;
  /** The string that ends a line, of any length. By default lines end at \n, \r\n or \r. */
  readonly lineSep?: string | undefined;
}

/** Validates the encoding and line separator options of `textFile`. */
export function textFormat({ encoding: label = "utf-8", lineSep }: TextFileOptions): TextFormat {
  const encoding = typeof label === "string" ? canonicalEncoding(label) : undefined;
  if (encoding === undefined)
    throwInvalid(
      `textFile: unknown encoding ${String(label)}; use "utf-8", "latin1", "utf-16" or a label of TextDecoder`,
    );
  if (lineSep !== undefined && (typeof lineSep !== "string" || lineSep === "" || /\p{Surrogate}/u.test(lineSep)))
    throwInvalid("textFile: lineSep must be a string of one or more whole characters");
  return { encoding, lineSep };
}

/** Normalizes `paths` to a list of strings. */
export function pathList(paths: Paths, method: string): readonly string[] {
  const list: unknown = typeof paths === "string" || paths instanceof URL ? [paths] : paths;
  const strings = Array.isArray(list) ? list.map((path) => (path instanceof URL ? path.href : (path as unknown))) : [];
  if (strings.length === 0 || !strings.every((path) => typeof path === "string" && path !== ""))
    throwInvalid(`${method} takes a path, a glob, a directory, or an array of these`);
  return strings as string[];
}
