/** The implementation of the CSV, JSON, Parquet, Arrow and Delta Lake methods, which the core loads on first use. */

/** @internal */
export { tableBuilder } from "./arrow/from-rows.js";
/** @internal */
export { tableRows } from "./arrow/to-rows.js";
/** @internal */
export { readDeltaSnapshot } from "./delta/snapshot.js";
/** @internal */
export { readDelta, readRecords } from "./read-records.js";
/** @internal */
export { checkSave, saveRecords } from "./save-records.js";
