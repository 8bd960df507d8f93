/**
 * Replaces the typed operations of a query by the SQL for the types of their operands.
 *
 * DuckDB's binder finds those types. In a copy of the query, each operand passes through a struct whose only field has a
 * numbered name, and the bound plan shows the type of every such struct. An operation can change the type of its result,
 * as a division of decimals does, so this repeats until the SQL stays the same. Most queries need one round.
 */

import { VolleyError } from "volley";
import type { Analyzer } from "../analysis/analyzer.js";
import { boundPlan, constantsOf, type StandIns } from "../analysis/bound-plan.js";
import { type PlanField, typeOf } from "../analysis/plan-types.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import { findAll } from "../logical/syntax-tree.js";
import { bindParameters, type QueryParameter } from "../types/parameters.js";
import { decimalOf, isInteger, type SqlType, scalarType } from "../types/sql-type.js";
import { ZONE_AFTER_TIME } from "./casts.js";
import { type Operand, type TypedOperation, UNKNOWN } from "./operands.js";
import { cutAtCalls, joinPieces, type Pieces, type Placeholder, STAND_IN, TYPED, unquoted } from "./placeholders.js";
import { TYPED_OPERATIONS } from "./typed-operations.js";

export interface TypedQuery {
  readonly sql: string;
  readonly parameters: readonly QueryParameter[];
  readonly timeZone: string;
  readonly columnsOfTable: StandIns["columnsOfTable"];
  /** Binds a query as it is, and throws its error. */
  readonly bind: (sql: string) => Promise<unknown>;
}

const PROBE = `${GENERATED_PREFIX}type`;

export async function specialize(analyzer: Analyzer, query: TypedQuery): Promise<string> {
  if (!query.sql.includes(TYPED)) return query.sql;
  const writer = new QueryWriter(query);
  const constants = await constantsOf(analyzer, bindParameters(query.parameters));
  const standIns = { constants, columnsOfTable: query.columnsOfTable };
  let sql = writer.write();
  for (let round = 0; round <= 2 * writer.operationCount + 2; round++) {
    const probes = new Map<string, string>();
    const text = writer.write(probes);
    const plan = await boundPlan(analyzer, text, standIns);
    if (plan === undefined && writer.usesStandIns) break;
    if (plan === undefined) {
      writer.usesStandIns = true;
      continue;
    }
    const found = probedTypes(plan);
    // The binder has evaluated some constants, such as the argument of a table function, so they are not in the plan.
    for (const [name, probe] of probes) {
      if (found.has(name)) continue;
      const own = probedTypes(await boundPlan(analyzer, `SELECT ${probe}`, standIns)).get(name);
      if (own !== undefined) found.set(name, own);
    }
    if (!writer.learn(found)) continue;
    const previous = sql;
    sql = writer.write();
    if (sql === previous && !text.includes(STAND_IN)) return sql;
  }
  await query.bind(sql);
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "the types of some operands cannot be determined. Compute the keys of GROUP BY in a subquery, and refer to them by name",
  );
}

/** One call of an operation. */
interface Call {
  readonly operation: TypedOperation;
  readonly operands: readonly Pieces[];
  /** Calls with the same text share their probes, so that an expression still equals its copy in GROUP BY. */
  readonly textId: number;
  readonly position: number;
}

class QueryWriter {
  /** Set once the probes have failed to bind. See `TypedOperation.mayNotBind`. */
  usesStandIns = false;
  readonly #pieces: Pieces;
  readonly #parameters: ReadonlyMap<string, QueryParameter>;
  readonly #timeZone: string;
  readonly #calls = new Map<Placeholder, Call>();
  readonly #textToId = new Map<string, number>();
  /** The probes whose text has other types in other places. Each place then has a probe of its own. */
  readonly #ambiguous = new Set<string>();
  #types = new Map<string, SqlType>();

  constructor({ sql, parameters, timeZone }: TypedQuery) {
    this.#timeZone = timeZone;
    this.#pieces = cutAtCalls(sql, TYPED);
    this.#parameters = new Map(parameters.map((parameter) => [`$${parameter.name}`, parameter]));
  }

  get operationCount(): number {
    return this.#calls.size;
  }

  /** Returns the query for the types that are known. With `probes`, it has probes, which are added there by name. */
  write(probes?: Map<string, string>): string {
    return joinPieces(this.#pieces, (call) => this.#writeCall(call, probes).sql);
  }

  /** Returns false if some probes have several types, and the round has to be repeated. */
  learn(found: ReadonlyMap<string, ReadonlyMap<string, SqlType>>): boolean {
    const ambiguous = [...found].filter(([name, types]) => types.size > 1 && !name.includes("at"));
    for (const [name] of ambiguous) this.#ambiguous.add(name);
    if (ambiguous.length > 0) return false;
    this.#types = new Map([...found].map(([name, types]) => [name, [...types.values()][0] ?? UNKNOWN]));
    return true;
  }

  #callOf(placeholder: Placeholder): Call {
    const known = this.#calls.get(placeholder);
    if (known !== undefined) return known;
    const strings = placeholder.operands.map((pieces) =>
      joinPieces(pieces, (inner) => `#${this.#callOf(inner).textId}`),
    );
    const text = strings.join().toLowerCase().replaceAll('"', "").replace(/\w+\./g, "");
    const textId = this.#textToId.get(text) ?? this.#textToId.size;
    this.#textToId.set(text, textId);
    const name = unquoted(strings[0] ?? "");
    if (!Object.hasOwn(TYPED_OPERATIONS, name))
      throw new VolleyError("SQL_UNSUPPORTED", "a query cannot call Volley's internal functions");
    const operation = TYPED_OPERATIONS[name as keyof typeof TYPED_OPERATIONS];
    const call = { operation, operands: placeholder.operands.slice(1), textId, position: this.#calls.size };
    this.#calls.set(placeholder, call);
    return call;
  }

  #writeCall(placeholder: Placeholder, probes: Map<string, string> | undefined): Operand {
    const { operation, operands: written, textId, position } = this.#callOf(placeholder);
    const own: string[] = [];
    const operands = written.map((pieces, index): Operand => {
      const inner = operation.resultType && onlyCall(pieces);
      if (inner && this.#callOf(inner).operation.resultType) return this.#writeCall(inner, probes);
      const sql = joinPieces(pieces, (call) => this.#writeCall(call, probes).sql);
      const constant = this.#constant(sql);
      if (constant !== undefined) return constant;
      const shared = `${PROBE}${textId}_${index}`;
      const name = this.#ambiguous.has(shared) ? `${shared}at${position}` : shared;
      const type = this.#types.get(name) ?? UNKNOWN;
      if (probes === undefined) return { sql, type };
      const probe = `struct_extract(struct_pack(${name} := ${operation.typedBy?.(sql) ?? sql}), '${name}')`;
      probes.set(name, probe);
      own.push(probe);
      return { sql: operation.typedBy ? sql : probe, type };
    });
    const anyIsNull = (values: readonly string[]) => values.map((value) => `${value} IS NULL`).join(" OR ");
    if (operation.isComparison && own.length > 0) return { sql: `(${anyIsNull(own)})`, type: UNKNOWN };
    const standsIn = this.usesStandIns && operation.mayNotBind && own.length > 0 && operands[0]?.type === UNKNOWN;
    const sql = standsIn ? STAND_IN : operation.write(...operands);
    const unused = own.filter((probe) => !sql.includes(probe));
    const type = operation.resultType?.(...operands) ?? UNKNOWN;
    return { sql: unused.length === 0 ? sql : `(CASE WHEN ${anyIsNull(unused)} THEN NULL ELSE ${sql} END)`, type };
  }

  #text(sql: string, value: string): Operand {
    return {
      sql,
      type: scalarType("VARCHAR"),
      hasFixedOffset: this.#timeZone === "UTC" || ZONE_AFTER_TIME.test(value),
    };
  }

  /** Constants need no probe, which would also keep DuckDB from converting them freely. */
  #constant(sql: string): Operand | undefined {
    const parameter = this.#parameters.get(sql);
    if (parameter?.value === null || /^null$/i.test(sql)) return { sql, type: scalarType("SQLNULL") };
    if (typeof parameter?.value === "string") return { ...this.#text(sql, parameter.value), isParameter: true };
    if (parameter !== undefined) {
      const { type, value } = parameter;
      return { sql, type, isParameter: true, integer: isInteger(type) ? BigInt(value as number | bigint) : undefined };
    }
    if (/^'[^']*(''[^']*)*'$/.test(sql)) return this.#text(sql, sql.slice(1, -1));
    const [, whole, fraction] = /^-?(?=\.?\d)0*(\d*)(?:\.(\d*))?$/.exec(sql) ?? [];
    if (whole === undefined || whole.length + (fraction?.length ?? 0) > MAX_CONSTANT_DIGITS) return undefined;
    const integer = fraction === undefined ? BigInt(sql) : undefined;
    if (integer !== undefined && BigInt.asIntN(64, integer) === integer)
      return { sql, type: scalarType(BigInt.asIntN(32, integer) === integer ? "INTEGER" : "BIGINT"), integer };
    const scale = fraction?.length ?? 0;
    return { sql, type: decimalOf({ precision: Math.max(1, whole.length + scale), scale }) };
  }
}

/** DuckDB reads a longer constant as a double. */
const MAX_CONSTANT_DIGITS = 37;

function onlyCall(pieces: Pieces): Placeholder | undefined {
  const [call, other] = pieces.filter((piece) => typeof piece !== "string" || piece.trim() !== "");
  return typeof call === "object" && other === undefined ? call : undefined;
}

/** Returns the types of each probe, by their SQL. */
function probedTypes(plan: object | undefined): Map<string, Map<string, SqlType>> {
  const isProbe = (node: object): node is Required<PlanField> =>
    "first" in node && typeof node.first === "string" && node.first.startsWith(PROBE);
  const found = new Map<string, Map<string, SqlType>>();
  for (const { first: name, second } of findAll(plan, isProbe)) {
    const type = typeOf(second);
    found.set(name, (found.get(name) ?? new Map()).set(type.sql, type));
  }
  return found;
}
