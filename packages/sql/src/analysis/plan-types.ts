/** Decodes the types in the result of `json_serialize_plan`. */

import {
  decimalOf,
  listType,
  mapType,
  type ScalarId,
  type SqlType,
  scalarType,
  structType,
} from "../types/sql-type.js";

export interface PlanType {
  readonly id: string;
  readonly type_info?: {
    readonly alias?: string;
    readonly width?: number;
    readonly scale?: number;
    readonly child_type?: PlanType;
    readonly child_types?: readonly PlanField[];
  };
}

export interface PlanField {
  readonly first?: string;
  readonly second: PlanType;
}

export function typeOf({ id, type_info: info = {} }: PlanType): SqlType {
  const fields = ({ child_types = [] }: NonNullable<PlanType["type_info"]>) =>
    child_types.map(({ first = "", second }) => ({ name: first, type: typeOf(second) }));
  if (id === "DECIMAL") return decimalOf({ precision: info.width ?? 0, scale: info.scale ?? 0 });
  if (info.alias === "JSON") return scalarType("VARCHAR", "JSON");
  if (id === "STRUCT") return structType(fields(info));
  if (id === "TUPLE" || id === "UNION") return { ...structType(fields(info)), id };
  if (id === "MAP") {
    const [key, value] = fields(info.child_type?.type_info ?? {});
    return mapType(key?.type ?? scalarType("UNKNOWN"), value?.type ?? scalarType("UNKNOWN"));
  }
  if (info.child_type !== undefined) return listType(typeOf(info.child_type));
  if (id === "TIMESTAMP WITH TIME ZONE") return scalarType("TIMESTAMP_TZ", id);
  if (id === "TIMESTAMPTZ_NS") return scalarType("TIMESTAMP_TZ_NS", id);
  return id === "NULL" ? scalarType("SQLNULL") : scalarType(id as ScalarId);
}
