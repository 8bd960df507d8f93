import { type GivenSplits, readerOfFileSplits } from "../../compiler/file-pieces.js";
import type { SourceOperator } from "../../compiler/operator.js";
import { fileSourceFacts } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import { type MinPartitions, withDefaultSplits } from "../../compiler/prepare-tools.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import type { InputFile } from "../../runtime/files/stored-files.js";
import type { FileSplit } from "../../runtime/task/task-io.js";
import type { TextFormat } from "../../runtime/text/delimited-text.js";
import { singleByteDecoder } from "../../runtime/text/text-encodings.js";

export interface TextFileParams extends GivenSplits {
  readonly paths: readonly string[];
  readonly minPartitions: MinPartitions;
  readonly includeHidden?: boolean | undefined;
  /** See `ListOptions.listed`. */
  readonly listed?: readonly InputFile[] | undefined;
}

/** A list of a few inputs is smaller than this. */
const LIST_BYTES_MAX = 16 << 10;

const COMMON = {
  label: "HadoopRDD",
  shape: "source",
  facts: fileSourceFacts,
  mayRunAhead: true,
  countsAtRunTime: true,
  withParallelism: withDefaultSplits,
  pieceReader: readerOfFileSplits,
  prepare: async ({ params: { paths, minPartitions, includeHidden, listed, splits } }, tools) =>
    splits ?? tools.listFiles(paths, { minPartitions, includeHidden, listed, combineSmall: false }),
  partitions: (node, metadata) => metadata.prepared<FileSplit[][]>(node).length,
  hasManyRows: (node, metadata) =>
    metadata
      .prepared<FileSplit[][]>(node)
      .flat()
      .reduce((bytes, { length }) => bytes + length, 0) > LIST_BYTES_MAX,
  input: (node, partition, metadata) => ({
    kind: "splits",
    splits: metadata.prepared<FileSplit[][]>(node)[partition]!,
  }),
} satisfies Partial<SourceOperator<TextFileParams>>;

const textFileOperator = defineOperator<TextFileParams, SourceOperator<TextFileParams>>({
  ...COMMON,
  kind: "textFile",
  emit: (e) => e.scanLines(),
});

export const DELIMITED_TEXT = "delimitedTextFile";

type DecodedParams = TextFileParams & Partial<TextFormat>;

/** Returns the arguments `encoding` and `replacesInvalid` as code. */
export function decodingCode({ encoding = "utf-8", replacesInvalid = false }: Partial<TextFormat>): string {
  return `${JSON.stringify(encoding)}, ${replacesInvalid}`;
}

const positionedLinesOperator = defineOperator<DecodedParams, SourceOperator<DecodedParams>>({
  ...COMMON,
  kind: "positionedLines",
  emit: (e, next) => e.iterate(`t.files.positionedLines(${e.taskInput()}, ${decodingCode(e.params)})`, next),
});

/** The lines of text files, in the order of the files' names. */
export function textFile(make: NodeFactory, params: TextFileParams): RddNode {
  return make(textFileOperator.kind, [], params);
}

/** The lines of a `textFile` node as `[{ path, offset }, line]`. Returns undefined for any other node, and for lines whose bytes cannot be counted. */
export function positionedLines(make: NodeFactory, lines: RddNode): RddNode | undefined {
  if (lines.kind !== textFileOperator.kind && lines.kind !== DELIMITED_TEXT) return undefined;
  const { encoding = "utf-8", lineSep, withPath } = lines.params as DecodedParams & { withPath?: boolean };
  const isCountable = lineSep === undefined && (encoding === "utf-8" || singleByteDecoder(encoding) !== undefined);
  return isCountable && !withPath ? make(positionedLinesOperator.kind, [], lines.params) : undefined;
}
