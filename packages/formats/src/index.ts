/** The implementation of the CSV, JSON, Parquet, Arrow, Delta Lake and Iceberg methods, which the core loads on first use. */

/** @internal */
export { tableBuilder } from "./arrow/from-rows.js";
/** @internal */
export { tableRows } from "./arrow/to-rows.js";
/** @internal */
export { deltaHistory } from "./delta/history.js";
/** @internal */
export { readDeltaSnapshot } from "./delta/snapshot.js";
/** @internal */
export { deltaTransaction } from "./delta/transaction.js";
/** @internal */
export { vacuumDelta } from "./delta/vacuum.js";
/** @internal */
export { readIcebergSnapshot } from "./iceberg/snapshot.js";
/** @internal */
export { readDelta, readIceberg, readRecords } from "./read-records.js";
/** @internal */
export { checkDeltaSave, saveDelta, withEncodedDeltaRows } from "./save-delta.js";
/** @internal */
export { checkSave, saveRecords } from "./save-records.js";
