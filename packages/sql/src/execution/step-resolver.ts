/**
 * Replaces the placeholders of a query one step at a time. The SQL of a DataFrame contains that of its inputs, but its types
 * depend only on their columns. So each step is resolved with a row of nulls in place of each input, and later actions reuse
 * the result while those columns are the same. Whatever else can change the SQL of a step must be part of `#keyOf`.
 */

import { createHash } from "node:crypto";
import { inspect } from "node:util";
import { VolleyError } from "volley";
import { GENERATED_PREFIX, quoteName } from "../base/sql-text.js";
import { TABLE_FUNCTION } from "../logical/builder.js";
import type { Action } from "../sources/table.js";
import { SPARK_TEXT, TYPED } from "../spark/placeholders.js";
import { specialize, type TypedQuery } from "../spark/specialize.js";
import type { QueryParameter } from "../types/parameters.js";
import type { Field } from "../types/sql-type.js";

/** What the generated names in the queries of one action stand for. */
export interface StepContext extends Pick<TypedQuery, "columnsOfTable"> {
  readonly action: Action;
  /** Replaces all placeholders but the typed operations. */
  expand(sql: string): Promise<string>;
  /** Adds the definitions of the shared queries that a query reads. */
  withShared(sql: string): string;
  parametersIn(sql: string): QueryParameter[];
  /** Checks and binds a query. `varies` is whether it reads the clock or draws random numbers. */
  bind(sql: string): Promise<{ columns: Field[]; varies: boolean }>;
}

interface ResolvedSteps {
  readonly sql: string;
  readonly columns: Field[];
  readonly varies: boolean;
}

interface Step {
  /** The whole query, without placeholders. */
  readonly sql: string;
  /** The same with the stand-ins of its inputs. It has the same columns. */
  readonly alone: string;
  /** Whether an input that `alone` leaves out reads the clock or draws random numbers. */
  readonly hasVaryingInput: boolean;
}

/** The number of characters of SQL that a session remembers. A step usually has a few thousand. */
const MAX_REMEMBERED_LENGTH = 2 ** 23;
/** The names whose numbers differ from action to action. */
const NUMBERED = new RegExp(String.raw`\$${GENERATED_PREFIX}p\d+_|${TABLE_FUNCTION}\((\d+)\)`, "g");

interface Derived {
  readonly sql: string;
  readonly varies?: boolean;
}

interface Remembered extends Derived {
  /** The numbered names of the step for which `sql` was computed, in their order there. */
  readonly names: readonly string[];
}

const sessionToMemory = new WeakMap<object, { readonly results: Map<string, Remembered>; length: number }>();

export class StepResolver {
  readonly #context: StepContext;
  /** The queries that others may contain, the longest first. */
  readonly #inputs: string[] = [];
  /** For the query that reads a shared one, that shared query. */
  readonly #readerToShared = new Map<string, string>();
  readonly #steps = new Map<string, Step>();
  readonly #resolved = new Map<string, ResolvedSteps>();

  constructor(context: StepContext) {
    this.#context = context;
  }

  /** Registers the query of a DataFrame. One without placeholders is simply a part of the next step. */
  addInput(sql: string): void {
    const isStep = sql.includes(TYPED) || sql.includes(SPARK_TEXT) || this.#readerToShared.has(sql);
    if (!isStep || this.#inputs.includes(sql)) return;
    this.#inputs.push(sql);
    this.#inputs.sort((a, b) => b.length - a.length);
  }

  addShared(reader: string, sql: string): void {
    this.#readerToShared.set(reader, sql);
    this.addInput(reader);
    this.addInput(sql);
  }

  /** Must be called when the type of a parameter has changed. */
  reset(): void {
    this.#steps.clear();
    this.#resolved.clear();
  }

  /** Binds a query, and returns it with the shared queries that it reads, and without placeholders. */
  async resolve(query: string): Promise<ResolvedSteps> {
    const known = this.#resolved.get(query);
    if (known !== undefined) return known;
    const whole = this.#context.withShared(query);
    try {
      const step = await this.#step(whole);
      return await this.#bound(query, step);
    } catch (error) {
      if (!VolleyError.is(error) || !this.#inputs.some((input) => whole.includes(`(${input})`))) throw error;
      // SQL cannot name every type that an input may have. If the query itself is wrong, this throws its error.
      const sql = await this.#specialize(whole);
      return this.#bound(query, { sql, alone: sql, hasVaryingInput: false });
    }
  }

  async #bound(query: string, { sql, alone, hasVaryingInput }: Step): Promise<ResolvedSteps> {
    const { columns, varies } = await this.#context.bind(alone);
    const resolved = { sql, columns, varies: varies || hasVaryingInput };
    this.#resolved.set(query, resolved);
    return resolved;
  }

  async #step(query: string): Promise<Step> {
    const known = this.#steps.get(query);
    if (known !== undefined) return known;
    const shared = this.#readerToShared.get(query);
    const step = shared === undefined ? await this.#newStep(query) : { ...(await this.#step(shared)), sql: query };
    this.#steps.set(query, step);
    return step;
  }

  async #newStep(query: string): Promise<Step> {
    const standInToSql = new Map<string, string>();
    let own = query;
    let hasVaryingInput = false;
    for (const input of this.#inputs) {
      if (input.length >= own.length || !own.includes(`(${input})`)) continue;
      const step = await this.#step(input);
      const nulls = await this.#rowOfNulls(step.alone);
      hasVaryingInput ||= step.hasVaryingInput || nulls.varies === true;
      const standIn = `(${nulls.sql} /* ${GENERATED_PREFIX}input ${standInToSql.size} */)`;
      standInToSql.set(standIn, `(${step.sql})`);
      own = own.replaceAll(`(${input})`, () => standIn);
    }
    const alone = await this.#specialize(own);
    let sql = alone;
    for (const [standIn, input] of standInToSql) {
      // Without this check, a stand-in that had been rewritten would silently take the place of the rows.
      if (!sql.includes(standIn)) throw new VolleyError("SQL_UNSUPPORTED", "an input is part of an expression");
      sql = sql.replaceAll(standIn, () => input);
    }
    return { sql, alone, hasVaryingInput };
  }

  #rowOfNulls(sql: string): Promise<Derived> {
    return this.#remember("columns", sql, async () => {
      const { columns, varies } = await this.#context.bind(sql);
      const items = columns.map(({ name, type }) => `NULL::${type.sql} AS ${quoteName(name)}`);
      return { sql: `SELECT ${items.join(", ")}`, varies };
    });
  }

  async #specialize(query: string): Promise<string> {
    const { action, expand, parametersIn, columnsOfTable, bind } = this.#context;
    const { timeZone } = action.settings;
    const sql = await expand(query);
    if (!sql.includes(TYPED)) return sql;
    const specialized = await this.#remember("operations", sql, async () => ({
      sql: await specialize(action.analyzer, { sql, timeZone, parameters: parametersIn(sql), columnsOfTable, bind }),
    }));
    return specialized.sql;
  }

  /** Returns the SQL that `compute` derives from a step, or has derived from an equal step of the session. */
  async #remember(kind: "columns" | "operations", step: string, compute: () => Promise<Derived>): Promise<Derived> {
    const { settings } = this.#context.action;
    const memory = sessionToMemory.get(settings) ?? { results: new Map<string, Remembered>(), length: 0 };
    sessionToMemory.set(settings, memory);
    const names = [...new Set(step.match(NUMBERED))];
    const key = `${kind} ${this.#keyOf(step, names)}`;
    const known = memory.results.get(key);
    if (known !== undefined) {
      const oldToNew = new Map(known.names.map((name, index) => [name, names[index]]));
      return { ...known, sql: known.sql.replace(NUMBERED, (name) => oldToNew.get(name) ?? name) };
    }
    const derived = await compute();
    if (memory.length > MAX_REMEMBERED_LENGTH) {
      memory.results.clear();
      memory.length = 0;
    }
    memory.results.set(key, { ...derived, names });
    memory.length += key.length + derived.sql.length;
    return derived;
  }

  #keyOf(step: string, names: readonly string[]): string {
    const { parametersIn, columnsOfTable } = this.#context;
    const nameToIndex = new Map(names.map((name, index) => [name, index]));
    const text = step.replace(NUMBERED, (name, table: string | undefined) => {
      const columns = table === undefined ? [] : columnsOfTable(Number(table));
      return `\0${JSON.stringify([nameToIndex.get(name), columns.map((column) => [column.name, column.type.sql])])}`;
    });
    // A value can decide a type, as the number of places does in `round`.
    const values = parametersIn(step).map(({ type, value }) => [type.sql, value]);
    const printed = inspect(values, { depth: null, maxArrayLength: null, maxStringLength: null });
    return createHash("sha256").update(text).update(printed).digest("base64");
  }
}
