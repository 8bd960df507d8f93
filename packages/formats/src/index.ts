/** The implementation of the CSV, JSON, Parquet and Arrow methods, which the core loads on first use. */

/** @internal */
export { readRecords } from "./read-records.js";
/** @internal */
export { saveRecords } from "./save-records.js";
