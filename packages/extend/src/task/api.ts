/** The part of `volley/extend` that is available both on the driver and in tasks. */

import { defineErrors } from "@volley/engine/lib/errors.js";
import { hashKey } from "@volley/engine/lib/hash.js";
import { KeyMap } from "@volley/engine/lib/key-map.js";
import { keysEqual } from "@volley/engine/lib/keys-equal.js";
import { compareValues as compareKeys } from "@volley/engine/lib/ordering.js";
import { showValue } from "@volley/engine/lib/show-value.js";
import { estimateSize } from "@volley/engine/lib/size-estimate.js";
import { requireText } from "@volley/engine/runtime/text/file-signatures.js";
import { formatRow } from "@volley/engine/runtime/text/format-row.js";
import { readFile, readFileRange, readObject, writeObject } from "./files.js";
import { partitionDirectory } from "./partition-directory.js";
import { discardAccumulatorUpdates } from "./preview.js";
import { requirePeer } from "./require-peer.js";
import { userFunctionError } from "./user-function-error.js";
import { deserialize, partitionOfKey, serialize } from "./values.js";

export {
  compareKeys,
  defineErrors,
  deserialize,
  discardAccumulatorUpdates,
  estimateSize,
  formatRow,
  hashKey,
  KeyMap,
  keysEqual,
  partitionDirectory,
  partitionOfKey,
  readFile,
  readFileRange,
  readObject,
  requirePeer,
  requireText,
  serialize,
  showValue,
  userFunctionError,
  writeObject,
};
