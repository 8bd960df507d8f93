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

/** How the bytes of text files are decoded. */
export interface EncodingOptions {
  /** "latin1", "utf-16", or another label of `TextDecoder`, such as "shift_jis". The default is UTF-8, or what a byte order mark says. */
  readonly encoding?: string | undefined;
  /** What to do with bytes that are not valid in the encoding: "fail" (the default), or "replace" them with U+FFFD. */
  readonly invalidBytes?: "fail" | "replace" | undefined;
}

/** How `textFile` reads its files. */
export interface TextFileOptions extends FileOptions, EncodingOptions {
  /** The string that ends a line, of any length. By default lines end at \n, \r\n or \r. */
  readonly lineSep?: string | undefined;
}

/** Validates the options, and returns those that differ from the default. */
export function textFormat(options: TextFileOptions, method: string): Partial<TextFormat> {
  const { encoding: label = "utf-8", invalidBytes = "fail", lineSep } = options;
  const encoding = typeof label === "string" ? canonicalEncoding(label) : undefined;
  if (encoding === undefined)
    throwInvalid(
      `${method}: unknown encoding ${String(label)}; use "utf-8", "latin1", "utf-16" or a label of TextDecoder`,
    );
  if (invalidBytes !== "fail" && invalidBytes !== "replace")
    throwInvalid(`${method}: invalidBytes must be "fail" or "replace"`);
  if (lineSep !== undefined && (typeof lineSep !== "string" || lineSep === "" || /\p{Surrogate}/u.test(lineSep)))
    throwInvalid(`${method}: lineSep must be a string of one or more whole characters`);
  return {
    ...(encoding !== "utf-8" && { encoding }),
    ...(lineSep !== undefined && { lineSep }),
    ...(invalidBytes === "replace" && { replacesInvalid: true }),
  };
}

export const FLAG = [(value: unknown) => typeof value === "boolean", "true or false"] as const;
export const ENCODING_RULES = { encoding: undefined, invalidBytes: undefined };

/** Normalizes `paths` to a list of strings. */
export function pathList(paths: Paths, method: string): readonly string[] {
  const list: unknown = typeof paths === "string" || paths instanceof URL ? [paths] : paths;
  const strings = Array.isArray(list) ? list.map((path) => (path instanceof URL ? path.href : (path as unknown))) : [];
  if (strings.length === 0 || !strings.every((path) => typeof path === "string" && path !== ""))
    throwInvalid(`${method} takes a path, a glob, a directory, or an array of these`);
  return strings as string[];
}
