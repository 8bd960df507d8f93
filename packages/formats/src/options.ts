/** Validates the options of the formats. */

import { Accumulator, type BadRecordsOption, type FileFormat, VolleyError } from "volley";
import { canonicalEncoding, isZodSchema, showValue, type ZodSchema } from "volley/extend";
import { csvCharacters } from "./csv/csv-characters.js";

const READ_OPTIONS = ["schema", "badRecords"];
const SAVE_OPTIONS = ["schema", "partitionBy", "compression"];

/** The names of each format's options, apart from `minPartitions`, `mode` and `signal`. */
export const FORMAT_OPTIONS: Readonly<Record<"read" | "save", Readonly<Record<FileFormat, readonly string[]>>>> = {
  read: {
    csv: [...READ_OPTIONS, "encoding", "header", "sep", "quote", "escape", "nullValue", "multiLine"],
    json: [...READ_OPTIONS, "encoding"],
    parquet: [...READ_OPTIONS, "columns"],
    arrow: [...READ_OPTIONS, "columns"],
  },
  save: {
    csv: [...SAVE_OPTIONS, "header", "sep", "nullValue"],
    json: SAVE_OPTIONS,
    parquet: SAVE_OPTIONS,
    arrow: SAVE_OPTIONS,
  },
};

/** The options that the user passed to `method`. */
export class GivenOptions {
  readonly method: string;
  readonly #values: Readonly<Record<string, unknown>>;

  constructor(method: string, values: object) {
    this.method = method;
    this.#values = values as Record<string, unknown>;
  }

  schema(): ZodSchema | undefined {
    const isValid = (value: unknown) => value === undefined || isZodSchema(value);
    return this.#get("schema", undefined, isValid, "a schema of zod 4, such as z.object({ id: z.number() })");
  }

  badRecords(): BadRecordsOption {
    const isValid = (value: unknown) =>
      value === "fail" || value === "skip" || (value instanceof Accumulator && Array.isArray(value.copy().value));
    return this.#get<BadRecordsOption>("badRecords", "fail", isValid, '"fail", "skip" or a collectionAccumulator');
  }

  flag(name: "header" | "multiLine" | "singleFile", fallback = true): boolean {
    return this.#get(name, fallback, (value) => typeof value === "boolean", "true or false");
  }

  /** Returns the canonical name, or undefined for UTF-8. */
  encoding(): string | undefined {
    const isValid = (value: unknown) => typeof value === "string" && canonicalEncoding(value) !== undefined;
    const expected = 'the name of an encoding, such as "utf-16" or "windows-1252"';
    const encoding = canonicalEncoding(this.#get("encoding", "utf-8", isValid, expected));
    if (encoding === "utf-8") return undefined;
    this.#get("nullValue", "", (value) => /^\p{ASCII}*$/u.test(String(value)), "ASCII unless the encoding is UTF-8");
    return encoding;
  }

  names(name: "columns" | "partitionBy"): readonly string[] | undefined {
    const isValid = (value: unknown) =>
      value === undefined ||
      (Array.isArray(value) && value.every((item) => typeof item === "string") && new Set(value).size === value.length);
    return this.#get<readonly string[] | undefined>(name, undefined, isValid, "an array of distinct names")?.slice();
  }

  compression<C extends string>(allowed: readonly C[]): C | undefined {
    const isValid = (value: unknown) => value === undefined || allowed.includes(value as C);
    return this.#get("compression", undefined, isValid, allowed.map((compression) => `"${compression}"`).join(" or "));
  }

  csvCharacters(): { sep: string; quote: string; escape: string; nullValue: string } {
    return csvCharacters(this.#values, this.method);
  }

  invalid(problem: string): VolleyError {
    return new VolleyError("INVALID_ARGUMENT", `${this.method}: ${problem}`);
  }

  #get<T>(name: string, fallback: T, isValid: (value: unknown) => boolean, expected: string): T {
    const value = this.#values[name] === undefined ? fallback : this.#values[name];
    if (isValid(value)) return value as T;
    throw this.invalid(`${name} must be ${expected}, not ${showValue(value)}`);
  }
}
