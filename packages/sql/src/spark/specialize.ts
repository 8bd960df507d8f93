/**
 * Replaces the typed operations of a query by the SQL for the types of their operands.
 *
 * DuckDB's binder finds those types, in a copy of the query in which each operand passes through a probe. An operation can
 * change the type of its result, as a division of decimals does, so this repeats until the SQL stays the same.
 */

import { VolleyError } from "volley";
import type { Analyzer } from "../analysis/analyzer.js";
import { boundPlan, constantsOf, planOrError, type StandIns } from "../analysis/bound-plan.js";
import { bindParameters, type QueryParameter } from "../types/parameters.js";
import { decimalOf, isInteger, scalarType } from "../types/sql-type.js";
import { ZONE_AFTER_TIME } from "./casts.js";
import { type Operand, type TypedOperation, UNKNOWN } from "./operands.js";
import { cutAtCalls, joinPieces, type Pieces, type Placeholder, TYPED, unquoted } from "./placeholders.js";
import { Probe, typeInError, typesInPlan } from "./probes.js";
import { TYPED_OPERATIONS } from "./typed-operations.js";

export interface TypedQuery {
  readonly sql: string;
  readonly parameters: readonly QueryParameter[];
  readonly timeZone: string;
  readonly columnsOfTable: StandIns["columnsOfTable"];
  /** Binds a query as it is, and throws its error. */
  readonly bind: (sql: string) => Promise<unknown>;
}

/** In these clauses, DuckDB requires an expression to equal its copy elsewhere in the query. */
const MATCHES_COPIES = /\b(GROUP\s+BY|DISTINCT)\b/i;

export async function specialize(analyzer: Analyzer, query: TypedQuery): Promise<string> {
  const constants = await constantsOf(analyzer, bindParameters(query.parameters));
  const standIns = { constants, columnsOfTable: query.columnsOfTable };
  let sql = query.sql;
  for (const sharesProbes of MATCHES_COPIES.test(query.sql) ? [false, true] : [false]) {
    const writer = new QueryWriter(query, sharesProbes);
    const isResolved = await findTypes(writer, analyzer, standIns);
    sql = writer.write();
    if (isResolved) return sql;
  }
  await query.bind(sql);
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "the types of some operands cannot be determined. Compute the keys of GROUP BY in a subquery, and refer to them by name",
  );
}

/** Sets the types of the writer's probes. Returns false if the query does not bind with them. */
async function findTypes(writer: QueryWriter, analyzer: Analyzer, standIns: StandIns): Promise<boolean> {
  let failedText: string | undefined;
  for (let round = 0; round <= 3 * writer.operationCount + 2; round++) {
    const probes = new Map<Probe, string>();
    const text = writer.write(probes);
    if (text === failedText) return false;
    const plan = await planOrError(analyzer, text, standIns);
    if (typeof plan === "string") {
      failedText = text;
      writer.hasFailed = true;
      // The binder begins with the innermost operation, so each round moves outwards.
      const reported = typeInError(plan);
      const probe = [...probes.keys()].find(({ name }) => name === reported?.name);
      if (reported === undefined || probe === undefined) continue;
      probe.type = await typeAlone(probe, probe.around(`NULL::${reported.type}`), analyzer, standIns);
      continue;
    }
    const previous = writer.write();
    const found = typesInPlan(plan);
    let isComplete = true;
    for (const [probe, sql] of probes) {
      const [type, otherType] = found.get(probe.name) ?? [];
      // The binder has evaluated some constants, such as the argument of a table function, so they are not in the plan.
      probe.type = type ?? (await typeAlone(probe, sql, analyzer, standIns));
      if (otherType !== undefined && !probe.isAmbiguous) isComplete = false;
      probe.isAmbiguous ||= otherType !== undefined;
    }
    if (isComplete && writer.write() === previous) return true;
  }
  return false;
}

/** Binds a probe outside its query. If that fails, the probe keeps its type. */
async function typeAlone(probe: Probe, sql: string, analyzer: Analyzer, standIns: StandIns) {
  return typesInPlan(await boundPlan(analyzer, `SELECT ${sql}`, standIns)).get(probe.name)?.[0] ?? probe.type;
}

/** One call of an operation. */
interface Call {
  readonly operation: TypedOperation;
  readonly operands: readonly Pieces[];
  /** The probe of each operand. */
  readonly probes: Probe[];
}

/** Matches a string, a qualifier, or a name. */
const SPELLED = /('[^']*')|(?:"[^"]*"|\b[a-z_]\w*)\.|"([^"]*)"|(\w+)/gi;

/** Returns the same text for two spellings of an expression, such as `t.Price` and `"price"`. */
function withoutSpelling(sql: string): string {
  return sql.replace(
    SPELLED,
    (_, text?: string, quoted?: string, word?: string) => text ?? (quoted ?? word ?? "").toLowerCase(),
  );
}

class QueryWriter {
  /** Set once the probes have failed to bind. See `TypedOperation.needsType`. */
  hasFailed = false;
  readonly #pieces: Pieces;
  readonly #parameters: ReadonlyMap<string, QueryParameter>;
  readonly #timeZone: string;
  readonly #calls = new Map<Placeholder, Call>();
  /** Set if copies of a call share their probes, so that an expression still equals its copy in GROUP BY. */
  readonly #textToProbes: Map<string, Probe[]> | undefined;
  readonly #sharedProbes = new Map<Placeholder, Probe[]>();
  #probeCount = 0;

  constructor({ sql, parameters, timeZone }: TypedQuery, sharesProbes: boolean) {
    this.#timeZone = timeZone;
    this.#pieces = cutAtCalls(sql, TYPED);
    this.#parameters = new Map(parameters.map((parameter) => [`$${parameter.name}`, parameter]));
    this.#textToProbes = sharesProbes ? new Map() : undefined;
  }

  get operationCount(): number {
    return this.#calls.size;
  }

  /** Returns the query for the types that are known. With `probes`, it has probes, which are added there with their SQL. */
  write(probes?: Map<Probe, string>): string {
    return joinPieces(this.#pieces, (call) => this.#writeCall(call, probes).sql);
  }

  #callOf(placeholder: Placeholder): Call {
    const known = this.#calls.get(placeholder);
    if (known !== undefined) return known;
    const [first = [], ...operands] = placeholder.operands;
    const name = unquoted(joinPieces(first, () => ""));
    if (!Object.hasOwn(TYPED_OPERATIONS, name))
      throw new VolleyError("SQL_UNSUPPORTED", "a query cannot call Volley's internal functions");
    const call = { operation: TYPED_OPERATIONS[name as keyof typeof TYPED_OPERATIONS], operands, probes: [] };
    this.#calls.set(placeholder, call);
    return call;
  }

  #probeOf(placeholder: Placeholder, index: number): Probe {
    const shared = this.#probesOfCopies(placeholder)[index];
    if (shared !== undefined && !shared.isAmbiguous) return shared;
    const { probes } = this.#callOf(placeholder);
    probes[index] ??= new Probe(this.#probeCount++);
    return probes[index];
  }

  #probesOfCopies(placeholder: Placeholder): Probe[] {
    if (this.#textToProbes === undefined) return [];
    const known = this.#sharedProbes.get(placeholder);
    if (known !== undefined) return known;
    const { operands } = placeholder;
    const nameOf = (inner: Placeholder) => `${this.#probesOfCopies(inner)[0]?.name}()`;
    const text = withoutSpelling(operands.map((pieces) => joinPieces(pieces, nameOf)).join());
    const probes = this.#textToProbes.get(text) ?? operands.map(() => new Probe(this.#probeCount++));
    this.#textToProbes.set(text, probes);
    this.#sharedProbes.set(placeholder, probes);
    return probes;
  }

  #writeCall(placeholder: Placeholder, probes: Map<Probe, string> | undefined): Operand {
    const { operation, operands: written } = this.#callOf(placeholder);
    const needsType = operation.needsType === "always" || (operation.needsType !== undefined && this.hasFailed);
    const own: string[] = [];
    const operands = written.map((pieces, index): Operand => {
      const inner = operation.resultType && onlyCall(pieces);
      if (inner && this.#callOf(inner).operation.resultType) return this.#writeCall(inner, probes);
      const sql = joinPieces(pieces, (call) => this.#writeCall(call, probes).sql);
      const constant = this.#constant(sql);
      if (constant !== undefined) return constant;
      const probe = this.#probeOf(placeholder, index);
      const { type } = probe;
      if (probes === undefined) return { sql, type };
      const probed =
        needsType && type === UNKNOWN ? probe.failingAround(sql) : probe.around(operation.typedBy?.(sql) ?? sql);
      probes.set(probe, probed);
      own.push(probed);
      return { sql: operation.typedBy ? sql : probed, type };
    });
    const anyIsNull = (values: readonly string[]) => values.map((value) => `${value} IS NULL`).join(" OR ");
    if (operation.isComparison && own.length > 0) return { sql: `(${anyIsNull(own)})`, type: UNKNOWN };
    const sql = operation.write(...operands);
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
