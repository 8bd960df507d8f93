/** Rejects a schema that a destination cannot store, so that a job fails before it starts. */

import { VolleyError } from "volley";
import { describeKind, isNested, type ValueType } from "./type.js";
import { childPath } from "./values.js";

/** Something that rows are written to. */
export interface Destination {
  /** Its name in messages, such as "Parquet". */
  readonly name: string;
  /** "text" holds scalars of any kind, "json" also nested values, and "columns" values of one type per field. */
  readonly holds: "text" | "json" | "columns";
  /** Whether "columns" include objects without fields. */
  readonly hasEmptyStructs?: boolean;
  /** Whether "columns" include free-form JSON, as which an object without fields is then stored too. */
  readonly hasJson?: boolean;
}

/**
 * Checks the output type of a schema. With a `path`, it is the type of that field instead of the row.
 *
 * @throws INVALID_ARGUMENT, naming the first field that the destination cannot store
 * @example requireStorable("save", typeOfSchema(schema, "out"), { name: "CSV", holds: "text" })
 */
export function requireStorable(method: string, type: ValueType, destination: Destination, path = ""): void {
  const problem = path === "" ? rowProblem(type, destination) : fieldProblem(type, destination);
  if (problem !== undefined) {
    const what = path === "" ? "the rows of the schema, each of which is" : `field ${JSON.stringify(path)}, which is`;
    const advice = path === "" ? "Use a schema of objects" : "Change its type in the schema, or leave it out";
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${method}: ${destination.name} cannot store ${what} ${problem}. ${advice}`,
    );
  }
  const check = (child: ValueType, at: string) => requireStorable(method, child, destination, at);
  if (type.kind === "struct") {
    for (const field of type.fields) check(field.type, childPath(path, field.name));
  }
  if (type.kind === "list") check(type.item, `${path}[]`);
  if (type.kind === "map") {
    check(type.key, `${path}[].key`);
    check(type.value, `${path}[].value`);
  }
}

function rowProblem(type: ValueType, destination: Destination): string | undefined {
  if (destination.holds === "json" || type.kind === "unknown") return fieldProblem(type, { name: "", holds: "json" });
  const isObject = type.kind === "struct" ? type.isTuple !== true : type.kind === "map" && type.isObject === true;
  return isObject ? undefined : describeType(type);
}

function fieldProblem(type: ValueType, { holds, hasEmptyStructs, hasJson }: Destination): string | undefined {
  if (type.kind === "unknown") {
    if (type.isJson === true && hasJson === true) return undefined;
    if (type.opaque !== undefined) return type.hasToJson === true ? undefined : type.opaque;
    const kinds = type.alternatives ?? [];
    const isStorable = holds === "json" || (holds === "text" ? !kinds.some(isNested) : kinds.length < 2);
    return isStorable ? undefined : kinds.map(describeKind).join(" or ");
  }
  if (holds === "text" && isNested(type.kind)) return describeType(type);
  const isEmpty = type.kind === "struct" && type.fields.length === 0 && type.otherFields !== "kept";
  return isEmpty && holds === "columns" && hasEmptyStructs !== true && hasJson !== true
    ? "an object without fields"
    : undefined;
}

function describeType(type: ValueType): string {
  if (type.kind === "struct" && type.isTuple === true) return "a tuple";
  if (type.kind === "list" && type.isSet === true) return "a Set";
  return describeKind(type.kind === "map" && type.isObject === true ? "struct" : type.kind);
}
