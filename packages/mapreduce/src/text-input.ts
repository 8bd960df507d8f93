import type { RDD, TextFileOptions, VolleyContext } from "volley";
import type { LinePosition } from "volley/extend";
import { withLinePositions } from "volley/internal";

/**
 * Reads text files as `[{ path, offset }, line]` pairs, where `offset` is the line's position in bytes. Paths,
 * compression, options and errors are those of `textFile`. A stated encoding must have one byte per character.
 *
 * @example textInput(vc, "books/*.txt", 8)
 * @see Hadoop's TextInputFormat
 */
export function textInput(
  vc: VolleyContext,
  paths: Parameters<VolleyContext["textFile"]>[0],
  options?: number | Omit<TextFileOptions, "lineSep">,
): RDD<[LinePosition, string]> {
  return withLinePositions(vc.textFile(paths, options));
}
