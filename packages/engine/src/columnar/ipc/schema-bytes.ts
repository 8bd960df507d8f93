import { BoundedMap } from "../../lib/bounded-map.js";
import { type ColumnType, typeKey } from "../column-type.js";
import { encodeSchema } from "./arrow-schema.js";

/** Size of the cache of encoded schemas, which is keyed by row types. Most blocks of a job share a schema. */
const SCHEMAS_MAX = 256;
const schemas = new BoundedMap<string, Uint8Array>(SCHEMAS_MAX);

/** Returns the schema message for a block with these row types. For `indexBytes`, see BlockSchema. */
export function schemaBytes(
  variants: readonly ColumnType[],
  isFlat: boolean,
  indexBytes?: readonly number[],
): Uint8Array {
  const key = variants.map(typeKey).join(";") + (isFlat ? "" : ";") + (indexBytes?.join() ?? "");
  return schemas.getOrCreate(key, () => encodeSchema({ variants, isFlat, ...(indexBytes && { indexBytes }) }));
}
