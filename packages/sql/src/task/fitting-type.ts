/** Finds the type to advise for a column of text that a scan has rejected. Numbers and times stay so if they can. */

import { anyScalar, isDateOrTimestamp, withScalars } from "../types/changed-values.js";
import { canBeMisread, isMisread } from "../types/misread-text.js";
import {
  decimalOf,
  INSTANT,
  isInteger,
  isNumeric,
  isZoned,
  PRECISE_INSTANT,
  type SqlType,
  scalarType,
} from "../types/sql-type.js";
import type { KernelConnection } from "./kernel.js";
import type { TextCheck } from "./text-conversions.js";

const TEXT = scalarType("VARCHAR");
const DOUBLE = scalarType("DOUBLE");
const WIDE_DECIMAL = decimalOf({ precision: 38, scale: 18 });

/** Returns the types that can take the place of a scalar, in the order of preference. */
function widerTypes(type: SqlType): SqlType[] {
  if (isInteger(type)) return [scalarType("BIGINT"), scalarType("HUGEINT"), DOUBLE, WIDE_DECIMAL];
  if (type.id === "DECIMAL") return [WIDE_DECIMAL, DOUBLE];
  if (isNumeric(type)) return [DOUBLE, WIDE_DECIMAL];
  if (isZoned(type)) return [PRECISE_INSTANT];
  return isDateOrTimestamp(type) ? [scalarType("TIMESTAMP"), INSTANT, scalarType("TIMESTAMP_NS"), PRECISE_INSTANT] : [];
}

/** Returns the column's type, with each scalar widened until it holds all of its values in `table`. */
export async function fittingType(
  { type, text, asText, format, isInferred }: TextCheck,
  table: string,
  connection: KernelConnection,
): Promise<SqlType> {
  if (format !== undefined) return TEXT;
  const candidates: { path: string; scalar: SqlType; misfit: string }[] = [];
  withScalars(type, (own, path) => {
    for (const scalar of own.id === "BLOB" ? [] : [own, ...widerTypes(own)]) {
      const target = withScalars(asText, (other, place) => (place === path ? scalar : other));
      // A declared DOUBLE rounds silently, so it is advised only if it changes no value.
      const test = (value: string, read: SqlType) =>
        read.id === "VARCHAR" && canBeMisread(scalar)
          ? isMisread(value, scalar, isInferred || scalar === DOUBLE)
          : undefined;
      candidates.push({ path, scalar, misfit: anyScalar("text", asText, target, test) ?? "FALSE" });
    }
    return own;
  });
  const items = [...candidates.map(({ misfit }) => `bool_or(${misfit})`), "count(*)"];
  const result = await connection.run(`SELECT ${items.join(", ")} FROM (SELECT ${text} AS text FROM ${table})`);
  const [misfits = []] = await result.getRows();
  const fitting = candidates.filter((_, index) => misfits[index] !== true);
  return withScalars(type, (_, path) => fitting.find((candidate) => candidate.path === path)?.scalar ?? TEXT);
}
