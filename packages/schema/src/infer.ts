/**
 * Infers a type from values. The result does not depend on the order of the values, except for the order of fields.
 *
 * Short arrays of one length are tracked element by element. They become a list if the elements have a common type, and
 * a tuple otherwise, as `["a", 1]` does.
 */

import { VolleyError } from "volley";
import { describeRecord, describeValueAt } from "volley/internal";
import { hasNanoseconds, temporalAdvice, temporalTypeOfValue } from "./temporal-columns.js";
import { tupleType, UNKNOWN_TYPE, type ValueType } from "./type.js";
import { childPath, kindOf } from "./values.js";

/** Longer arrays are always lists. */
const TUPLE_LENGTH_MAX = 16;
/** The nesting limit of Arrow's C++ reader. It also ends the recursion for circular rows. */
const DEPTH_MAX = 64;

/** The kinds of numbers and of bigints, by their `width`. */
const NUMBER_KINDS = ["int32", "safeint", "number"] as const;
const WIDEST = 2;
/** The types of PlainDates, of PlainDateTimes and of instants. Each also holds the values of those before it, in UTC. */
const TIME_TYPES = [
  { kind: "date", stored: "date" },
  { kind: "date", stored: "local_timestamp_us" },
  { kind: "date" },
] as const;

/** What is known about the values at one path. `example` is one of them, for error messages. */
type Summary = { readonly example: unknown } & (
  | { readonly kind: "null" | "unsupported" | "string" | "boolean" | "bytes" }
  /** `width` is an index of `TIME_TYPES`. */
  | { readonly kind: "date"; width: number; hasNanoseconds: boolean }
  | { readonly kind: "number" | "bigint"; width: number }
  | { readonly kind: "struct"; readonly fields: Map<string, Summary> }
  /** Arrays that have all had the same length so far. */
  | { readonly kind: "tuple"; readonly elements: Summary[] }
  | { readonly kind: "list"; item: Summary }
  | { readonly kind: "map"; key: Summary; value: Summary }
  /** Values of different types. This is an error only if it is still part of the final type. */
  | { readonly kind: "mixed"; readonly other: unknown }
);

const NULL: Summary = { kind: "null", example: null };

/** The options of `TypeInference`. */
export interface InferenceOptions {
  /** Begins the message of an error, such as "toArrow". */
  readonly subject: string;
  /** Whether whole numbers are `int32` or `safeint`. By default, every number has the kind `number`. */
  readonly integers?: boolean;
  /** Whether the values are rows. Rows that are short arrays of one length are tuples, whatever their elements. */
  readonly isRow?: boolean;
  /** Whether Temporal values are the timestamps of SQL, which have microseconds. The clock gives them nanoseconds. */
  readonly roundsTemporal?: boolean;
}

/**
 * Finds the common type of values. A field that is always null is `unknown`, and one with bigints and whole numbers is
 * a bigint.
 *
 * @example new TypeInference({ subject: "save" }).addAll([{ id: 1 }, { id: null, tags: ["a"] }]).type()
 */
export class TypeInference {
  readonly #options: InferenceOptions;
  #summary = NULL;

  constructor(options: InferenceOptions) {
    this.#options = options;
  }

  /**
   * Widens the type to include the values.
   *
   * @throws INVALID_DATA if a value is circular
   */
  addAll(values: Iterable<unknown>): this {
    for (const value of values) this.#summary = this.#add(this.#summary, value, 0, "");
    return this;
  }

  /**
   * Returns the type of the values so far.
   *
   * @throws INVALID_DATA if the values of a field have no common type, or no column can hold one of them
   */
  type(): ValueType {
    return this.#typeOf(this.#summary, "");
  }

  /** Updates the summary in place where possible, because it runs for every value. `column` is the outermost field. */
  #add(known: Summary, value: unknown, depth: number, column: string): Summary {
    if (value === null || value === undefined || known.kind === "mixed") return known;
    if (depth > DEPTH_MAX) throw this.#invalid(column, value, ": it is circular or nested too deeply");
    const kind = kindOf(value) ?? "unsupported";
    let summary = known.kind === "null" ? emptySummary(value) : known;
    if (summary.kind === "tuple" && kind === "list") {
      const { elements } = summary;
      if (Array.isArray(value) && value.length === elements.length) {
        for (const [i, element] of elements.entries()) elements[i] = this.#add(element, value[i], depth + 1, column);
        return summary;
      }
      summary = { kind: "list", item: itemOf(summary, true), example: summary.example };
    }
    if (summary.kind !== kind) return merge(summary, emptySummary(value), true);
    if (summary.kind === "number" || summary.kind === "bigint") {
      if (summary.width < WIDEST) summary.width = Math.max(summary.width, widthOf(value as number | bigint));
    } else if (summary.kind === "date") {
      this.#addTime(summary, value);
    } else if (summary.kind === "struct") {
      const { fields } = summary;
      for (const [name, field] of Object.entries(value))
        fields.set(name, this.#add(fields.get(name) ?? NULL, field, depth + 1, column || name));
    } else if (summary.kind === "list") {
      for (const item of value as Iterable<unknown>) summary.item = this.#add(summary.item, item, depth + 1, column);
    } else if (summary.kind === "map") {
      for (const [key, item] of value as Map<unknown, unknown>) {
        summary.key = this.#add(summary.key, key, depth + 1, column);
        summary.value = this.#add(summary.value, item, depth + 1, column);
      }
    }
    return summary;
  }

  #addTime(summary: Summary & { kind: "date" }, value: unknown): void {
    if (summary.width < WIDEST) summary.width = Math.max(summary.width, widthOfTime(value));
    if (value instanceof Date || this.#options.roundsTemporal !== true)
      summary.hasNanoseconds ||= hasNanoseconds(value);
  }

  #typeOf(summary: Summary, path: string): ValueType {
    const { integers = false, isRow = false } = this.#options;
    switch (summary.kind) {
      case "null":
        return UNKNOWN_TYPE;
      case "number":
        return { kind: integers ? NUMBER_KINDS[summary.width]! : "number" };
      case "date":
        return { ...TIME_TYPES[summary.width]!, ...(summary.hasNanoseconds && { isWide: true }) };
      case "bigint":
        return { kind: "bigint", isWide: summary.width === WIDEST };
      case "struct": {
        const fields = [...summary.fields].map(([name, of]) => ({
          name,
          type: this.#typeOf(of, childPath(path, name)),
        }));
        return { kind: "struct", fields };
      }
      case "tuple":
      case "list": {
        // A pair such as [1n, 2] keeps both types, unless its numbers are to be integers anyway.
        const item = itemOf(summary, integers);
        if (summary.kind === "tuple" && ((isRow && path === "") || (summary.elements.length > 1 && hasMixed(item))))
          return tupleType(summary.elements.map((element, i) => this.#typeOf(element, childPath(path, String(i)))));
        return { kind: "list", item: this.#typeOf(item, `${path}[]`) };
      }
      case "map": {
        const key = this.#typeOf(summary.key, `${path}[].key`);
        return { kind: "map", key, value: this.#typeOf(summary.value, `${path}[].value`) };
      }
      case "mixed": {
        const problem = `, but also ${describeRecord(summary.example)}, which has another type; map them to one type first`;
        throw this.#invalid(path, summary.other, problem);
      }
      case "unsupported": {
        const name = (summary.example as object).constructor?.name;
        const problem =
          temporalAdvice(summary.example) ?? `columns have no type for ${name} values; convert them first`;
        throw this.#invalid(path, summary.example, `, but ${problem}`);
      }
      default:
        return { kind: summary.kind };
    }
  }

  #invalid(path: string, value: unknown, problem: string): VolleyError {
    const { subject, isRow = false } = this.#options;
    const place = path === "" && !isRow ? `the value is ${describeRecord(value)}` : describeValueAt(path, value);
    return new VolleyError("INVALID_DATA", `${subject}: ${place}${problem}`);
  }
}

function emptySummary(example: unknown): Summary {
  const kind = kindOf(example) ?? "unsupported";
  if (Array.isArray(example) && example.length > 0 && example.length <= TUPLE_LENGTH_MAX)
    return { kind: "tuple", elements: Array.from(example, () => NULL), example };
  if (kind === "number" || kind === "bigint") return { kind, width: widthOf(example as number | bigint), example };
  if (kind === "date") return { kind, width: widthOfTime(example), hasNanoseconds: false, example };
  if (kind === "list") return { kind, item: NULL, example };
  if (kind === "map") return { kind, key: NULL, value: NULL, example };
  return kind === "struct" ? { kind, fields: new Map(), example } : { kind, example };
}

function widthOfTime(value: unknown): number {
  const type = temporalTypeOfValue(value);
  return type === "PlainDate" || type === "PlainDateTime" ? Number(type === "PlainDateTime") : WIDEST;
}

function widthOf(value: number | bigint): number {
  if (typeof value === "bigint") return BigInt.asIntN(64, value) === value ? 0 : WIDEST;
  return value === (value | 0) ? 0 : Number.isSafeInteger(value) ? 1 : WIDEST;
}

/** The common summary of the elements of a list or tuple. */
function itemOf(summary: Summary & { kind: "list" | "tuple" }, widens: boolean): Summary {
  return summary.kind === "list" ? summary.item : summary.elements.reduce((a, b) => merge(a, b, widens), NULL);
}

/** Covers both summaries without modifying them. With `widens`, whole numbers may join bigints. */
function merge(a: Summary, b: Summary, widens: boolean): Summary {
  if (a.kind === "mixed" || b.kind === "null") return a;
  if (b.kind === "mixed" || a.kind === "null") return b;
  const merged = mergeContainers(a, b, widens) ?? mergeScalars(a, b, widens);
  return merged ?? { kind: "mixed", example: a.example, other: b.example };
}

/** Arrays of one length stay a tuple: `[1, "a"]` and `[2, "b"]`. With `[3]`, they become a list. */
function mergeContainers(a: Summary, b: Summary, widens: boolean): Summary | undefined {
  const { example } = a;
  if (a.kind === "tuple" && b.kind === "tuple" && a.elements.length === b.elements.length)
    return { kind: "tuple", elements: a.elements.map((element, i) => merge(element, b.elements[i]!, widens)), example };
  if ((a.kind === "tuple" || a.kind === "list") && (b.kind === "tuple" || b.kind === "list"))
    return { kind: "list", item: merge(itemOf(a, widens), itemOf(b, widens), widens), example };
  if (a.kind === "map" && b.kind === "map")
    return { kind: "map", key: merge(a.key, b.key, widens), value: merge(a.value, b.value, widens), example };
  if (a.kind !== "struct" || b.kind !== "struct") return undefined;
  const fields = new Map(a.fields);
  for (const [name, field] of b.fields) fields.set(name, merge(fields.get(name) ?? NULL, field, widens));
  return { kind: "struct", fields, example };
}

function mergeScalars(a: Summary, b: Summary, widens: boolean): Summary | undefined {
  if (a.kind === "date" && b.kind === "date")
    return { ...a, width: Math.max(a.width, b.width), hasNanoseconds: a.hasNanoseconds || b.hasNanoseconds };
  if (a.kind === "date" || b.kind === "date") return undefined;
  if (!("width" in a && "width" in b)) return a.kind === b.kind ? a : undefined;
  if (a.kind === b.kind) return a.width < b.width ? b : a;
  const [number, bigint] = a.kind === "number" ? [a, b] : [b, a];
  return widens && number.width < WIDEST ? bigint : undefined;
}

function hasMixed(summary: Summary): boolean {
  if (summary.kind === "struct") return [...summary.fields.values()].some(hasMixed);
  if (summary.kind === "tuple") return summary.elements.some(hasMixed);
  if (summary.kind === "map") return hasMixed(summary.key) || hasMixed(summary.value);
  return summary.kind === "list" ? hasMixed(summary.item) : summary.kind === "mixed";
}
