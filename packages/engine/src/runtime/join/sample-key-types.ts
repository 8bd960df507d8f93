/** Finds the key types of an input of a join. Only its first batch is examined, so the cost does not grow with the rows. */

import type { BatchView } from "../../columnar/types.js";
import { hasPairs, keysOf } from "../../kernels/hash/pair-columns.js";
import { KEY_TYPE_LENGTH_MAX, KEY_TYPES_MAX, MANY_TYPES, typeOfKey } from "../../lib/keys/key-types.js";
import type { TaskIo } from "../task/task-io.js";

const SAMPLED_KEYS = 32;
const TYPES_PER_INPUT_MAX = 4;

/** Adds the types to the task's report, unless it has those of this input. */
export function sampleKeyTypes(io: TaskIo, site: number, input: number, batch: BatchView): void {
  const { keyTypes } = io.state;
  if (batch.rowCount === 0 || keyTypes.some((known) => known.site === site && known.input === input)) return;
  const types = typesOf(batch);
  if (keyTypes.length + types.length <= KEY_TYPES_MAX) {
    for (const type of types) keyTypes.push({ site, input, type });
  }
}

function typesOf(batch: BatchView): string[] {
  // The hash tables read such keys without decoding them.
  if (hasPairs(batch) && (batch.dictionaryStrings?.(0) ?? batch.strings?.(0)) !== undefined) return ["string"];
  const keys = keysOf(batch);
  const count = Math.min(keys.length, SAMPLED_KEYS);
  const types = new Set<string>();
  for (let sample = 0; sample < count; sample++) {
    const type = typeOfKey(keys[Math.floor((sample * keys.length) / count)]);
    if (type !== undefined) types.add(type.slice(0, KEY_TYPE_LENGTH_MAX));
  }
  return types.size > TYPES_PER_INPUT_MAX ? [MANY_TYPES] : [...types];
}
