/**
 * Replaces the placeholders in the user's SQL by the SQL for the types of their operands.
 *
 * DuckDB's binder finds those types, in a copy of the query in which each operand passes through a probe. A function can
 * change the type of its result, as a division of decimals does, so this repeats until the SQL stays the same.
 */

import { VolleyError } from "volley";
import type { Analyzer } from "../../analysis/analyzer.js";
import { boundPlan, type Constants, constantsOf, planOrError } from "../../analysis/bound-plan.js";
import { bindParameters, type QueryParameter } from "../../types/parameters.js";
import { isOperationName, OPERATIONS, type OperationName, writeCall } from "../function-table.js";
import { literalOperand, Operand, parameterOperand, UNKNOWN } from "../operand.js";
import { cutAtCalls, joinPieces, type Pieces, type Placeholder, TYPED, unquoted } from "./placeholders.js";
import { Probe, typeInError, typesInPlan } from "./probes.js";

export interface TypedQuery {
  /** A query or an expression. */
  readonly sql: string;
  /** Returns a query that binds, and contains the given form of `sql`. */
  readonly enclose: (sql: string) => string;
  readonly parameters: readonly QueryParameter[];
  readonly timeZone: string;
  /** Binds a query as it is, and throws its error. */
  readonly bind: (sql: string) => Promise<unknown>;
}

/** In these clauses, DuckDB requires an expression to equal its copy elsewhere in the query. */
const MATCHES_COPIES = /\b(GROUP\s+BY|DISTINCT)\b/i;

export async function specialize(analyzer: Analyzer, query: TypedQuery): Promise<string> {
  const plain = new QueryWriter(query, false);
  if (!plain.hasPlaceholders) return query.sql;
  const constants = await constantsOf(analyzer, bindParameters(query.parameters));
  let sql = query.sql;
  for (const sharesProbes of MATCHES_COPIES.test(query.sql) ? [false, true] : [false]) {
    const writer = sharesProbes ? new QueryWriter(query, true) : plain;
    const isResolved = await findTypes(writer, query, analyzer, constants);
    sql = writer.write();
    if (isResolved) return sql;
  }
  await query.bind(query.enclose(sql));
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "the types of some operands cannot be determined. Compute the keys of GROUP BY in a subquery, and refer to them by name",
  );
}

/** Sets the types of the writer's probes. Returns false if the query does not bind with them. */
async function findTypes(
  writer: QueryWriter,
  query: TypedQuery,
  analyzer: Analyzer,
  constants: Constants,
): Promise<boolean> {
  let failedText: string | undefined;
  for (let round = 0; round <= 3 * writer.operationCount + 2; round++) {
    const probes = new Map<Probe, string>();
    const text = writer.write(probes);
    if (probes.size === 0) return true;
    if (text === failedText) return false;
    const plan = await planOrError(analyzer, query.enclose(text), constants);
    if (typeof plan === "string") {
      failedText = text;
      writer.hasFailed = true;
      // The binder begins with the innermost operation, so each round moves outwards.
      const reported = typeInError(plan);
      const probe = [...probes.keys()].find(({ name }) => name === reported?.name);
      if (reported === undefined || probe === undefined) continue;
      probe.type = await typeAlone(probe, probe.around(`NULL::${reported.type}`), analyzer, constants);
      continue;
    }
    const previous = writer.write();
    const found = typesInPlan(plan);
    let isComplete = true;
    for (const [probe, sql] of probes) {
      const [type, otherType] = found.get(probe.name) ?? [];
      // The binder has evaluated some constants, such as the argument of a table function, so they are not in the plan.
      probe.type = type ?? (await typeAlone(probe, sql, analyzer, constants));
      if (otherType !== undefined && !probe.isAmbiguous) isComplete = false;
      probe.isAmbiguous ||= otherType !== undefined;
    }
    if (isComplete && writer.write() === previous) return true;
  }
  return false;
}

/** Binds a probe outside its query. If that fails, the probe keeps its type. */
async function typeAlone(probe: Probe, sql: string, analyzer: Analyzer, constants: Constants) {
  return typesInPlan(await boundPlan(analyzer, `SELECT ${sql}`, constants)).get(probe.name)?.[0] ?? probe.type;
}

/** One call of an operation. */
interface Call {
  readonly name: OperationName;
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
  /** Set once the probes have failed to bind. See `Operation.needsType`. */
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

  get hasPlaceholders(): boolean {
    return this.#pieces.length > 1;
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
    if (!isOperationName(name))
      throw new VolleyError("SQL_UNSUPPORTED", "a query cannot call Volley's internal functions");
    const call = { name, operands, probes: [] };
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
    const { name, operands: written } = this.#callOf(placeholder);
    const operation = OPERATIONS[name];
    const needsType = operation.needsType === true && this.hasFailed;
    const own: string[] = [];
    const operands = written.map((pieces, index): Operand => {
      const inner = operation.resultType && onlyCall(pieces);
      if (inner && OPERATIONS[this.#callOf(inner).name].resultType) return this.#writeCall(inner, probes);
      const sql = joinPieces(pieces, (call) => this.#writeCall(call, probes).sql);
      // Constants need no probe, which would also keep DuckDB from converting them freely.
      const parameter = this.#parameters.get(sql);
      const constant = parameter ? parameterOperand(parameter, this.#timeZone) : literalOperand(sql, this.#timeZone);
      if (constant !== undefined) return constant;
      const probe = this.#probeOf(placeholder, index);
      const hasSubquery = /\(SELECT /.test(sql);
      const operand = new Operand(sql, probe.type, { name: this.#nameOf(pieces), hasSubquery });
      if (probes === undefined) return operand;
      const probed =
        needsType && probe.type === UNKNOWN ? probe.failingAround(sql) : probe.around(operation.typedBy?.(sql) ?? sql);
      probes.set(probe, probed);
      own.push(probed);
      return operation.typedBy ? operand : operand.with(probed);
    });
    const anyIsNull = (values: readonly string[]) => values.map((value) => `${value} IS NULL`).join(" OR ");
    if (operation.isComparison && own.length > 0) return new Operand(`(${anyIsNull(own)})`, UNKNOWN);
    const sql = writeCall(name, operands);
    const unused = own.filter((probe) => !sql.includes(probe));
    const type = operation.resultType?.(...operands) ?? UNKNOWN;
    return new Operand(unused.length === 0 ? sql : `(CASE WHEN ${anyIsNull(unused)} THEN NULL ELSE ${sql} END)`, type);
  }

  /** Returns the name of the column or the field, if that is all that an operand is. */
  #nameOf(pieces: Pieces): string | undefined {
    const inner = onlyCall(pieces);
    const call = inner && this.#callOf(inner);
    if (call?.name === "field") return unquoted(joinPieces(call.operands[1] ?? [], () => ""));
    const [, word, quoted] = PATH.exec(joinPieces(pieces, () => "()")) ?? [];
    return word ?? quoted?.replaceAll('""', '"');
  }
}

/** Matches a path of names, and captures the last. */
const PATH = /^(?:(?:\w+|"(?:""|[^"])*")\.)*(?:([a-z]\w*)|"((?:""|[^"])*)")$/i;

function onlyCall(pieces: Pieces): Placeholder | undefined {
  const [call, other] = pieces.filter((piece) => typeof piece !== "string" || piece.trim() !== "");
  return typeof call === "object" && other === undefined ? call : undefined;
}
