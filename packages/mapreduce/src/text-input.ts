import type { RDD, VolleyContext } from "volley";
import type { LinePosition } from "volley/extend";
import { withLinePositions } from "volley/internal";

/**
 * Reads text files as `[{ path, offset }, line]` pairs, where `offset` is the line's position in bytes. Paths,
 * compression, partitions and errors are those of `textFile`.
 *
 * @example textInput(vc, "books/*.txt", 8)
 * @see Hadoop's TextInputFormat
 */
export function textInput(
  vc: VolleyContext,
  paths: Parameters<VolleyContext["textFile"]>[0],
  minPartitions?: number,
): RDD<[LinePosition, string]> {
  return withLinePositions(vc.textFile(paths, minPartitions));
}
