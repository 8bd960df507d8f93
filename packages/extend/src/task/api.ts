/** The part of `volley/extend` that is available both on the driver and in tasks. */

export { compiledSchema } from "@volley/engine/closure/zod-schemas.js";
export { withArgumentCheck } from "@volley/engine/lib/argument-count.js";
export { defineErrors } from "@volley/engine/lib/errors.js";
export { INT32_MAX } from "@volley/engine/lib/int32.js";
export { KeyMap } from "@volley/engine/lib/key-map.js";
export { typeOfKey } from "@volley/engine/lib/key-types.js";
export { keysEqual } from "@volley/engine/lib/keys-equal.js";
export { isRemote } from "@volley/engine/lib/locations.js";
export { compareValues as compareKeys } from "@volley/engine/lib/ordering.js";
export { withRetries } from "@volley/engine/lib/retry.js";
export { showValue } from "@volley/engine/lib/show-value.js";
export { estimateSize } from "@volley/engine/lib/size-estimate.js";
export { warnOnce } from "@volley/engine/lib/task-warnings.js";
export { nullValueHint, separatorHint } from "@volley/engine/runtime/text/csv-hints.js";
export { requireText } from "@volley/engine/runtime/text/file-signatures.js";
export { formatRow } from "@volley/engine/runtime/text/format-row.js";
export { canonicalEncoding, singleByteDecoder } from "@volley/engine/runtime/text/text-encodings.js";
export { converterTo } from "@volley/engine/schema/convert.js";
export { decimalColumnType, decimalText, unscaledDecimal } from "@volley/engine/schema/decimal.js";
export {
  describeIssue,
  fieldSchema,
  isZodSchema,
  onlyStatesTypes,
  typeOfSchema,
} from "@volley/engine/schema/from-zod.js";
export { TypeInference } from "@volley/engine/schema/infer.js";
export { parseIsoDate } from "@volley/engine/schema/iso-date.js";
export { toJsonText } from "@volley/engine/schema/json-values.js";
export { parseJson } from "@volley/engine/schema/parse-json.js";
export { simpleChecks } from "@volley/engine/schema/simple-checks.js";
export { requireStorable } from "@volley/engine/schema/storable.js";
export { tickOf, ticksOfTime, timeReader } from "@volley/engine/schema/stored-times.js";
export { isTemporal } from "@volley/engine/schema/stored-type.js";
export { formatScalar, textParser } from "@volley/engine/schema/text-values.js";
export {
  combineTypes,
  completeType,
  containsKind,
  describeKind,
  isNumeric,
  typeOfPart,
  typeOfStored,
  UNKNOWN_TYPE,
} from "@volley/engine/schema/type.js";
export {
  bytesOf,
  childPath,
  describeValueAt,
  entriesOf,
  fieldOf,
  isRecord,
  isUnicode,
  isValidDate,
  kindOf,
  reorderedKeys,
} from "@volley/engine/schema/values.js";
export { checkedPayload, withChecksum } from "@volley/storage/checksum.js";
/** @internal */
export { outsideClient } from "@volley/storage/outside-client.js";
export { join as joinPath, pathOfFileUrl } from "@volley/storage/paths.js";
export { requirePeer } from "@volley/storage/require-peer.js";
export { CsvQuotes } from "./csv-quotes.js";
export { parseDuration } from "./duration.js";
export { localPathOf, readFile, readFileRange, readObject, writeObject } from "./files.js";
export { addTaskMetrics, deferTermination, replaceThread } from "./native-code.js";
export { partitionDirectory } from "./partition-directory.js";
export { discardAccumulatorUpdates } from "./preview.js";
export { retryOutages } from "./retry-outages.js";
export { userFunctionError } from "./user-function-error.js";
export { deserialize, partitionOfKey, serialize } from "./values.js";
