/**
 * Emits the loops that read batches and text files. If a pass has changed the scan, two loops are emitted: the
 * optimized one behind a run-time guard, and the original one for input that does not meet the pass's assumptions.
 */

import type { Projection } from "../../columnar/decode/projection.js";
import type { Pipeline, Scan } from "../ir/pipeline.js";
import { SCAN } from "./expressions.js";
import { type FunctionBuilder, ROW_SCAN } from "./function-builder.js";

export interface ScanVersions {
  readonly original: Pipeline;
  readonly optimized: Pipeline;
  /** Writes the steps and the sink of one of the two versions. */
  emitRow(pipeline: Pipeline): void;
}

/** `batches` is code for an iterable of `BatchView`. */
export function emitBatchScan(
  fn: FunctionBuilder,
  batches: string,
  { original, optimized, emitRow }: ScanVersions,
): void {
  const { batch, index } = SCAN;
  const { row, arePairs, projection, assumesPurity } = optimized.scan as Scan & { kind: "batches" };
  const readAllColumns = (pipeline: Pipeline) =>
    emitRowLoop(fn, `${batch}.rowCount`, () => {
      fn.beforeRows.add(
        arePairs
          ? `const $keys = t.batches.keysOf(${batch}), $values = t.batches.valuesOf(${batch});`
          : `const $rows = ${batch}.column();`,
      );
      fn.local(row.name, arePairs ? `[$keys[${index}], $values[${index}]]` : `$rows[${index}]`);
      emitRow(pipeline);
    });
  fn.w.block(fn.forOf(batch, batches), () => {
    if (projection === undefined) return readAllColumns(optimized);
    const readProjection = () =>
      emitRowLoop(fn, `${batch}.rowCount`, () => {
        fn.local(row.name, projectedValue(fn, projection, []));
        fn.completeRecords.set(row.name, { kind: "stored", path: [] });
        emitRow(optimized);
        fn.completeRecords.clear();
      });
    const guards = [`t.batches.canProject(${batch}, ${fn.let("projection", JSON.stringify(projection))})`];
    if (assumesPurity === true) guards.push(`t.batches.holdsPlainData(${batch})`, "t.builtinsAreUnmodified()");
    fn.w.branch(guards.join(" && "), readProjection, () => readAllColumns(original));
  });
}

/** Returns code that builds the projected value at `path` from the current batch's columns. */
function projectedValue(fn: FunctionBuilder, projection: Projection, path: readonly (string | number)[]): string {
  switch (projection.kind) {
    case "skip":
      return "undefined";
    case "array":
      return `[${projection.elements.map((element, at) => projectedValue(fn, element, [...path, at])).join(", ")}]`;
    case "object": {
      const property = ([name, field]: [string, Projection]) =>
        `${JSON.stringify(name)}: ${projectedValue(fn, field, [...path, name])}`;
      return `{ ${Object.entries(projection.fields).map(property).join(", ")} }`;
    }
    case "vector": {
      const reader = fn.fresh("vectors");
      const buffers = fn.let("buffers", "t.batches.vectorBuffers()");
      fn.beforeRows.add(`const ${reader} = ${buffers}.reader(${SCAN.batch}, ${JSON.stringify(path)});`);
      return `${reader}.at(${SCAN.index})`;
    }
    default: {
      const column = fn.fresh("column");
      if (projection.parts !== "all") {
        const args = [path, projection.parts].map((value) => JSON.stringify(value));
        fn.beforeRows.add(`const ${column} = ${SCAN.batch}.partsReader(${args.join(", ")});`);
        return `${column}(${SCAN.index})`;
      }
      fn.beforeRows.add(`const ${column} = ${SCAN.batch}.column(${JSON.stringify(path)});`);
      return `${column}[${SCAN.index}]`;
    }
  }
}

/** `input` is code for the task input that lists the file splits. */
export function emitTextScan(fn: FunctionBuilder, input: string, { original, optimized, emitRow }: ScanVersions): void {
  const { words, lines, index } = SCAN;
  const { row } = original.scan as Scan & { kind: "lines" };
  const readChunks = (chunk: string, chunks: string, count: string, body: () => void) =>
    fn.w.block(`for (const ${chunk} of ${chunks})`, () => emitRowLoop(fn, `${chunk}.${count}`, body));
  const readStrings = (pipeline: Pipeline) =>
    readChunks(lines, `t.files.lines(${input})`, "length", () => {
      fn.local(row.name, `${lines}[${index}]`);
      emitRow(pipeline);
    });
  const { scan } = optimized;
  if (scan.kind !== "words" && scan.kind !== "fields") return readStrings(optimized);
  const readBytes = () =>
    scan.kind === "words"
      ? readChunks(words, `t.files.words(${input}, ${JSON.stringify(scan.split)})`, "count", () => emitRow(optimized))
      : readChunks(lines, `t.files.fields(${input}, ${JSON.stringify(scan.separator)})`, "count", () =>
          emitRow(optimized),
        );
  fn.w.branch("t.builtinsAreUnmodified()", readBytes, () => readStrings(original));
}

/** Writes the loop over one batch, surrounded by the per-batch statements that its body asks for. */
function emitRowLoop(fn: FunctionBuilder, count: string, body: () => void): void {
  const { index } = SCAN;
  const loop = fn.w.capture(() => fn.loop(`for (let ${index} = 0, $n = ${count}; ${index} < $n; ${index}++)`, body));
  fn.w.line(`${ROW_SCAN}.startBatch(${count});`);
  fn.w.paste([...fn.beforeRows, ...loop, ...fn.afterRows]);
  if (fn.counting === "batches") fn.w.line(`${ROW_SCAN}.skip(${count});`);
  fn.beforeRows.clear();
  fn.afterRows.clear();
}
