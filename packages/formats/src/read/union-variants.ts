/**
 * A file stores a union of objects with the fields of all of them, so a row has null for the fields of the other variants. This
 * restores the variant before zod sees the row, which would otherwise accept the first one that allows those nulls.
 */

import { fieldOf, isRecord, type StructType, typeOfPart, type ValueType } from "volley/schema";

export function hasVariants(type: ValueType): boolean {
  if (type.kind === "list") return hasVariants(type.item);
  if (type.kind === "map") return hasVariants(type.value);
  return (
    type.kind === "struct" && (type.variants !== undefined || type.fields.some((field) => hasVariants(field.type)))
  );
}

/** Returns the value without the empty fields that its variants lack. It is unchanged where no variant fits. */
export function withoutOtherVariants(value: unknown, type: ValueType): unknown {
  if (type.kind === "list" && Array.isArray(value)) return value.map((item) => withoutOtherVariants(item, type.item));
  if (type.kind === "map" && value instanceof Map)
    return new Map(Array.from(value, ([key, item]) => [key, withoutOtherVariants(item, type.value)]));
  if (!isRecord(value) || (type.kind !== "struct" && type.kind !== "map")) return value;
  const own = type.kind === "struct" && type.variants ? type.variants.find((variant) => fits(value, variant)) : type;
  if (own === undefined) return value;
  const entries = Object.entries(value).flatMap(([name, field]) => {
    const declared = typeOfPart(own, { name });
    if (!isAbsent(field)) return [[name, withoutOtherVariants(field, declared)]];
    if (own.kind === "map") return [[name, field]];
    return hasField(own, name) && declared.isNullable === true ? [[name, null]] : [];
  });
  return Object.fromEntries(entries);
}

function fits(record: Record<string, unknown>, variant: StructType): boolean {
  const hasOnlyOwnFields =
    variant.otherFields === "kept" ||
    Object.keys(record).every((name) => isAbsent(record[name]) || hasField(variant, name));
  const hasLiterals = (variant.literals ?? []).every(({ name, values }) => {
    const field = fieldOf(record, name);
    return isAbsent(field) || values.includes(field);
  });
  const hasRequiredFields = variant.fields.every(
    ({ name, type }) => !isAbsent(fieldOf(record, name)) || type.isNullable === true || type.isOptional === true,
  );
  return hasOnlyOwnFields && hasLiterals && hasRequiredFields;
}

function hasField({ fields }: StructType, name: string): boolean {
  return fields.some((field) => field.name === name);
}

function isAbsent(value: unknown): boolean {
  return value === null || value === undefined;
}
