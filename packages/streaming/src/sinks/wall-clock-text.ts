/** A Date is an instant, and is written with a "Z". This spells days and local times as `write.json` of a DataFrame does. */

import type { RDD } from "volley";
import { CallSite } from "volley/extend";
import { exactIsoText } from "volley/internal";
import { asStoredDate, declareRowType, isRecord, isValidDate, rowTypeOf, type ValueType } from "volley/schema";

/** Returns the rows with text in place of the values that their declared type says are days or local times. */
export async function withWallClockText(rdd: RDD<unknown>): Promise<RDD<unknown>> {
  const type = await rowTypeOf(rdd, { site: new CallSite("fileSink"), signal: undefined });
  const textType = typeAsText(type);
  if (textType === type) return rdd;
  return declareRowType(rdd.map(valueAsText.bind(undefined, type) as never), () => textType);
}

function isWallClock(type: ValueType): boolean {
  return type.kind === "date" && (type.stored === "date" || type.stored?.startsWith("local_timestamp") === true);
}

/** Returns the type itself if it has no day or local time. */
function typeAsText(type: ValueType): ValueType {
  if (isWallClock(type)) return { kind: "string", isNullable: true, isOptional: true };
  if (type.kind === "list") {
    const item = typeAsText(type.item);
    return item === type.item ? type : { ...type, item };
  }
  if (type.kind === "map") {
    const key = typeAsText(type.key);
    const value = typeAsText(type.value);
    return key === type.key && value === type.value ? type : { ...type, key, value };
  }
  if (type.kind !== "struct") return type;
  const fields = type.fields.map((field) => ({ ...field, type: typeAsText(field.type) }));
  return fields.every((field, at) => field.type === type.fields[at]?.type) ? type : { ...type, fields };
}

function valueAsText(type: ValueType, value: unknown): unknown {
  if (type.kind === "date" && isWallClock(type)) {
    const date = asStoredDate(value);
    const text = isValidDate(date) ? exactIsoText(date) : value;
    if (typeof text !== "string") return value;
    return type.stored === "date"
      ? text.replace(/T.*/, "")
      : text.replace("T", " ").replace(/(?:\.0+|(\.\d*?[1-9])0*)Z?$/, "$1");
  }
  if (type.kind === "list" && Array.isArray(value)) return value.map((item) => valueAsText(type.item, item));
  if (type.kind === "map" && value instanceof Map)
    return new Map([...value].map(([key, item]) => [valueAsText(type.key, key), valueAsText(type.value, item)]));
  if (type.kind !== "struct" || !isRecord(value)) return value;
  const row = { ...value };
  for (const { name, type: fieldType } of type.fields) {
    if (Object.hasOwn(row, name)) row[name] = valueAsText(fieldType, row[name]);
  }
  return row;
}
