/** The one model of column types, for the libraries that read and write rows. It is not published as an entry point. */

export { converterTo } from "./convert.js";
export { decimalColumnType, decimalText, unscaledDecimal } from "./decimal.js";
export { declareReaderSchemas, readerSchemasOf, writerSchema } from "./decoded-rows.js";
export type { ZodSchema } from "./from-zod.js";
export {
  describeIssue,
  fieldSchema,
  isZodSchema,
  onlyStatesTypes,
  typeOfSchema,
} from "./from-zod.js";
export type { InferenceOptions } from "./infer.js";
export { TypeInference } from "./infer.js";
export { toJsonText, toJsonTexts } from "./json-values.js";
export { withTimeZone } from "./local-times.js";
export { parseJson } from "./parse-json.js";
export { type RoundedTarget, roundedColumnProblem, savedTimeReporter, withReportedTimes } from "./rounded-columns.js";
export { commonType, declareRowType, plannerOfAction, rowTypeOf } from "./row-types.js";
export { callsUsersFunctions, schemasIn } from "./schema-parts.js";
export type { FieldChecks } from "./simple-checks.js";
export { type NestedChecks, nestedChecks, simpleChecks } from "./simple-checks.js";
export type { Destination } from "./storable.js";
export { requireStorable } from "./storable.js";
export { storedRow, withJsonResults } from "./stored-row.js";
export { asTimeClass, storedTimeOf, tickOf, ticksOfTime, timeReader } from "./stored-times.js";
export type { StoredType } from "./stored-type.js";
export { isTemporal } from "./stored-type.js";
export { asStoredDate, hasNanoseconds } from "./temporal-columns.js";
export { BOOLEAN_TEXTS, CODE_TEXT, formatScalar, INTEGER_TEXT, NUMBER_TEXT, textParser } from "./text-values.js";
export type { DecimalType, Field, ScalarKind, StructType, ValueType } from "./type.js";
export {
  combineTypes,
  completeType,
  containsKind,
  describeKind,
  isNumeric,
  typeOfPart,
  typeOfStored,
  UNKNOWN_TYPE,
} from "./type.js";
export {
  bytesOf,
  childPath,
  copyOfData,
  entriesOf,
  fieldOf,
  isRecord,
  isUnicode,
  isValidDate,
  kindOf,
  reorderedKeys,
} from "./values.js";
