/** Describes the partitions of the readers to `durable`. All that their rows depend on must be in a file or be settled. */

import type { FileRange } from "volley/extend";
import { withoutSecrets } from "volley/internal";
import type { InputPartition, ReadSettings } from "./scan/read-task.js";
import type { TablePartition } from "./table/table-reader.js";

export function layoutOfRecords({ pathColumn }: ReadSettings) {
  return {
    piecesOf: ({ ranges }: InputPartition) => ranges,
    splitOf(ranges: readonly FileRange[], model: InputPartition): InputPartition {
      const shownPath = ({ file }: FileRange) => [file.path, withoutSecrets(file.path)] as const;
      return { ...model, ranges, shownPaths: pathColumn === undefined ? undefined : new Map(ranges.map(shownPath)) };
    },
    settledIn({ reference, findings, sampledSep }: InputPartition) {
      const formats = { formats: findings?.formats, sep: sampledSep };
      // A single file has no reference, and gets the rows that it has as the reference of others.
      const alone = reference && ([reference.path, formats] as const);
      return { settled: { ...formats, columns: reference?.columns, later: reference?.later }, alone };
    },
  };
}

export const TABLE_LAYOUT = {
  piecesOf: ({ ranges }: TablePartition) => ranges,
  splitOf: (ranges: readonly FileRange[], model: TablePartition): TablePartition => ({ ...model, ranges }),
  settledIn: ({ columns }: TablePartition) => ({ settled: columns }),
};
