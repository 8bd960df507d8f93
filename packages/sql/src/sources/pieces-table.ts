/** Tables whose partitions are those of an RDD: the Parquet pieces of cached DataFrames, and rows from JavaScript. */

import type { RDD } from "volley";
import { VolleyError } from "volley";
import { type CallSite, declareFacts, mapBatchesAsync, replicate } from "volley/extend";
import { withoutJsonValues } from "volley/formats";
import { collectStep, keepableRows, listingsOfRdd, retainRdd } from "volley/internal";
import {
  combineTypes,
  completeType,
  isRecord,
  rowTypeOf,
  TypeInference,
  typeOfPart,
  UNKNOWN_TYPE,
  type ValueType,
  withJsonResults,
  writerSchema,
} from "volley/schema";
import { requireDistinct, resolveSchema } from "../analysis/schema.js";
import type { ColumnBinding } from "../logical/nodes.js";
import { ingestRows } from "../task/ingest-rows.js";
import { measurePieces, type Piece } from "../task/pieces.js";
import { uncounted } from "../task/uncounted.js";
import type { TableColumn } from "../types/sql-type.js";
import { sqlTypeOf } from "../types/value-types.js";
import {
  type Action,
  bytesOfColumns,
  type GivenSchema,
  piecesInput,
  type Table,
  type TableScan,
  vectorsInput,
} from "./table.js";

interface PiecesTableOptions<T = Piece> {
  readonly label: string;
  readonly rdd: RDD<T>;
  readonly partitions: number;
  readonly columns: readonly TableColumn[];
  readonly rows: number;
  readonly bytes: number;
  /** Why a query of the table is distributed. Without a reason, one task may read all partitions. */
  readonly distributedFor: string | undefined;
}

const ROWS_PER_PARTITION = 100_000;
const SAMPLE_ROWS = 1000;
const ASSUMED_BYTES_PER_VALUE = 12;

export function piecesTable(options: PiecesTableOptions): Table {
  return rddTable(options, piecesInput);
}

function rddTable(
  { label, rdd, partitions, columns, rows, bytes, distributedFor }: PiecesTableOptions<unknown>,
  inputOf: typeof piecesInput,
): Table {
  const scan = async (bindings: readonly ColumnBinding[], count: number): Promise<TableScan> => ({
    source: {
      kind: "partitions",
      label,
      count,
      bytes: bytesOfColumns(bytes, bindings, columns),
      cheap: false,
    },
    input: inputOf(count === partitions ? rdd : replicate(rdd, count), columns, bindings),
  });
  return {
    columns,
    label: label === "rows" ? "an array or an RDD" : "a cached or stored DataFrame",
    origin: rdd,
    listings: () => listingsOfRdd(rdd),
    estimatedRows: rows,
    scan: ({ bindings }) => scan(bindings, partitions),
    whole: distributedFor ?? { needsRequests: false, scan: (bindings) => scan(bindings, 1) },
  };
}

/** Runs a job that computes the pieces and finds their size. */
export async function measuredTable(
  options: Omit<PiecesTableOptions, "rows" | "bytes">,
  { site, signal }: Action,
): Promise<Table> {
  const sizes = await site.attribute(() =>
    collectStep(mapBatchesAsync(options.rdd, measurePieces, { name: options.label }), signal),
  );
  const total = (key: "rows" | "bytes") => sizes.reduce((sum, size) => sum + size[key], 0);
  return piecesTable({ ...options, rows: total("rows"), bytes: total("bytes") });
}

/** `stored` is the type of the source that the rows come from unchanged, which says more than their values do. */
export function inferredColumns(inferred: ValueType, stored: ValueType): TableColumn[] {
  const type = combineTypes(completeType(inferred, stored), stored, (seen, known) =>
    known.kind === "unknown" && known.isJson !== true
      ? seen
      : seen.kind === "date" && seen.isWide
        ? { ...known, isWide: true }
        : known,
  );
  return (type.kind === "struct" ? type.fields : []).map((field) => {
    let isDeclared = false;
    // A decimal that was text in the RDD stays text, and a value must fit a DATE or a FLOAT exactly.
    const declared = combineTypes(field.type, typeOfPart(inferred, field), (part, seen) => {
      const isText = part.kind === "decimal" && seen.kind === "string";
      const isNarrow = "stored" in part && (part.stored === "date" || part.stored === "float32");
      const isKept = isText || isNarrow || (part.kind === "unknown" && part.isJson === true);
      isDeclared ||= isKept;
      return isKept ? part : UNKNOWN_TYPE;
    });
    return {
      name: field.name,
      type: sqlTypeOf(field.type, field.name, true),
      declared: isDeclared ? declared : undefined,
    };
  });
}

/** Returns the table of `createDataFrame`. Without a schema, the types of an RDD come from its source or its first rows. */
export async function rowsTable(
  given: readonly object[] | RDD<object>,
  schema: GivenSchema | undefined,
  definedAt: CallSite,
  action: Action,
  { isValidated = false, infersIntegers = false } = {},
): Promise<Table> {
  const { context, analyzer, settings, signal } = action;
  const { data, columns } =
    schema === undefined
      ? await withInferredColumns(given, definedAt, action, infersIntegers)
      : { data: given, columns: await declaredColumns(schema, analyzer) };
  const isArray = !("getNumPartitions" in data);
  if (columns.length === 0) {
    throw new VolleyError("SQL_ANALYSIS", "createDataFrame needs a schema, or at least one object to infer it from");
  }

  const partitions = isArray ? Math.ceil(data.length / ROWS_PER_PARTITION) : await data.getNumPartitions({ signal });
  let source = data as RDD<object>;
  if (isArray || partitions === 0) source = context.parallelize(isArray ? data : [], Math.max(1, partitions));
  const spec = {
    columns,
    timeZone: settings.timeZone,
    inferred: schema === undefined && !isArray,
    schema: schema?.kind === "zod" && !isValidated ? writerSchema(source, schema.schema) : undefined,
  };
  const rdd = definedAt.attribute(() =>
    declareFacts(mapBatchesAsync(source, ingestRows.bind(undefined, spec), { name: definedAt.operator }), {
      reads: "serializes",
    }),
  );
  const rows = isArray ? data.length : partitions * ROWS_PER_PARTITION;
  const bytes = rows * columns.length * ASSUMED_BYTES_PER_VALUE;
  const reasonOfArray = partitions > 1 ? "it reads a large array" : undefined;
  const options = {
    label: "rows",
    rdd,
    partitions: Math.max(1, partitions),
    columns,
    rows,
    bytes,
    distributedFor: isArray ? reasonOfArray : "it reads an RDD",
  };
  return { ...rddTable(options, vectorsInput), mayVary: !isArray || schema?.kind === "zod" };
}

async function declaredColumns(schema: GivenSchema, analyzer: Action["analyzer"]): Promise<readonly TableColumn[]> {
  return schema.kind === "zod" ? schema.columns : resolveSchema(analyzer, schema.types);
}

/** Returns the columns, and the rows to read instead of the given ones, which keep what the inference has computed. */
async function withInferredColumns(
  given: readonly object[] | RDD<object>,
  definedAt: CallSite,
  { site, signal, isDryRun, onEnd }: Action,
  integers: boolean,
): Promise<{ data: readonly object[] | RDD<object>; columns: readonly TableColumn[] }> {
  if (!("getNumPartitions" in given)) return { data: given, columns: columnsOfSample(given, UNKNOWN_TYPE, integers) };
  const kept = definedAt.attribute(() => keepableRows(given, definedAt.operator));
  // A DataFrame outlives its first action, and its later ones must not repeat calls that may cost money.
  if (kept.hasCalls) retainRdd(kept.rdd, kept.rdd);
  onEnd(kept.release);
  const keepsSample = kept.rdd !== given && !kept.hasCalls && !isDryRun;
  const sample = await site.attribute(() =>
    keepsSample ? kept.take(SAMPLE_ROWS, signal) : kept.rdd.mapPartitions(uncounted).take(SAMPLE_ROWS, { signal }),
  );
  return { data: kept.rdd, columns: columnsOfSample(sample, await rowTypeOf(kept.rdd, { site, signal }), integers) };
}

/** `stored` is the type that the source of the rows states, as a Parquet file does. */
function columnsOfSample(sample: readonly object[], stored: ValueType, integers: boolean): readonly TableColumn[] {
  const records = sample
    .map(withJsonResults)
    .filter(isRecord)
    .map((row) => (stored.kind === "struct" ? withoutJsonValues(row, stored) : row));
  const seen = new TypeInference({ subject: "createDataFrame", roundsTemporal: true, integers }).addAll(records).type();
  const widen = (part: ValueType): ValueType => (part.kind === "int32" ? { ...part, kind: "safeint" } : part);
  const columns = inferredColumns(integers ? combineTypes(seen, seen, widen) : seen, stored);
  requireDistinct(columns.map(({ name }) => name));
  return columns;
}
