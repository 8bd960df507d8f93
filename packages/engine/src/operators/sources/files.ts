/** File sources other than UTF-8 lines. They only describe what to read; the host opens the files. */

import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import { type GivenSplits, readerOfFileSplits } from "../../compiler/file-pieces.js";
import { inheritedFactsOf } from "../../compiler/inherited-facts.js";
import { variable } from "../../compiler/ir/expression.js";
import type { EmitNext, SourceOperator } from "../../compiler/operator.js";
import { fileSourceFacts, REPEATABLE_SOURCE_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import { type ListOptions, type MinPartitions, withDefaultSplits } from "../../compiler/prepare-tools.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import type { FileSplit } from "../../runtime/task/task-io.js";
import type { TextFormat } from "../../runtime/text/delimited-text.js";
import type { TextDecoding } from "../../runtime/text/open-text.js";
import { DELIMITED_TEXT, decodingCode } from "./text-file.js";

interface FilesParams extends GivenSplits {
  readonly paths: readonly string[];
  readonly minPartitions: MinPartitions;
  readonly includeHidden?: boolean | undefined;
  readonly listed?: ListOptions["listed"];
}

/** The cost added to each file's size when binaryFiles packs partitions (Spark's spark.files.openCostInBytes). */
const OPEN_COST_BYTES = 4 * 1024 * 1024;

/** The members common to all file sources. Splits are listed once, and each partition is one group of splits. */
function filesSource<P extends FilesParams>(
  list: Partial<ListOptions>,
): Omit<SourceOperator<P>, "kind" | "label" | "emit"> {
  return {
    shape: "source",
    facts: fileSourceFacts,
    countsAtRunTime: true,
    withParallelism: withDefaultSplits,
    pieceReader: readerOfFileSplits,
    prepare: async ({ params: { paths, minPartitions, includeHidden, listed, splits } }, tools) =>
      splits ?? tools.listFiles(paths, { minPartitions, includeHidden, listed, combineSmall: false, ...list }),
    partitions: (node, metadata) => metadata.prepared<FileSplit[][]>(node).length,
    input: (node, partition, metadata) => ({
      kind: "splits",
      splits: metadata.prepared<FileSplit[][]>(node)[partition]!,
    }),
  };
}

function emitRowLoop<P>(e: OperatorEmitter<P>, rows: string, next: EmitNext): void {
  const row = e.fresh("row");
  e.loop(`for (const ${row} of ${rows})`, () => next(variable(row)));
}

type DelimitedTextParams = FilesParams & TextFormat & { readonly withPath?: boolean };
type DecodedParams = FilesParams & Partial<TextDecoding>;

/** A separate operator from textFile, so that the optimizations that scan UTF-8 bytes never apply to it. */
const delimitedTextOperator = defineOperator<DelimitedTextParams>({
  ...filesSource<DelimitedTextParams>({}),
  kind: DELIMITED_TEXT,
  label: "HadoopRDD",
  bindings: ({ encoding, lineSep }) => [encoding, lineSep],
  emit(e, next) {
    const format = [e.binding(0), e.binding(1), e.params.replacesInvalid === true];
    if (e.params.withPath) format.push(true);
    emitRowLoop(e, `t.files.delimitedText(${e.taskInput()}, ${format.join(", ")})`, next);
  },
});

const wholeTextFilesOperator = defineOperator<DecodedParams>({
  ...filesSource<DecodedParams>({ combineSmall: true }),
  kind: "wholeTextFiles",
  label: "WholeTextFileRDD",
  emit: (e, next) => emitRowLoop(e, `t.files.wholeTexts(${e.taskInput()}, ${decodingCode(e.params)})`, next),
});

const binaryFilesOperator = defineOperator<FilesParams>({
  ...filesSource<FilesParams>({ combineSmall: true, openCostBytes: OPEN_COST_BYTES, raw: true }),
  kind: "binaryFiles",
  label: "BinaryFileRDD",
  emit: (e, next) => emitRowLoop(e, `t.files.wholeFiles(${e.taskInput()})`, next),
});

interface BinaryRecordsParams extends FilesParams {
  readonly recordLength: number;
}

const binaryRecordsOperator = defineOperator<BinaryRecordsParams>({
  ...filesSource<BinaryRecordsParams>({ raw: true, rejectCompressed: true }),
  kind: "binaryRecords",
  label: "NewHadoopRDD",
  bindings: ({ recordLength }) => [recordLength],
  emit: (e, next) => emitRowLoop(e, `t.files.fixedRecords(${e.taskInput()}, ${e.binding(0)})`, next),
});

/** `keepsClasses`: rows may be instances of the user's classes. */
function objectFileOperator(kind: string, label: string, keepsClasses: boolean) {
  return defineOperator<FilesParams>({
    ...filesSource<FilesParams>({ raw: true, minPartitions: 0 }),
    kind,
    label,
    facts: (node) => ({ ...fileSourceFacts(node), morePartitions: REPEATABLE_SOURCE_FACTS.morePartitions }),
    codeParams: () => undefined,
    // Each application has its own checkpoints.
    withParallelism: (params) => (keepsClasses ? undefined : params),
    emit: (e: OperatorEmitter<FilesParams>) =>
      e.scanBatches(`t.files.objectBatches(${e.taskInput()}, ${keepsClasses})`),
  });
}

const savedObjects = objectFileOperator("objectFile", "MapPartitionsRDD", false);
/** A checkpoint is read by the application that wrote it, so the classes of its rows are known. */
const checkpointed = objectFileOperator("checkpointFile", "ReliableCheckpointRDD", true);

type DurableParams = FilesParams & { readonly origin: RddNode };

const durable = defineOperator<DurableParams>({
  ...filesSource<DurableParams>({ raw: true, minPartitions: 0 }),
  kind: "durableFile",
  label: "DurableRDD",
  facts: ({ params: { origin } }) => ({
    ...REPEATABLE_SOURCE_FACTS,
    order: inheritedFactsOf(origin).order,
    rowsFrom: origin,
  }),
  codeParams: () => undefined,
  withParallelism: (params) => params,
  emit: (e: OperatorEmitter<DurableParams>) => e.scanBatches(`t.files.objectBatches(${e.taskInput()}, false, true)`),
});

/** The lines of text files with a custom encoding or line separator, or with their paths. */
export function delimitedTextFile(make: NodeFactory, params: DelimitedTextParams): RddNode {
  return make(delimitedTextOperator.kind, [], params);
}

/** `[path, text]` of each file. */
export function wholeTextFiles(make: NodeFactory, params: DecodedParams): RddNode {
  return make(wholeTextFilesOperator.kind, [], params);
}

/** `[path, bytes]` of each file. */
export function binaryFiles(make: NodeFactory, params: FilesParams): RddNode {
  return make(binaryFilesOperator.kind, [], params);
}

/** Produces one Uint8Array of `recordLength` bytes per record. A file must contain a whole number of records. */
export function binaryRecords(make: NodeFactory, params: BinaryRecordsParams): RddNode {
  return make(binaryRecordsOperator.kind, [], params);
}

/** Reads the files written by `saveAsObjectFile`, one partition per file. */
export function objectFile(make: NodeFactory, paths: readonly string[]): RddNode {
  return make(savedObjects.kind, [], { paths, minPartitions: 0 });
}

/** Reads the files of a checkpoint, one partition per file. */
export function checkpointFile(make: NodeFactory, path: string): RddNode {
  return make(checkpointed.kind, [], { paths: [path], minPartitions: 0 });
}

/**
 * Reads the files of `durable`, one partition per file: those that are `listed`, or else those in the directory. Writers take
 * the column types from `origin`.
 */
export function durableFile(make: NodeFactory, path: string, listed: FilesParams["listed"], origin: RddNode): RddNode {
  return make(durable.kind, [], { paths: [path], minPartitions: 0, listed, origin });
}
