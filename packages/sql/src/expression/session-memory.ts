/** What DuckDB has said about the steps of earlier queries. Later actions of the session reuse it for equal steps. */

import { createHash } from "node:crypto";
import { inspect } from "node:util";
import type { QueryParameter } from "../types/parameters.js";
import type { Field, SqlType } from "../types/sql-type.js";

/** The number of characters that a session remembers of each kind. A step usually has a few thousand. */
const MAX_REMEMBERED_LENGTH = 2 ** 22;

/** Identifies a query that reads no table. A value can decide a type, as the number of places does in `round`. */
export function keyOf(sql: string, parameters: readonly QueryParameter[]): string {
  const values = parameters.map(({ name, type, value }) => [name, type.sql, value]);
  const printed = inspect(values, { depth: null, maxArrayLength: null, maxStringLength: null });
  return createHash("sha256").update(sql).update(printed).digest("base64");
}

/** A map that empties itself when it has grown too large. */
class Remembered<Value> {
  readonly #keyToValue = new Map<string, Value>();
  #length = 0;

  get(key: string): Value | undefined {
    return this.#keyToValue.get(key);
  }

  set(key: string, value: Value): void {
    if (this.#length > MAX_REMEMBERED_LENGTH) {
      this.#keyToValue.clear();
      this.#length = 0;
    }
    this.#keyToValue.set(key, value);
    this.#length += key.length + JSON.stringify(value).length;
  }

  async getOrCompute(key: string, compute: () => Promise<Value>): Promise<Value> {
    const known = this.get(key);
    if (known !== undefined) return known;
    const value = await compute();
    this.set(key, value);
    return value;
  }
}

export class SessionMemory {
  readonly types = new Remembered<SqlType>();
  readonly columns = new Remembered<Field[]>();
  /** The user's SQL without its placeholders. */
  readonly specialized = new Remembered<string>();
}

const sessionToMemory = new WeakMap<object, SessionMemory>();

/** `settings` stands for the session. */
export function memoryOf(settings: object): SessionMemory {
  const memory = sessionToMemory.get(settings) ?? new SessionMemory();
  sessionToMemory.set(settings, memory);
  return memory;
}
