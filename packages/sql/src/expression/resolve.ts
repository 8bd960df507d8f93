/**
 * Writes the SQL of bound expressions, operands first. DuckDB says what type an operand has: it binds the operand alone,
 * against a row of nulls. The operands of all expressions that are waiting at the same time are bound in one query.
 */

import { setImmediate } from "node:timers/promises";
import { GENERATED_PREFIX, quoteName } from "../base/sql-text.js";
import { OPERATIONS, writeCall } from "../spark/function-table.js";
import { literalOperand, Operand, parameterOperand, UNKNOWN } from "../spark/operand.js";
import type { QueryParameter } from "../types/parameters.js";
import { childType, type Field, listType, mapType, type SqlType, structType } from "../types/sql-type.js";
import { combineFootprints, type Footprint, footprintOf, hasTrait } from "./footprint.js";
import { type Bound, type CallNode, type ColumnNode, type FragmentNode, interpolate, type LambdaNode } from "./node.js";
import { keyOf } from "./session-memory.js";

/** A column takes the place of a longer operand when the calls around it are bound, which would each bind it again. */
const REBOUND_LENGTH_MAX = 1000;

/** The columns of an input, by their ids. */
export interface TypedInput {
  readonly fields: readonly Field[];
  readonly side?: string | undefined;
  /** The query to bind against. By default, it is a row of nulls. */
  readonly sql?: string | undefined;
  /** The names of the parameters in `sql`. */
  readonly parameters?: ReadonlySet<string>;
}

/** The questions that only DuckDB can answer. */
export interface TypeContext {
  readonly timeZone: string;
  parameter(name: string): QueryParameter;
  /** Binds a query and returns its columns. */
  describe(sql: string, parameters: readonly QueryParameter[]): Promise<Field[]>;
  /** Replaces the placeholders in the user's SQL. `enclose` returns a query that contains it. */
  specialize(sql: string, enclose: (sql: string) => string, parameters: readonly QueryParameter[]): Promise<string>;
  /** The types of operands that earlier actions of the session have found. */
  readonly types: { get(key: string): SqlType | undefined; set(key: string, type: SqlType): void };
}

interface Request {
  readonly sql: string;
  readonly footprint: Footprint;
}

export function rowOfNulls(fields: readonly Field[]): string {
  return `SELECT ${fields.map(({ name, type }) => `NULL::${type.sql} AS ${quoteName(name)}`).join(", ") || "NULL"}`;
}

function columnSql({ id, side }: Pick<ColumnNode, "id" | "side">): string {
  return side === undefined ? quoteName(id) : `${quoteName(side)}.${quoteName(id)}`;
}

export class Resolver {
  readonly #inputs: readonly TypedInput[];
  readonly #context: TypeContext;
  readonly #longOperandToType = new Map<Bound, SqlType>();
  #batch: { readonly requests: Request[]; readonly fields: Promise<Field[]> } | undefined;

  constructor(inputs: readonly TypedInput[], context: TypeContext) {
    this.#inputs = inputs;
    this.#context = context;
  }

  all(nodes: readonly Bound[]): Promise<string[]> {
    return inOrder(nodes.map((node) => this.sql(node)));
  }

  /** Returns the parameters of a query that has this footprint, and reads the inputs. */
  parametersOf(footprint: Footprint): QueryParameter[] {
    const names = new Set([...footprint.parameters, ...this.#inputs.flatMap(({ parameters = [] }) => [...parameters])]);
    return Array.from(names, (name) => this.#context.parameter(name));
  }

  async sql(node: Bound): Promise<string> {
    switch (node.kind) {
      case "column":
        return columnSql(node);
      case "parameter":
        return `$${node.name}`;
      case "literal":
        return node.sql;
      case "call":
        return (await this.#call(node)).sql;
      case "window": {
        const [window] = await this.all(node.operands.slice(-1));
        const operands = await inOrder(node.operands.slice(0, -1).map((operand) => this.operand(operand)));
        return writeCall(node.name, operands, window);
      }
      case "template":
        return node.write(...(await this.all(node.operands)));
      case "lambda":
        return this.#lambda(node);
      case "fragment":
        return this.#fragment(node);
    }
  }

  /** Returns the SQL of an expression with its type. */
  async operand(node: Bound): Promise<Operand> {
    const { timeZone } = this.#context;
    if (node.kind === "parameter") return parameterOperand(this.#context.parameter(node.name), timeZone);
    const constant = node.kind === "literal" ? literalOperand(node.sql, timeZone) : undefined;
    if (constant !== undefined) return constant;
    const sql = await this.sql(node);
    const footprint = footprintOf(node);
    const known = node.kind === "column" ? this.columnType(node) : await this.#typeWithStandIns(node);
    const type = known ?? (await this.#typeOf({ sql, footprint }));
    // An input has a query of its own if SQL could not name a type.
    if (sql.length > REBOUND_LENGTH_MAX && this.#inputs.every((input) => input.sql === undefined))
      this.#longOperandToType.set(node, type);
    return new Operand(sql, withoutArrays(type), { name: nameOf(node), hasSubquery: hasTrait(footprint, "subquery") });
  }

  /** Binds an expression with a column in place of each long operand. Returns undefined if it has none. */
  async #typeWithStandIns(root: Bound): Promise<SqlType | undefined> {
    if (this.#longOperandToType.size === 0) return undefined;
    const fields: Field[] = [];
    const shorten = (node: Bound): Bound => {
      const type = this.#longOperandToType.get(node);
      if (type === undefined) return "operands" in node ? { ...node, operands: node.operands.map(shorten) } : node;
      const name = `${GENERATED_PREFIX}operand${this.#inputs.length}_${fields.length}_`;
      fields.push({ name, type });
      return { kind: "column", id: name };
    };
    const short = shorten(root);
    if (fields.length === 0) return undefined;
    const resolver = new Resolver([...this.#inputs, { fields }], this.#context);
    return resolver.#typeOf({ sql: await resolver.sql(short), footprint: footprintOf(short) });
  }

  /** The type of the result is UNKNOWN, unless the entry can tell it. */
  async #call({ name, operands: nodes }: CallNode<Bound>): Promise<Operand> {
    const { resultType } = OPERATIONS[name];
    const isTerm = (node: Bound): node is CallNode<Bound> =>
      resultType !== undefined && node.kind === "call" && OPERATIONS[node.name].resultType !== undefined;
    const operands = await inOrder(nodes.map((node) => (isTerm(node) ? this.#call(node) : this.operand(node))));
    return new Operand(writeCall(name, operands), resultType?.(...operands) ?? UNKNOWN);
  }

  async #lambda(node: LambdaNode<Bound>): Promise<string> {
    const operands = await this.all(node.operands);
    const footprint = combineFootprints(node.operands.map(footprintOf));
    const variables = Object.entries(node.variables(...operands));
    const fields = await inOrder(
      variables.map(async ([name, sql]) => ({ name, type: await this.#typeOf({ sql, footprint }) })),
    );
    // These variables hide any outer ones of the same names.
    const outer = this.#inputs.map((input) => ({
      ...input,
      fields: input.fields.filter((field) => !fields.some(({ name }) => name === field.name)),
    }));
    return node.write(...operands, await new Resolver([...outer, { fields }], this.#context).sql(node.body));
  }

  async #fragment(node: FragmentNode): Promise<string> {
    const sql = `(${interpolate(node.parts, await this.all(node.operands))})`;
    const footprint = footprintOf(node);
    if (!hasTrait(node.footprint, "placeholder")) return sql;
    return this.#context.specialize(sql, (written) => this.#select([written], footprint), this.parametersOf(footprint));
  }

  columnType({ id, side }: ColumnNode): SqlType | undefined {
    for (const input of this.#inputs) {
      const field = input.side === side ? input.fields.find(({ name }) => name === id) : undefined;
      if (field !== undefined) return field.type;
    }
    return undefined;
  }

  async #typeOf(request: Request): Promise<SqlType> {
    const { types } = this.#context;
    const key = keyOf(this.#select([request.sql], request.footprint), this.parametersOf(request.footprint));
    const known = types.get(key);
    if (known !== undefined) return known;
    this.#batch ??= this.#startBatch();
    const { requests, fields } = this.#batch;
    const index = requests.push(request) - 1;
    const { type } = (await fields)[index] as Field;
    types.set(key, type);
    return type;
  }

  #startBatch() {
    const requests: Request[] = [];
    const bindAll = async () => {
      await setImmediate();
      this.#batch = undefined;
      const select = (some: readonly Request[]) => {
        const items = some.map(({ sql }) => sql);
        const footprint = combineFootprints(some.map((request) => request.footprint));
        return this.#context.describe(this.#select(items, footprint), this.parametersOf(footprint));
      };
      // An operand with a star may be several columns.
      if (!requests.some(({ footprint }) => hasTrait(footprint, "star"))) return select(requests);
      return inOrder(requests.map(async (request) => (await select([request]))[0] as Field));
    };
    return { requests, fields: bindAll() };
  }

  /** Returns a query in which the items bind. Grouped by all columns, it takes aggregates as well as other items. */
  #select(items: readonly string[], footprint: Footprint): string {
    const isRead = ({ name }: Field) => hasTrait(footprint, "star") || footprint.columns.has(name.toLowerCase());
    const tables = this.#inputs.map(({ fields, side, sql = rowOfNulls(fields.filter(isRead)) }) =>
      side === undefined ? `(${sql})` : `(${sql}) AS ${quoteName(side)}`,
    );
    const keys = this.#inputs.flatMap(({ fields, side }) =>
      fields.filter(isRead).map(({ name }) => columnSql({ id: name, side })),
    );
    const grouping = hasTrait(footprint, "aggregate") && keys.length > 0 ? ` GROUP BY ${keys.join(", ")}` : "";
    return `SELECT ${items.join(", ")} FROM ${tables.join(", ")}${grouping}`;
  }
}

/** Waits for all, and throws the error of the first that has one. No query then outlives its action. */
async function inOrder<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  const results = await Promise.allSettled(promises);
  return results.map((result) => {
    if (result.status === "rejected") throw result.reason;
    return result.value;
  });
}

function nameOf(node: Bound): string | undefined {
  if (node.kind === "column") return node.name;
  const field = node.kind === "call" && node.name === "field" ? node.operands[1] : undefined;
  return field?.kind === "literal" ? literalOperand(field.sql, "UTC")?.known.text : undefined;
}

/** For Spark's functions, an array of a fixed length is a list. */
function withoutArrays(type: SqlType): SqlType {
  if (type.id === "ARRAY" || type.id === "LIST") return listType(withoutArrays(childType(type)));
  if (type.id === "MAP") return mapType(withoutArrays(childType(type, 0)), withoutArrays(childType(type, 1)));
  return type.id === "STRUCT"
    ? structType(type.children.map((field) => ({ ...field, type: withoutArrays(field.type) })))
    : type;
}
