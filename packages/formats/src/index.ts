/** The implementation of the CSV, JSON, Parquet and Arrow methods, which the core loads on first use. */

/** @internal */
export { tableBuilder } from "./arrow/from-rows.js";
/** @internal */
export { tableRows } from "./arrow/to-rows.js";
/** @internal */
export { readRecords } from "./read-records.js";
/** @internal */
export { checkSave, saveRecords } from "./save-records.js";
