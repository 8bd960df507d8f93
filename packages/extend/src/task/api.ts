/** The part of `volley/extend` that is available both on the driver and in tasks. */

import { defineErrors } from "@volley/engine/lib/errors.js";
import { KeyMap } from "@volley/engine/lib/key-map.js";
import { keysEqual } from "@volley/engine/lib/keys-equal.js";
import { compareValues as compareKeys } from "@volley/engine/lib/ordering.js";
import { withRetries } from "@volley/engine/lib/retry.js";
import { showValue } from "@volley/engine/lib/show-value.js";
import { estimateSize } from "@volley/engine/lib/size-estimate.js";
import { warnOnce } from "@volley/engine/lib/task-warnings.js";
import { nullValueHint, separatorHint } from "@volley/engine/runtime/text/csv-hints.js";
import { requireText } from "@volley/engine/runtime/text/file-signatures.js";
import { formatRow } from "@volley/engine/runtime/text/format-row.js";
import { canonicalEncoding, singleByteDecoder } from "@volley/engine/runtime/text/text-encodings.js";
import { converterTo } from "@volley/engine/schema/convert.js";
import { decimalColumnType, decimalText, unscaledDecimal } from "@volley/engine/schema/decimal.js";
import {
  describeIssue,
  fieldSchema,
  isZodSchema,
  onlyStatesTypes,
  typeOfSchema,
} from "@volley/engine/schema/from-zod.js";
import { TypeInference } from "@volley/engine/schema/infer.js";
import { toJsonValue } from "@volley/engine/schema/json-values.js";
import { parseJson } from "@volley/engine/schema/parse-json.js";
import { requireStorable } from "@volley/engine/schema/storable.js";
import { tickOf, ticksOfTime, timeReader } from "@volley/engine/schema/stored-times.js";
import { isTemporal } from "@volley/engine/schema/stored-type.js";
import { formatScalar, textParser } from "@volley/engine/schema/text-values.js";
import {
  combineTypes,
  completeType,
  containsKind,
  describeKind,
  isNumeric,
  typeOfPart,
  typeOfStored,
  UNKNOWN_TYPE,
} from "@volley/engine/schema/type.js";
import {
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
import { checkedPayload, withChecksum } from "@volley/storage/checksum.js";
import { requirePeer } from "@volley/storage/require-peer.js";
import { CsvQuotes } from "./csv-quotes.js";
import { localPathOf, readFile, readFileRange, readObject, writeObject } from "./files.js";
import { legacyCalendarError, legacyCalendarLimit } from "./legacy-calendar.js";
import { mergeRanges } from "./merged-ranges.js";
import { addTaskMetrics, deferTermination } from "./native-code.js";
import { partitionDirectory } from "./partition-directory.js";
import { discardAccumulatorUpdates } from "./preview.js";
import { userFunctionError } from "./user-function-error.js";
import { deserialize, partitionOfKey, serialize } from "./values.js";

export {
  addTaskMetrics,
  bytesOf,
  CsvQuotes,
  canonicalEncoding,
  checkedPayload,
  childPath,
  combineTypes,
  compareKeys,
  completeType,
  containsKind,
  converterTo,
  decimalColumnType,
  decimalText,
  deferTermination,
  defineErrors,
  describeIssue,
  describeKind,
  describeValueAt,
  deserialize,
  discardAccumulatorUpdates,
  entriesOf,
  estimateSize,
  fieldOf,
  fieldSchema,
  formatRow,
  formatScalar,
  isNumeric,
  isRecord,
  isTemporal,
  isUnicode,
  isValidDate,
  isZodSchema,
  KeyMap,
  keysEqual,
  kindOf,
  legacyCalendarError,
  legacyCalendarLimit,
  localPathOf,
  mergeRanges,
  nullValueHint,
  onlyStatesTypes,
  parseJson,
  partitionDirectory,
  partitionOfKey,
  readFile,
  readFileRange,
  readObject,
  reorderedKeys,
  requirePeer,
  requireStorable,
  requireText,
  separatorHint,
  serialize,
  showValue,
  singleByteDecoder,
  TypeInference,
  textParser,
  tickOf,
  ticksOfTime,
  timeReader,
  toJsonValue,
  typeOfPart,
  typeOfSchema,
  typeOfStored,
  UNKNOWN_TYPE,
  unscaledDecimal,
  userFunctionError,
  warnOnce,
  withChecksum,
  withRetries,
  writeObject,
};
