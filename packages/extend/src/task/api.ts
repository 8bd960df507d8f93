/** The exports of `volley/extend` and `volley/internal` that are available both on the driver and in tasks. */

export { preloadInSlot } from "@volley/engine/closure/known-values.js";
export { compiledSchema } from "@volley/engine/closure/zod-schemas.js";
export { durationUnits } from "@volley/engine/columnar/duration-units.js";
export { partsOfField, partsOfItem } from "@volley/engine/columnar/used-parts.js";
export { copyRow } from "@volley/engine/columnar/values/row-copier.js";
export { withArgumentCheck } from "@volley/engine/lib/arguments/argument-count.js";
export { oneOf } from "@volley/engine/lib/arguments/check-options.js";
export { nearestName } from "@volley/engine/lib/arguments/edit-distance.js";
export { BoundedMap } from "@volley/engine/lib/bounded-map.js";
export { defineErrors } from "@volley/engine/lib/errors.js";
export { isRemote, withoutSecrets } from "@volley/engine/lib/files/locations.js";
export { KeyMap } from "@volley/engine/lib/keys/key-map.js";
export { typeOfKey } from "@volley/engine/lib/keys/key-types.js";
export { keysEqual, roundedKeysEqual } from "@volley/engine/lib/keys/keys-equal.js";
export { compareValues as compareKeys } from "@volley/engine/lib/keys/ordering.js";
export { INT32_MAX } from "@volley/engine/lib/math/int32.js";
export { estimateSize } from "@volley/engine/lib/memory/size-estimate.js";
export { warnInProcess } from "@volley/engine/lib/process-warnings.js";
export { withRetries } from "@volley/engine/lib/retry.js";
export { type DigitsReport, digitsReporter, warnIfTasksAgree, warnOnce } from "@volley/engine/lib/task-warnings.js";
export { ISO_DATE, parseIsoDate } from "@volley/engine/lib/text/iso-date.js";
export { describeRecord, describeValueAt, showValue } from "@volley/engine/lib/text/show-value.js";
export { copyOfDate, exactDate, exactIsoText, nanosecondsOf } from "@volley/engine/lib/values/exact-dates.js";
export { isDate, isPlainObject } from "@volley/engine/lib/values/plain-object.js";
export { rowsEqual } from "@volley/engine/lib/values/rows-equal.js";
export { temporalTypeOf } from "@volley/engine/lib/values/temporal.js";
export {
  dateOfNanoseconds,
  dateOfTime,
  epochNanosecondsOf,
  type TimeClass,
  timeOfDate,
} from "@volley/engine/lib/values/time-classes.js";
export type { Warn, WarningCode } from "@volley/engine/lib/warning-codes.js";
export { describePosition, type InputPosition, lineOfByte } from "@volley/engine/runtime/task/input-position.js";
export { currentScan } from "@volley/engine/runtime/task/task-progress.js";
export { formatRow } from "@volley/engine/runtime/text/format-row.js";
export { nullValueHint } from "@volley/engine/runtime/text/null-value-hint.js";
export {
  ENCODING_ADVICE,
  type OpenText,
  openText,
  type TextDecoding,
  toUtf8,
} from "@volley/engine/runtime/text/open-text.js";
export { canonicalEncoding, singleByteDecoder } from "@volley/engine/runtime/text/text-encodings.js";
export { checkedPayload, withChecksum } from "@volley/storage/checksums/checksum.js";
export { outsideClient } from "@volley/storage/http/outside-client.js";
export { hashChunks } from "@volley/storage/local/contents-hash.js";
export { join as joinPath, pathOfFileUrl } from "@volley/storage/paths.js";
export { requireFromPeer, requirePeer } from "@volley/storage/peers/require-peer.js";
export { scanFileRange } from "./csv-boundaries.js";
export { CsvQuotes } from "./csv-quotes.js";
export { parseDuration } from "./duration.js";
export {
  hasLocalLines,
  localPathOf,
  readFile,
  readFileLines,
  readFileRange,
  readObject,
  writeObject,
} from "./files.js";
export { CsvIndex } from "./kernel/csv-index.js";
export type { JsonPlan } from "./kernel/json-plan.js";
export { JsonTape } from "./kernel/json-tape.js";
export { addTaskMetrics, deferTermination, replaceThread, rowMapper } from "./native-code.js";
export { partitionDirectory } from "./partition-directory.js";
export { discardAccumulatorUpdates } from "./preview.js";
export { retryOutages } from "./retry-outages.js";
export { userFunctionError } from "./user-function-error.js";
export { deserialize, partitionOfKey, serialize } from "./values.js";
