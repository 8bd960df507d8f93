/** Spark's options that choose among the listed files, and among their `key=value` directories. */

import { VolleyError } from "volley";
import type { InputFile, OptionRule } from "volley/extend";
import { absolutePath, expandBraces, namePattern, partitionValuesOf, withoutSecrets } from "volley/internal";

/** The options of the readers of DataFrames that decide which files are read. */
export interface ListingOptions {
  /** Also reads the files and directories whose names begin with `_` or `.`, except the metadata of Volley, Spark and Delta. */
  readonly includeHidden?: boolean | undefined;
  /** Keeps only the files whose names match this pattern, such as "*.csv". */
  readonly pathGlobFilter?: string | undefined;
  /** The directory below which `key=value` directories become columns. By default, it is each given path. */
  readonly basePath?: string | undefined;
  /** Directories are always read at any depth. With this option, as in Spark, those named `key=value` give no columns. */
  readonly recursiveFileLookup?: true | undefined;
}

const TEXT: OptionRule = [(value) => typeof value === "string" && value !== "", "a string that is not empty"];

export const LISTING_RULES = {
  pathGlobFilter: TEXT,
  basePath: TEXT,
  recursiveFileLookup: [
    (value) => value === true,
    "true. To leave out subdirectories, give a pattern such as data/*.csv",
  ],
} satisfies Record<string, OptionRule>;

export function chosenFiles(
  listed: readonly InputFile[],
  { pathGlobFilter, basePath, recursiveFileLookup }: ListingOptions,
): readonly InputFile[] {
  const patterns = pathGlobFilter === undefined ? undefined : expandBraces(pathGlobFilter).map(namePattern);
  const matches = ({ path }: InputFile) => patterns?.some((pattern) => pattern.matches(path.replace(/^.*[\\/]/s, "")));
  const files = patterns === undefined ? listed : listed.filter(matches);
  if (files.length === 0 && listed.length > 0)
    throw new VolleyError("FILE_NOT_FOUND", `no file has a name that matches the pathGlobFilter ${pathGlobFilter}`);
  if (recursiveFileLookup) return files.map((file) => ({ ...file, partitionValues: [] }));
  if (basePath === undefined) return files;
  const base = absolutePath(basePath).replace(/\/*$/, "/");
  return files.map((file) => {
    if (file.path.startsWith(base))
      return { ...file, partitionValues: partitionValuesOf(file.path.slice(base.length)) };
    throw new VolleyError("INVALID_ARGUMENT", withoutSecrets(`${file.path} is not below the basePath ${base}`));
  });
}
