/**
 * Prints a frame as SQL. This is the only place that nests the queries of DataFrames. The SQL of a node depends only on the
 * types of its inputs, so each is written and bound alone, with a row of nulls in place of each input.
 */

import { VolleyError } from "volley";
import { restoreTypes } from "../analysis/collations.js";
import { GENERATED_PREFIX, quoteName, withTables } from "../base/sql-text.js";
import { hasTrait } from "../expression/footprint.js";
import { type Bound, literal } from "../expression/node.js";
import { Resolver, rowOfNulls, type TypeContext, type TypedInput } from "../expression/resolve.js";
import { TABLE_FUNCTION } from "../logical/builder.js";
import { containsVariant, encode } from "../types/exchange-encoding.js";
import type { QueryParameter } from "../types/parameters.js";
import type { Field } from "../types/sql-type.js";
import {
  type DistinctFrame,
  type Frame,
  framesIn,
  inputsOf,
  type JoinFrame,
  ownFootprint,
  type ScanFrame,
  wholeFootprint,
} from "./node.js";
import { filteredParses } from "./parsed-columns.js";

/** The alias of the input of `dropDuplicates`. By it, ties.ts finds the calls of `first` that need an order. */
export const DUPLICATES = `${GENERATED_PREFIX}duplicates`;

export interface PrintContext extends TypeContext {
  /** Like `describe`, and remembered by the session. With `hasText`, it first checks what the user's SQL calls and reads. */
  describeStep(sql: string, parameters: readonly QueryParameter[], hasText: boolean): Promise<Field[]>;
}

/** Returns the SQL of a node from that of its inputs. */
interface Write {
  (...inputs: string[]): string;
  /** For a SELECT: returns the same query, in which DuckDB moves no filter below the values at some positions. */
  readonly pinning?: (positions: ReadonlySet<number>) => Write;
}

interface PrintedFrame {
  readonly write: Write;
  /** The columns, by their ids. */
  readonly fields: Field[];
}

/** Returns the query that takes the place of a scan. */
export type WriteScan = (scan: ScanFrame) => string;

/** Reads the table of a scan under another name. */
export function namedScan(table: string, { stored }: ScanFrame): string {
  return `SELECT * FROM ${table} AS ${table}(${stored.map(({ name }) => quoteName(name)).join(", ")})`;
}

/** Reads a row of nulls in place of a table, for a query that is only bound. */
export const nullScan: WriteScan = ({ stored }) => {
  const items = stored.map(({ name, type }) => {
    const value = `CAST(NULL AS ${type.sql})`;
    return `${containsVariant(type) ? encode(value, type) : value} AS ${quoteName(name)}`;
  });
  return `SELECT ${restoreTypes(stored)} FROM (SELECT ${items.join(", ")})`;
};

/** It remembers its results, which are valid until the type of a parameter changes. Calls must not overlap. */
export class Printer {
  readonly #context: PrintContext;
  readonly #steps = new Map<Frame, PrintedFrame>();

  constructor(context: PrintContext) {
    this.#context = context;
  }

  /** Binds a frame and returns its columns, by their ids. */
  async fields(frame: Frame): Promise<Field[]> {
    if (!this.#steps.has(frame)) {
      for (const each of framesIn(frame)) this.#steps.set(each, this.#steps.get(each) ?? (await this.#bind(each)));
    }
    return (this.#steps.get(frame) as PrintedFrame).fields;
  }

  /** Returns the whole query of a frame, with the shared queries that it reads. */
  async print(root: Frame, writeScan?: WriteScan): Promise<string> {
    await this.fields(root);
    const frameToSql = new Map<Frame, string>();
    const sqlOf = (frame: Frame) => frameToSql.get(frame) as string;
    const nameToShared = new Map<string, string>();
    const frameToParses = filteredParses(root);
    for (const frame of framesIn(root)) {
      const { write: plain } = this.#steps.get(frame) as PrintedFrame;
      const parses = frameToParses.get(frame);
      const write = (parses && plain.pinning?.(parses)) ?? plain;
      const replaced = frame.kind === "scan" ? writeScan?.(frame) : undefined;
      frameToSql.set(frame, replaced ?? write(...inputsOf(frame).map(sqlOf)));
      if (frame.kind === "shared") nameToShared.set(frame.name, sqlOf(frame.input));
    }
    const definitions = Array.from(nameToShared, ([name, sql]) => `${name} AS MATERIALIZED (${sql})`);
    return definitions.length === 0 ? sqlOf(root) : `WITH ${definitions.join(", ")} SELECT * FROM (${sqlOf(root)})`;
  }

  /** Returns the resolver of expressions over some frames. */
  async resolver(inputs: readonly { readonly frame: Frame; readonly side?: string }[]): Promise<Resolver> {
    const typed: TypedInput[] = [];
    for (const { frame, side } of inputs) typed.push({ fields: await this.fields(frame), side });
    return new Resolver(typed, this.#context);
  }

  async #bind(frame: Frame): Promise<PrintedFrame> {
    const inputs: TypedInput[] = inputsOf(frame).map((input, index) => ({
      fields: (this.#steps.get(input) as PrintedFrame).fields,
      side: frame.kind === "join" ? ["left", "right"][index] : undefined,
    }));
    try {
      return await this.#bindWith(frame, inputs);
    } catch (error) {
      if (!VolleyError.is(error) || inputs.length === 0) throw error;
      // SQL cannot name every type that an input may have. If the node itself is wrong, this throws its error.
      const real: TypedInput[] = [];
      for (const [index, input] of inputsOf(frame).entries()) {
        const { parameters } = wholeFootprint(input);
        real.push({ ...(inputs[index] as TypedInput), sql: await this.print(input, nullScan), parameters });
      }
      return this.#bindWith(frame, real);
    }
  }

  async #bindWith(frame: Frame, inputs: readonly TypedInput[]): Promise<PrintedFrame> {
    const standIns = () => inputs.map(({ fields, sql }) => sql ?? rowOfNulls(fields));
    const resolver = new Resolver(inputs, this.#context);
    const write = await this.#writer(frame, resolver, standIns);
    if (frame.kind === "scan")
      return { write, fields: await this.#context.describeStep(rowOfNulls(frame.stored), [], false) };
    const [input] = inputs;
    if (input !== undefined && /^(limit|shared|distinct|watermark)$/.test(frame.kind))
      return { write, fields: [...input.fields] };
    // A text node was checked when it was built.
    const footprint = ownFootprint(frame);
    const hasText = frame.kind !== "text" && hasTrait(footprint, "text");
    if (frame.kind === "join" && !hasText && inputs.every(({ sql }) => sql === undefined))
      return { write, fields: await this.#joinedFields(frame, inputs, resolver) };
    const fields = await this.#context.describeStep(write(...standIns()), resolver.parametersOf(footprint), hasText);
    return { write, fields };
  }

  /** Binds a join without the columns that it only passes on. A chain of joins would bind each of those in every step. */
  async #joinedFields(frame: JoinFrame, inputs: readonly TypedInput[], resolver: Resolver): Promise<Field[]> {
    const passed = frame.values.map((value) => (value.kind === "column" ? resolver.columnType(value) : undefined));
    const isComputed = (_: unknown, index: number) => passed[index] === undefined;
    const values = [...frame.values.filter(isComputed), literal("NULL")];
    const columns = values.map((_, index) => ({ name: `c${index}`, id: `c${index}` }));
    const footprint = ownFootprint({ ...frame, values });
    const isRead = ({ name }: Field) => footprint.columns.has(name.toLowerCase());
    const standIns = () => inputs.map(({ fields }) => rowOfNulls(fields.filter(isRead)));
    const write = await this.#writer({ ...frame, values, columns }, resolver, standIns);
    const bound = await this.#context.describeStep(write(...standIns()), resolver.parametersOf(footprint), false);
    const computed = bound.values();
    return frame.columns.map(({ id }, index) => ({
      name: id,
      type: passed[index] ?? (computed.next().value as Field).type,
    }));
  }

  async #writer(frame: Frame, resolver: Resolver, standIns: () => string[]): Promise<Write> {
    const named = (sql: string, index: number) => `${sql} AS ${quoteName(frame.columns[index]?.id ?? "")}`;
    const selectList = async (values: readonly Bound[]) => (await resolver.all(values)).map(named);
    const allOf = async (conditions: readonly Bound[]) => `(${(await resolver.all(conditions)).join(") AND (")})`;
    switch (frame.kind) {
      case "scan":
        return () => `SELECT ${restoreTypes(frame.stored)} FROM ${TABLE_FUNCTION}(${frame.table})`;
      case "select": {
        const { input, values, conditions, columns } = frame;
        // A star binds faster than a list of the same columns.
        const keepsAll = input.columns.every(({ id }, index) => {
          const value = values[index];
          return value?.kind === "column" && value.id === id && columns[index]?.id === id;
        });
        const first = keepsAll ? input.columns.length : 0;
        const computed = await resolver.all(values.slice(first));
        const where = conditions.length === 0 ? "" : ` WHERE ${await allOf(conditions)}`;
        const pinning = (positions: ReadonlySet<number>) => (rows: string) => {
          const items = computed.map((sql, at) =>
            named(positions.has(first + at) ? `unnest([${sql}])` : sql, first + at),
          );
          return `SELECT ${(keepsAll ? ["*", ...items] : items).join(", ")} FROM (${rows})${where}`;
        };
        return Object.assign(pinning(new Set()), { pinning });
      }
      case "aggregate": {
        const items = await selectList(frame.values);
        const keys = (await resolver.all(frame.keys)).join(", ");
        // Over no rows, Spark has no row for the grand total.
        const groups = frame.grouping === "" ? keys : `${frame.grouping} (${keys}) HAVING count(*) > 0`;
        return (rows) => `SELECT ${items.join(", ")} FROM (${rows}) GROUP BY ${keys === "" ? "()" : groups}`;
      }
      case "distinct":
        return (rows) => distinctRows(frame, (this.#steps.get(frame.input) as PrintedFrame).fields, rows);
      case "join": {
        const items = await selectList(frame.values);
        const on = frame.conditions.length === 0 ? "TRUE" : await allOf(frame.conditions);
        return (left, right) =>
          `SELECT ${items.join(", ")} FROM (${left}) AS "left" ${frame.how.toUpperCase()} JOIN (${right}) AS "right" ON ${on}`;
      }
      case "set": {
        // DuckDB nests a chain of unions only if it has brackets.
        const continues =
          frame.left.kind === "set" && frame.left.operator === frame.operator && frame.operator.startsWith("UNION");
        return (left, right) => `${continues ? left : `(${left})`} ${frame.operator} (${right})`;
      }
      case "sort": {
        const keys = await resolver.all(frame.keys);
        return (rows) => `SELECT * FROM (${rows}) ORDER BY ${keys.join(", ")}`;
      }
      case "limit":
        return (rows) => `SELECT * FROM (${rows}) ${frame.clause} ${frame.count}`;
      case "watermark":
        return (rows) => rows;
      case "shared":
        return () => `SELECT * FROM ${frame.name}`;
      case "text": {
        // As common tables, the inputs follow DuckDB's own scoping rules.
        const withInputs = (body: string, inputs: readonly string[]) => {
          const tables = frame.inputs.map(({ name }, index) => ({ name, sql: inputs[index] as string }));
          return tables.length === 0 ? `SELECT * FROM (${body})` : withTables(tables, body);
        };
        if (!hasTrait(frame.footprint, "placeholder")) return (...rows) => withInputs(frame.sql, rows);
        const inputs = standIns();
        const enclose = (sql: string) => withInputs(sql, inputs);
        const body = await this.#context.specialize(frame.sql, enclose, resolver.parametersOf(frame.footprint));
        return (...rows) => withInputs(body, rows);
      }
    }
  }
}

/** With a grouping, DuckDB reads only the columns that a later step uses, and each task removes duplicates before a shuffle. */
function distinctRows({ keys }: DistinctFrame, fields: readonly Field[], rows: string): string {
  if (keys.length === fields.length) return `SELECT DISTINCT * FROM (${rows})`;
  const items = fields.map(({ name, type }) => {
    if (keys.includes(name)) return quoteName(name);
    // ties.ts casts each value to the type of its column, which DuckDB refuses for that of NULL.
    return `${type.id === "SQLNULL" ? "NULL" : `first(${quoteName(name)})`} AS ${quoteName(name)}`;
  });
  return `SELECT ${items.join(", ")} FROM (${rows}) AS ${DUPLICATES} GROUP BY ${keys.map(quoteName).join(", ")}`;
}
