/** Saves an RDD, or a batch of a streaming query, to a Delta table. */

import type { DeltaCommit, RDD, SaveDeltaOptions, SaveResult } from "volley";
import { type Batch, CallSite, type Planner, type TaskOutput, withCallSite } from "volley/extend";
import { keepableRows, mergeSmallPartitions } from "volley/internal";
import { plannerOfAction, requireStorable, typeOfSchema, writerSchema, type ZodSchema } from "volley/schema";
import { checkFormatOptions } from "../base/options.js";
import { warnOfRepeatedTransforms, withTransformCheck } from "../base/repeated-transforms.js";
import { countedDeltaSave, openAndWriteDelta, writeDelta } from "../delta/commit.js";
import { writeDataFiles } from "../delta/data-files.js";
import { fieldsJson } from "../delta/new-columns.js";
import { currentVersion, type DeltaTarget, openDelta } from "../delta/open-delta.js";
import { planTable } from "../delta/plan-table.js";
import type { DeltaBatch, DeltaCall } from "../delta/transaction-types.js";
import type { TableField } from "../table/table-snapshot.js";
import { deltaFields, deltaPlanner, layoutOfRows, type PlannedLayout } from "./delta-columns.js";
import { validated } from "./save-task.js";
import { attemptWith, attemptWithoutColumns } from "./trial-write.js";
import { blankRemover } from "./untyped-fields.js";

/** Throws INVALID_ARGUMENT for a schema that Delta cannot store. */
export function checkDeltaSave(method: string, options: SaveDeltaOptions): void {
  const schema = options.schema as ZodSchema | undefined;
  if (schema === undefined) return;
  const type = typeOfSchema(schema, "out");
  requireStorable(method, type, { name: "Delta Lake", holds: "columns", hasJson: true });
  // A nested field may get further fields from the rows, and is checked when its column is created.
  const isScalar = (field: TableField) => field.type.kind === "primitive";
  if (type.kind === "struct") fieldsJson(method, deltaFields(type).filter(isScalar));
  warnOfRepeatedTransforms(schema, "writer", method);
}

/** Implements `RDD.saveAsDeltaTable`. Call that instead. */
export async function saveAsDeltaTable(
  rdd: RDD<unknown>,
  path: string,
  options: SaveDeltaOptions,
): Promise<DeltaCommit & SaveResult> {
  const method = "saveAsDeltaTable";
  checkFormatOptions("save", "delta", options, method);
  checkDeltaSave(method, options);
  const site = new CallSite(method);
  const call = { context: rdd.context, path, site, signal: options.signal };
  const schema = writerSchema(rdd, options.schema as ZodSchema | undefined);
  const {
    rdd: rows,
    keep,
    release,
  } = site.attribute(() => keepableRows(mergeSmallPartitions(withTransformCheck(rdd, schema, method), method), method));
  const planRows = deltaPlanner(rows, { schema, examine: "first" }, method, keep);
  const prepare = async (target: DeltaTarget, planner: Planner) => {
    const planned = await planRows(target, planner);
    const plan = planTable(target, planned.fields);
    return { plan, prepared: layoutOfRows(plan, planned) };
  };
  const save = (counted: DeltaCall) => {
    const open = () => openDelta(counted, { name: "WRITE", options });
    return openAndWriteDelta(counted, rows, { open, prepare, write: writeRows.bind(undefined, schema) });
  };
  try {
    return await site.attribute(() => countedDeltaSave(call, save));
  } catch (error) {
    throw withCallSite(error, site);
  } finally {
    release();
  }
}

/** Plans the commit of a streaming batch, which is cached. The trial and the write share that one examination of its rows. */
export async function planDeltaBatch(call: DeltaCall, rdd: RDD<unknown>, options: SaveDeltaOptions, batch: DeltaBatch) {
  const { site } = call;
  const schema = writerSchema(rdd, options.schema as ZodSchema | undefined);
  // An empty batch is checked against the log too, because it may come from a restored checkpoint.
  const target = await openDelta(call, { name: "WRITE", options, batch });
  const planned = await deltaPlanner(rdd, { schema, examine: "all" }, site.operator)(target, plannerOfAction(call));
  const hasColumns = target.state !== undefined || planned.fields.length > 0;
  const plan = hasColumns ? planTable(target, planned.fields) : undefined;
  const write = plan && writeRowsAs.bind(undefined, layoutOfRows(plan, planned), schema);
  return {
    attempt: write === undefined ? attemptWithoutColumns : attemptWith.bind(undefined, write),
    /** `rows` are those of the batch, or some of them. It does nothing if the table has the batch already. */
    async write(rows: RDD<unknown>): Promise<DeltaCommit> {
      if (target.isDone) return currentVersion(target);
      const needsNoRows = target.state === undefined ? schema !== undefined : options.mode === "overwrite";
      const hasRows = rows === rdd && planned.hasRows;
      if (!needsNoRows && !hasRows && (await site.attribute(() => rows.isEmpty()))) return currentVersion(target);
      // Without columns, this throws.
      const known = plan ?? planTable(target, []);
      const save = writeRowsAs.bind(undefined, layoutOfRows(known, planned), schema);
      return site.attribute(() => writeDelta(known, mergeSmallPartitions(rows, site.operator), save));
    },
  };
}

function writeRows(
  schema: ZodSchema | undefined,
  batches: AsyncIterable<Batch<unknown>>,
  output: TaskOutput,
  layout: PlannedLayout,
) {
  const trim = blankRemover(layout.deferred);
  return writeDataFiles((row) => trim(validated(schema, row)), batches, output, layout);
}

export function writeRowsAs(
  layout: PlannedLayout,
  schema: ZodSchema | undefined,
  batches: AsyncIterable<Batch<unknown>>,
  output: TaskOutput,
) {
  return writeRows(schema, batches, output, layout);
}
