/**
 * Translates a closed subset of Spark's SQL to DuckDB's. It works on tokens and brackets, without a grammar: it rewrites
 * what differs, refuses every function and operator that it does not know, and leaves the syntax to DuckDB's parser.
 * What depends on names or types is decided later, in the syntax tree: see clauses.ts and typed-calls.ts.
 */

import { VolleyError } from "volley";
import { FILE_NAME_ID, quoteName, quoteString } from "../../base/sql-text.js";
import { SPARK_FUNCTIONS, type SparkFunctionName, writeCall } from "../function-table.js";
import { INPUT_ORDER, ROW_ID } from "../functions/aggregate.js";
import type { Clauses, SparkFunction } from "../functions/entry.js";
import { structOf } from "../functions/nested.js";
import { jsonMode } from "../json.js";
import { Operand, UNKNOWN } from "../operand.js";
import { toRe2 } from "../regex.js";
import { SYNONYMS } from "../synonyms.js";
import { VALUE_MARK } from "../templates.js";
import { misplacedId, unsupported } from "../unsupported.js";
import { isLambdaFunction, LambdaCalls } from "./lambda-calls.js";
import { sparkType } from "./parse-columns.js";
import { typed } from "./placeholders.js";
import { isReservedName, trimCall, withFinalOrder, withoutRepeatedKeys } from "./spellings.js";
import { stackedColumns, takeNames } from "./stack.js";
import { is, splitAtCommas, type Token, tokenize, words } from "./tokens.js";

export interface SparkText {
  /** The text around the interpolated `values`. */
  readonly parts: readonly string[];
  readonly values: readonly unknown[];
  /** The values of `:name`. */
  readonly parameters?: Readonly<Record<string, unknown>>;
  /** Whether a function is registered, by its name in lower case. */
  readonly isRegistered?: (name: string) => boolean;
  /** Whether a value stands for an expression, which keeps its own meaning. */
  readonly isExpression?: (value: unknown) => boolean;
  /** The columns of `*` in `struct`, if the text reads only one known table. */
  readonly starColumns?: readonly string[];
  /** Whether the text reads the rows of one DataFrame, which may know their files. */
  readonly hasOneInput?: boolean;
}

/** DuckDB's SQL, as a template. Uses of the same value have the same name. */
export interface Translation {
  readonly parts: string[];
  readonly values: unknown[];
  readonly names: string[];
  readonly generators: number;
}

/** A keyword, a symbol, or an operand with everything that binds more tightly than an operator. */
interface Term {
  sql: string;
  /** In lower case. It is undefined for an operand. */
  readonly keyword?: string;
  /** The name to give the column, if the term is a whole item of a select list. */
  readonly columnName?: string | undefined;
  /** Whether it is an operand that directly follows FROM or JOIN. */
  readonly isTable?: boolean;
  /** The name of a generator whose SQL is several items of a select list. */
  readonly severalItemsOf?: string;
}

type Constant = NonNullable<SparkFunction["constant"]>;

/** The keywords that a bracket may follow. Any other word before a bracket is a function. */
const KEYWORDS = words(`select from where and or not in on using as by having when then else case exists over join union
  all intersect except distinct between like ilike rlike regexp values lateral rollup cube sets limit offset`);
const SYMBOLS = words(", . ; + - * / % = == <> != < <= > >= ||");
/** The functions that take the place of these aggregates with DISTINCT. */
const DISTINCT_VARIANTS = new Map([
  ["count", "count_distinct"],
  ["collect_list", "collect_set"],
]);
const REPLACED_SYMBOLS: Readonly<Record<string, string>> = {
  "<=>": "IS NOT DISTINCT FROM",
  "!": "NOT",
};
const ENDS_ORDER = words("limit offset rows range union intersect except window ;");
/** The words after a table that are not its alias. */
const FOLLOWS_TABLE = words(`where join inner left right full cross natural semi anti on using group order having limit
  offset union intersect except minus lateral window qualify tablesample pivot unpivot sort cluster distribute`);
const NUMBER_SUFFIXES: Readonly<Record<string, string>> = {
  y: "TINYINT",
  s: "SMALLINT",
  l: "BIGINT",
  f: "FLOAT",
  d: "DOUBLE",
};

/** @throws SQL_UNSUPPORTED outside the subset, SQL_PARSE, SQL_ANALYSIS for a missing parameter, or INVALID_ARGUMENT */
export function translate(text: SparkText): Translation {
  return new Translator(text).run();
}

/** The functions whose operands have a syntax of their own. */
const SPECIAL_FUNCTIONS = words("cast try_cast struct named_struct range stack");

export function isSparkFunction(name: string): boolean {
  return (
    Object.hasOwn(SPARK_FUNCTIONS, name) || SYNONYMS.has(name) || SPECIAL_FUNCTIONS.has(name) || isLambdaFunction(name)
  );
}

class Translator {
  readonly #text: SparkText;
  readonly #bound: { name: string; value: unknown }[] = [];
  /** The number of generators in the current SELECT. */
  #generators = 0;
  #hasWindow = false;
  readonly #lambdas = new LambdaCalls((tokens) => this.#argument(tokens));

  constructor(text: SparkText) {
    this.#text = text;
  }

  run(): Translation {
    const pieces = this.#sequence(withFinalOrder(tokenize(this.#text.parts))).split(VALUE_MARK);
    const used = pieces.flatMap((piece, index) => (index % 2 === 1 ? (this.#bound[Number(piece)] ?? []) : []));
    return {
      parts: pieces.filter((_, index) => index % 2 === 0),
      values: used.map(({ value }) => value),
      names: used.map(({ name }) => name),
      generators: this.#generators,
    };
  }

  #sequence(tokens: readonly Token[]): string {
    return joinTerms(this.#terms(tokens));
  }

  #terms(tokens: readonly Token[]): Term[] {
    const rest = withoutRepeatedKeys(tokens);
    const terms: Term[] = [];
    const outer = this.#generators;
    const hadWindow = this.#hasWindow;
    while (rest.length > 0) terms.push(this.#term(rest, terms.at(-1)));
    if (terms.some(({ keyword }) => keyword === "select")) {
      this.#generators = outer;
      this.#hasWindow = hadWindow;
    }
    refusePositionsInFrom(terms);
    escapeLikePatterns(terms);
    orderNulls(terms);
    nameColumns(terms);
    return terms;
  }

  /** Removes the tokens of one term from the start of `rest`. */
  #term(rest: Token[], previous: Term | undefined): Term {
    const token = rest[0] as Token;
    const word = token.text.toLowerCase();
    if (token.kind === "symbol") return symbolTerm(rest.shift() as Token);
    if (token.kind !== "word" || previous?.keyword === "." || this.#lambdas.parameter(token) !== undefined)
      return this.#operand(rest, previous);
    if (isReservedName(rest, previous === undefined ? "" : previous.keyword)) {
      rest[0] = { ...token, kind: "name" };
      return this.#operand(rest, previous);
    }
    refuseUnknownClause(rest);
    const ofSpark = this.#sparkOnlyTerm(rest, previous);
    if (ofSpark !== undefined) return ofSpark;
    const isCall =
      word === "exists"
        ? rest[1]?.children.some((child) => is(child, "->"))
        : is(token, "rlike", "regexp") && rest[1]?.kind === "(";
    if (!KEYWORDS.has(word) || isCall) return this.#operand(rest, previous);
    if (word === "regexp") throw unsupported("the function regexp");
    if (word === "select") {
      this.#generators = 0;
      this.#hasWindow = false;
    }
    rest.shift();
    return { sql: token.text, keyword: word };
  }

  /** Like `#term`, for the words that DuckDB writes differently. Returns undefined for any other. */
  #sparkOnlyTerm(rest: Token[], previous: Term | undefined): Term | undefined {
    const [token, next] = rest as [Token, Token | undefined];
    const word = token.text.toLowerCase();
    if (word === "lateral" && is(next, "view")) return this.#lateralView(rest);
    if (word === "left" && is(next, "semi", "anti")) return { sql: rest.splice(0, 2)[1]?.text ?? "", keyword: word };
    if (previous === undefined) return undefined;
    const followsOperand = previous.keyword === undefined;
    // In `SELECT a div, b`, the word is an alias.
    if (word === "div" && followsOperand && !/^(,|from)?$/i.test(next?.text ?? "")) {
      rest.shift();
      return { sql: "//", keyword: word };
    }
    const isMatch =
      is(token, "rlike", "regexp") && (followsOperand || previous.keyword === "not") && next?.kind !== "(";
    return isMatch ? this.#regexMatch(rest, previous) : undefined;
  }

  #operand(rest: Token[], previous: Term | undefined): Term {
    let term = this.#primary(rest, previous);
    for (;;) {
      const [next, field] = rest;
      if (next?.kind === "[") {
        rest.shift();
        term = { sql: this.#index(term.sql, next.children) };
      } else if (is(next, ".") && (field?.kind === "word" || field?.kind === "name")) {
        rest.splice(0, 2);
        if (rest[0]?.kind === "(") throw unsupported(`the qualified function ${field.text}`);
        const name = this.#name(field, true);
        // Only DuckDB's binder can tell a table from a struct in a path of names.
        const isPath = !term.sql.endsWith(")");
        term = { sql: isPath ? `${term.sql}.${name}` : typed("field", term.sql, stringLiteral(field.text)) };
      } else if (asOfLength(rest) > 0) return { sql: `${term.sql} ${this.#asOf(rest)}` };
      else return { ...term, isTable: /^(from|join)$/.test(previous?.keyword ?? "") };
    }
  }

  /** Removes `[FOR] VERSION | TIMESTAMP AS OF value [[AS] alias]` from the start of `rest`. DuckDB has the alias first. */
  #asOf(rest: Token[]): string {
    const isVersion = is(rest.splice(0, asOfLength(rest)).at(-3), "version", "system_version");
    const unit = isVersion ? "VERSION" : "TIMESTAMP";
    if (rest.length === 0) throw new VolleyError("SQL_PARSE", `${unit} AS OF needs a value`);
    const value = rest[0]?.kind === "symbol" ? undefined : this.#primary(rest, undefined);
    if (value === undefined || (rest[0]?.kind === "symbol" && !is(rest[0], ",", ";")))
      throw unsupported(`an operator outside brackets after ${unit} AS OF`);
    if (is(rest[0], "as")) rest.shift();
    const [next, columns] = rest;
    let alias = "";
    if (next?.kind === "name" || (next?.kind === "word" && !FOLLOWS_TABLE.has(next.text.toLowerCase()))) {
      const names = columns?.kind === "(" ? `(${this.#sequence(columns.children)})` : "";
      rest.splice(0, names === "" ? 1 : 2);
      alias = `AS ${this.#name(next, true)}${names} `;
    }
    return `${alias}AT (${unit} => ${this.#cast(value.sql, isVersion ? "string" : "timestamp", false)})`;
  }

  #primary(rest: Token[], previous: Term | undefined): Term {
    const token = rest.shift() as Token;
    const [next] = rest;
    if (token.kind === "(") return { sql: `(${this.#sequence(token.children)})` };
    if (token.kind === "[") throw unsupported("a list in square brackets");
    if (token.kind === "string") return { sql: stringLiteral(token.text) };
    if (token.kind === "number") return { sql: numberLiteral(token.text) };
    if (next?.kind === "(") {
      if (!namesColumnsOfTable(rest, previous)) return this.#call(token, rest);
      rest.shift();
      return { sql: `${this.#name(token, true)}(${this.#sequence(next.children)})` };
    }
    if (token.kind === "value" || token.kind === "parameter") return { sql: this.#value(token) };
    return { sql: this.#typedLiteral(token, rest) ?? this.#lambdas.parameter(token) ?? this.#name(token, false) };
  }

  /** Translates a constant such as `DATE '2024-01-31'`, whose string starts `rest`. */
  #typedLiteral(prefix: Token, rest: Token[]): string | undefined {
    const [next] = rest;
    if (next?.kind !== "string" || prefix.kind !== "word") return undefined;
    if (is(prefix, "x", "e")) throw unsupported(`a string with the prefix ${prefix.text}`);
    if (is(prefix, "time") && /[a-z]/i.test(next.text)) throw unsupported("a TIME with letters, such as PM,");
    if (!/^(date|timestamp(_[ln]tz)?)$/i.test(prefix.text)) return undefined;
    return this.#cast(this.#sequence(rest.splice(0, 1)), prefix.text, false);
  }

  #name({ kind, text }: Token, isQuoted: boolean): string {
    if (kind !== "word" && kind !== "name") throw unsupported("a value in place of a name");
    return kind === "name" || isQuoted ? quoteName(text) : text;
  }

  #valueOf({ kind, text }: Token): { name: string; value: unknown } {
    if (kind === "value") return { name: `value${Number(text) + 1}`, value: this.#text.values[Number(text)] };
    const { parameters = {} } = this.#text;
    if (Object.hasOwn(parameters, text)) return { name: text, value: parameters[text] };
    throw new VolleyError("SQL_ANALYSIS", `the parameter :${text} has no value`);
  }

  #value(token: Token): string {
    const { name, value } = this.#valueOf(token);
    const mark = this.#bind(name, value);
    return this.#text.isExpression?.(value) === true ? `(${mark})` : mark;
  }

  #bind(name: string, value: unknown): string {
    const known = this.#bound.find((other) => other.name.toLowerCase() === name.toLowerCase());
    // DuckDB's names of parameters are not case-sensitive, and one value may be converted in several ways.
    if (known !== undefined && !Object.is(known.value, value)) return this.#bind(`${name}_`, value);
    if (known === undefined) this.#bound.push({ name, value });
    return `${VALUE_MARK}${known === undefined ? this.#bound.length - 1 : this.#bound.indexOf(known)}${VALUE_MARK}`;
  }

  /** Converts constant text, such as a pattern. What is derived from a parameter is a parameter too. */
  #constant(
    [token, extra]: readonly Token[],
    { convert, shapesSql }: Omit<Constant, "index">,
    owner: string,
  ): string[] {
    if (token?.kind === "string" && extra === undefined) return convert(token.text).map(stringLiteral);
    if ((token?.kind === "value" || token?.kind === "parameter") && extra === undefined) {
      const { name, value } = this.#valueOf(token);
      if (typeof value === "string")
        return convert(value).map((derived) => (shapesSql ? stringLiteral(derived) : this.#bind(name, derived)));
    }
    throw unsupported(`${owner} with a pattern or a unit that is not a constant string`);
  }

  #index(sql: string, [key, extra]: readonly Token[]): string {
    if (key?.kind === "string" && extra === undefined) return typed("element", sql, stringLiteral(key.text));
    if (key?.kind === "number" && extra === undefined && /^\d+$/.test(key.text)) return typed("item", sql, key.text);
    throw unsupported("a computed index");
  }

  #cast(sql: string, type: string, isTry: boolean): string {
    if (!/^varchar\(\d+\)$/i.test(type) && sparkType(type) === undefined) throw unsupported(`a cast to ${type}`);
    return typed(isTry ? "try_cast" : "cast", sql, quoteString(type));
  }

  /** Returns an operand of a call, in brackets if it has operators. */
  #argument(tokens: readonly Token[]): string {
    if (tokens.some((token, index) => is(token, "from", "select") && !is(tokens[index - 1], "distinct")))
      throw unsupported("FROM or SELECT among the operands of a function");
    const terms = this.#terms(tokens);
    return terms.length === 1 ? joinTerms(terms) : `(${joinTerms(terms)})`;
  }

  #call(token: Token, rest: Token[]): Term {
    const { children } = rest.shift() as Token;
    if (token.kind !== "word" && token.kind !== "name") throw unsupported("a value as the name of a function");
    const written = token.text.toLowerCase();
    const [name, items] = callOf(written, children);
    const all = () => items.map((item) => this.#argument(item)).join(", ");
    if (this.#text.isRegistered?.(written) === true) return { sql: `${quoteName(written)}(${all()})` };
    if (name === "range") return { sql: `(SELECT id FROM range(${all()}) AS numbers(id))` };
    const columnName = `${written}(${sourceOf(children)})`;
    if (name === "input_file_name" && children.length === 0) {
      if (this.#text.hasOneInput === true) return { sql: quoteName(FILE_NAME_ID), columnName };
      const advice = 'Add it to the view, as in withColumn("file", () => inputFileName()), or use selectExpr';
      throw unsupported("input_file_name in a query", advice);
    }
    if (isLambdaFunction(name)) return { sql: this.#lambdas.call(name, items), columnName };
    if (name === "stack") {
      this.#countGenerator();
      return { sql: this.#stack(items, takeNames(rest)), severalItemsOf: name };
    }
    if (name === "struct" || name === "named_struct") return { sql: this.#struct(name, items), columnName };
    if (name === "cast" || name === "try_cast") return this.#castCall(name, children, columnName);

    const { sql, entry, operands } = this.#callOfEntry(name, items, rest);
    if (entry.position !== undefined) {
      const position = entry.position(typed("repeated_list", ...operands));
      return { sql: `${position} AS pos, ${sql}`, columnName: "col", severalItemsOf: "posexplode" };
    }
    if (entry.kind === "generator") return { sql, columnName: "col" };
    // DuckDB names a column after its SQL, which is of no use if that is generated.
    const isGenerated = name !== written || entry.constant !== undefined || /\b(CASE|lambda|list)\b/.test(sql);
    return { sql, columnName: isGenerated ? columnName : undefined };
  }

  /** Returns an item of a select list for each column. DuckDB returns their elements side by side. */
  #stack(items: readonly Token[][], names: readonly string[] | undefined): string {
    const columns = stackedColumns(items, names).map(([name, values]) => {
      const list = typed("array", ...values.map((value) => (value === undefined ? "NULL" : this.#argument(value))));
      return `unnest(${list}) AS ${quoteName(name)}`;
    });
    return columns.join(", ");
  }

  #castCall(name: string, children: readonly Token[], columnName: string): Term {
    const as = children.findLastIndex((child) => is(child, "as"));
    if (as < 1) throw new VolleyError("SQL_PARSE", `${name} needs a value, AS and a type`);
    const value = children.slice(0, as);
    const quoted = children
      .slice(as + 1)
      .map((token) => (token.kind === "name" ? { ...token, text: `\`${token.text.replaceAll("`", "``")}\`` } : token));
    const type = sourceOf(quoted).replace(/(?<=,) /g, "");
    const sql = this.#cast(this.#argument(value), type, name === "try_cast");
    return { sql, columnName: columnIn(value) ?? columnName };
  }

  /** Translates a call of an entry in the table of functions, and removes its clauses from the start of `rest`. */
  #callOfEntry(name: string, items: Token[][], rest: Token[]) {
    const isDistinct = is(items[0]?.[0], "distinct");
    if (isDistinct) items[0]?.shift();
    const variant = isDistinct ? DISTINCT_VARIANTS.get(name) : undefined;
    const { called, entry, operands } = this.#function(variant ?? name, items);
    const addsDistinct = isDistinct && variant === undefined;
    if (addsDistinct && entry.kind !== "aggregate") throw unsupported(`DISTINCT in ${name}`);
    if (entry.kind === "generator") this.#countGenerator();
    refuseClauses(name, entry, rest);
    const clauses = this.#clauses(name, addsDistinct, rest);
    // Spark computes the window after it has exploded the rows, and DuckDB before.
    if (this.#hasWindow && this.#generators > 0) throw unsupported("a generator and a window function in one SELECT");
    // The syntax tree has to show the aggregates, windows and generators, so they get no placeholder.
    const sql = entry.kind === undefined ? typed(called, ...operands) : entry.write(operands, clauses);
    return { sql, entry, operands };
  }

  #countGenerator(): void {
    this.#generators++;
    if (this.#generators > 1) throw unsupported("a second generator in one SELECT");
  }

  /** Removes WITHIN GROUP, FILTER and OVER from the start of `rest`. */
  #clauses(name: string, isDistinct: boolean, rest: Token[]): Clauses {
    let order = "";
    if (is(rest[0], "within") && is(rest[1], "group")) {
      if (name !== "listagg") throw unsupported(`WITHIN GROUP after ${name}`);
      order = ` ${this.#sequence(rest.splice(0, 3)[2]?.children ?? [])}`;
    }
    const take = (keyword: string) => ` ${keyword} ${this.#sequence(rest.splice(0, 2).slice(1))}`;
    const filter = is(rest[0], "filter") && rest[1]?.kind === "(" ? take("FILTER") : "";
    const hasWindow = is(rest[0], "over");
    this.#hasWindow ||= hasWindow;
    const written = hasWindow ? take("OVER") : "";
    const followsIds = written.includes(ROW_ID);
    if (followsIds && !/^ over \(order by (asc )?nulls first ?\)$/i.test(written.replace(`${ROW_ID} `, "")))
      throw misplacedId();
    const window = followsIds ? ` OVER (${INPUT_ORDER})` : written;
    const call: Clauses["call"] = (called, ...operands) => {
      const numbering = followsIds && /^(dense_)?rank$/.test(called) ? "row_number" : called;
      return `${numbering}(${isDistinct ? "DISTINCT " : ""}${operands.join(", ")}${order})${filter}${window}`;
    };
    return { call, apply: typed, hasWindow };
  }

  #function(name: string, items: readonly Token[][]) {
    if (name === "hash" || name === "xxhash64")
      throw unsupported(`the function ${name}`, "For a stable hash, write md5(concat_ws('|', a, b)), or use sha2");
    if (!Object.hasOwn(SPARK_FUNCTIONS, name)) throw unsupported(`the function ${name}`);
    const called = name as SparkFunctionName;
    const entry: SparkFunction = SPARK_FUNCTIONS[called];
    const [least, most] = entry.operands;
    if (items.length < least || items.length > most) throw unsupported(`${name} with ${items.length} operands`);
    if (items.some((item) => is(item.at(-1), "*")) && (name !== "count" || items[0]?.length !== 1))
      throw unsupported(`* in ${name}`);
    const operands = items.flatMap((item, index) => {
      if (name === "from_json" && index === 2) return this.#jsonMode(item);
      return index === entry.constant?.index ? this.#constant(item, entry.constant, name) : [this.#argument(item)];
    });
    return { called, entry, operands: operands.map((sql) => new Operand(sql, UNKNOWN)) };
  }

  /** Returns the mode among the options of `from_json`, which are written as `map('mode', 'PERMISSIVE')`. */
  #jsonMode([map, list, extra]: readonly Token[]): string[] {
    if (!is(map, "map") || list?.kind !== "(" || extra !== undefined)
      throw unsupported("from_json with options that are not written as map('mode', 'PERMISSIVE')");
    const items = splitAtCommas(list.children);
    const other = items.find((key, index) => index % 2 === 0 && (index > 0 || !/^mode$/i.test(sourceOf(key))));
    if (other !== undefined) throw unsupported(`the option ${sourceOf(other)} of from_json`);
    if (items.length === 0) return [];
    return this.#constant(items[1] ?? [], { convert: (mode) => [jsonMode(mode)], shapesSql: true }, "from_json");
  }

  #struct(name: string, items: readonly Token[][]): string {
    const fields = items.flatMap((item, index): [string, string][] => {
      const key = items[index - 1];
      const last = item.at(-1);
      const { starColumns } = this.#text;
      if (name === "struct" && item.length === 1 && is(last, "*") && starColumns !== undefined)
        return starColumns.map((column) => [quoteName(column), quoteName(column)]);
      if (is(last, "*")) throw unsupported(`* in ${name}`);
      if (name === "struct" && last !== undefined && is(item.at(-2), "as"))
        return [[this.#name(last, true), this.#argument(item.slice(0, -2))]];
      if (name === "struct") return [[quoteName(columnIn(item) ?? `col${index + 1}`), this.#argument(item)]];
      if (index % 2 === 0 && index < items.length - 1) return [];
      if (index % 2 === 0 || key?.length !== 1 || key[0]?.kind !== "string")
        throw unsupported("named_struct without a constant name before each value");
      return [[quoteName(withoutNul(key[0].text)), this.#argument(item)]];
    });
    return structOf(fields);
  }

  /** `LATERAL VIEW [OUTER] explode(list) [table] [AS] [column]` */
  #lateralView(rest: Token[]): Term {
    const isOuter = is(rest[2], "outer");
    const [generator, list] = rest.splice(0, isOuter ? 5 : 4).slice(-2);
    if (!is(generator, "explode", "explode_outer", "stack") || list?.kind !== "(")
      throw unsupported(`LATERAL VIEW ${generator?.text}`);
    const takeName = () => {
      const [next] = rest;
      const isName = next?.kind === "name" || (next?.kind === "word" && !KEYWORDS.has(next.text.toLowerCase()));
      return isName && !is(rest[1], "by") ? this.#name(rest.shift() as Token, true) : undefined;
    };
    const table = takeName();
    if (is(rest[0], "as")) rest.shift();
    if (is(generator, "stack")) {
      const names = rest.splice(0, 1);
      while (is(rest[0], ",")) names.push(...rest.splice(0, 2).slice(1));
      const items = this.#stack(
        splitAtCommas(list.children),
        names.map(({ text }) => text),
      );
      return {
        sql: `CROSS JOIN (SELECT ${items})${table === undefined ? "" : ` AS ${table}`}`,
        keyword: "lateral view",
      };
    }
    const name = isOuter || is(generator, "explode_outer") ? "explode_outer" : "explode";
    const call = writeCall(name, this.#function(name, splitAtCommas(list.children)).operands);
    const column = takeName() ?? "col";
    if (is(rest[0], ",")) throw unsupported("LATERAL VIEW with several columns");
    return { sql: `CROSS JOIN ${call} AS ${table ?? column}(${column})`, keyword: "lateral view" };
  }

  #regexMatch(rest: Token[], previous: Term): Term {
    const pattern = rest.splice(0, is(rest[2], "||") ? 3 : 2).slice(1);
    const [regex] = this.#constant(pattern, { convert: (text) => [toRe2(text, true)] }, "RLIKE");
    if (previous.keyword === undefined) return { sql: `~ ${regex}` };
    previous.sql = "";
    return { sql: `!~ ${regex}` };
  }
}

/** Returns the number of tokens in the `[FOR] VERSION AS OF` or `[FOR] TIMESTAMP AS OF` at the start, or 0. */
function asOfLength(tokens: readonly Token[]): number {
  const start = is(tokens[0], "for") ? 1 : 0;
  const hasUnit = is(tokens[start], "version", "system_version", "timestamp", "system_time");
  return hasUnit && is(tokens[start + 1], "as") && is(tokens[start + 2], "of") ? start + 3 : 0;
}

function joinTerms(terms: readonly Term[]): string {
  return terms.map(({ sql }) => sql).join(" ");
}

/** In Spark, a backslash escapes the next character of a pattern. DuckDB has no escape unless the query names one. */
function escapeLikePatterns(terms: readonly Term[]): void {
  for (const [index, { keyword }] of terms.entries()) {
    if (keyword !== "like" && keyword !== "ilike") continue;
    let end = index + 1;
    while (terms[end + 1]?.keyword === "||") end += 2;
    const pattern = terms.slice(index + 1, end + 1);
    const last = terms[end];
    if (last === undefined || pattern.some((term) => term.keyword !== undefined && term.keyword !== "||"))
      throw unsupported(`LIKE ${terms[index + 1]?.sql.toUpperCase()}`);
    const isPlain = pattern.length === 1 && /^'[^\\]*'$/.test(last.sql);
    const next = terms[end + 1];
    if (isPlain || next?.sql.toLowerCase() === "escape") continue;
    last.sql += String.raw` ESCAPE '\'`;
  }
}

/** Sorts nulls first in ascending order. In descending order, both engines sort them last. */
function orderNulls(terms: readonly Term[]): void {
  let key: Term[] | undefined;
  const finish = () => {
    const last = key?.at(-1);
    const isStated = /^desc$/i.test(last?.sql ?? "") || /^nulls$/i.test(key?.at(-2)?.sql ?? "");
    if (last !== undefined && !isStated) last.sql += " NULLS FIRST";
  };
  for (const [index, term] of terms.entries()) {
    const last = key?.at(-1);
    // A column may be named `rows` or `range`.
    const isComplete = last !== undefined && (last.keyword === undefined || last.keyword === "all");
    if (term.keyword === "by" && /^order$/i.test(terms[index - 1]?.sql ?? "")) key = [];
    else if ((last !== undefined && term.keyword === ",") || (isComplete && ENDS_ORDER.has(term.sql.toLowerCase()))) {
      finish();
      key = term.keyword === "," ? [] : undefined;
    } else key?.push(term);
  }
  finish();
}

/** Returns the name by which the table knows a function, and the operands. */
function callOf(name: string, tokens: readonly Token[]): [name: string, operands: Token[][]] {
  if (name === "trim") return trimCall(tokens);
  return [SYNONYMS.get(name) ?? name, name === "extract" ? extractOperands(tokens) : splitAtCommas(tokens)];
}

/** Turns `field FROM value` into the operands of a call. */
function extractOperands(tokens: readonly Token[]): Token[][] {
  const [field, from, ...value] = tokens;
  if (field === undefined || !is(from, "from"))
    throw new VolleyError("SQL_PARSE", "extract needs a field, FROM and a value");
  return [[{ ...field, kind: "string" }], value];
}

/** Without AS, DuckDB does not take a keyword such as `year` or `name` for an alias. */
function isBareAlias(terms: readonly Term[], index: number): boolean {
  const word = terms[index]?.sql ?? "";
  const value = terms[index - 1];
  if (value === undefined || value.keyword !== undefined || !/^[a-z_]\w*$/i.test(word)) return false;
  const isUnit = /^(year|month|week|day|hour|minute|(milli|micro)?second)s?$/i.test(word);
  const amount = /^[+-]$/.test(terms[index - 2]?.sql ?? "") ? index - 2 : index - 1;
  const endsInterval =
    isUnit && /^(interval|\w*(year|month|week|day|hour|minute|second)s?)$/i.test(terms[amount - 1]?.sql ?? "");
  return (
    !endsInterval &&
    !/^(end|null|true|false|unknown)$/i.test(word) &&
    !/^(is|escape|collate|zone|interval)$/i.test(value.sql)
  );
}

function nameColumns(terms: readonly Term[]): void {
  let isInList = false;
  for (const [index, term] of terms.entries()) {
    const before = terms[index - 1];
    const after = terms[index + 1];
    if (term.keyword === "select") isInList = true;
    else if (/^(from|where|by|union|intersect|except)$/.test(term.keyword ?? "")) isInList = false;
    const startsItem = /^(select|distinct|,)$/.test(before?.keyword ?? "");
    const endsItem = after === undefined || /^(from|,|;)$/.test(after.keyword ?? "");
    if (isInList && endsItem && term.keyword === undefined && isBareAlias(terms, index))
      term.sql = `AS ${quoteName(term.sql)}`;
    else if (isInList && startsItem && endsItem && term.columnName !== undefined)
      term.sql += ` AS ${quoteName(withoutNul(term.columnName))}`;
  }
}

/** Returns the name of the column or field, if that is all that the tokens are. */
function columnIn(tokens: readonly Token[]): string | undefined {
  const isPath = tokens.every((token, index) => (index % 2 === 1 ? is(token, ".") : /^(word|name)$/.test(token.kind)));
  return isPath ? tokens.at(-1)?.text : undefined;
}

/** Returns tokens as people read them, for names and errors. */
function sourceOf(tokens: readonly Token[]): string {
  const strings = tokens.map(({ kind, text, children }) => {
    if (kind === "(" || kind === "[") return `${kind}${sourceOf(children)}${kind === "(" ? ")" : "]"}`;
    return kind === "value" ? "?" : text;
  });
  return strings.join(" ").replace(/ (?=[,.([])|(?<=\.) /g, "");
}

function withoutNul(name: string): string {
  return name.replaceAll("\0", "");
}

function stringLiteral(text: string): string {
  return text.includes("\0") ? `(${text.split("\0").map(quoteString).join(" || chr(0) || ")})` : quoteString(text);
}

/** DuckDB would take the suffix of `10L` for an alias. */
function numberLiteral(text: string): string {
  const [, digits = "", suffix = ""] = /^([\d.]+(?:e[+-]?\d+)?)(.*)$/.exec(text.toLowerCase()) ?? [];
  if (suffix === "") return digits;
  if (!Object.hasOwn(NUMBER_SUFFIXES, suffix)) throw unsupported(`the literal ${text}`);
  return `CAST(${digits} AS ${NUMBER_SUFFIXES[suffix]})`;
}

/** In FROM, the two items would be two tables, and each position would be joined with each element. */
function refusePositionsInFrom(terms: readonly Term[]): void {
  let isInFrom = false;
  for (const [index, { keyword, severalItemsOf }] of terms.entries()) {
    if (keyword === "select") isInFrom = false;
    if (keyword === "join" || (keyword === "from" && terms[index - 1]?.keyword !== "distinct")) isInFrom = true;
    if (isInFrom && severalItemsOf)
      throw new VolleyError(
        "SQL_UNSUPPORTED",
        `${severalItemsOf} cannot be a table in FROM. Call it in the select list`,
      );
  }
}

function symbolTerm({ text }: Token): Term {
  const symbol = text.toLowerCase();
  const sql = SYMBOLS.has(symbol) ? symbol : REPLACED_SYMBOLS[symbol];
  if (sql === undefined) throw unsupported(symbol === "->" ? "a lambda in this place" : `the operator ${symbol}`);
  return { sql, keyword: sql.toLowerCase() };
}

/** Refuses the clauses that DuckDB lacks or reads in another way, such as `CLUSTER BY`, if one starts `rest`. */
function refuseUnknownClause(rest: readonly Token[]): void {
  const [token, next] = rest as [Token, Token | undefined];
  const word = token.text.toLowerCase();
  if (is(next, "by") && !is(token, "group", "order", "partition")) throw unsupported(`${word.toUpperCase()} BY`);
  if (word === "with" && is(next, "rollup", "cube")) throw unsupported(`WITH ${next?.text.toUpperCase()}`);
  if ((word === "distinct" && is(next, "on")) || (is(token, "year", "day", "hour", "minute") && is(next, "to")))
    throw unsupported(sourceOf(rest.slice(0, 2)).toUpperCase());
  if (word === "pivot" && next?.kind === "(")
    throw unsupported("PIVOT", 'Write df.groupBy("key").pivot("column", values).agg(…)');
}

/** Refuses the clauses at the start of `rest` that cannot follow a call of this entry. */
function refuseClauses(name: string, entry: SparkFunction, rest: readonly Token[]): void {
  if (is(rest[0], "ignore", "respect") && is(rest[1], "nulls"))
    throw unsupported(sourceOf(rest.slice(0, 2)).toUpperCase());
  const hasClauses = is(rest[0], "over") || (is(rest[0], "filter") && rest[1]?.kind === "(");
  if (hasClauses && entry.kind === undefined) throw unsupported(`FILTER or OVER after ${name}`);
}

/** Whether the brackets that start `rest` are those of `FROM t AS u(a, b)` or `WITH u(a, b) AS (…)`, and not those of a call. */
function namesColumnsOfTable([brackets, second, third]: readonly Token[], previous: Term | undefined): boolean {
  const isName = (child: Token) => child.kind === "word" || child.kind === "name" || is(child, ",");
  if (brackets?.children.every(isName) !== true) return false;
  if (is(second, "as") && third?.kind === "(" && is(third.children[0], "select", "values", "with")) return true;
  if (previous === undefined) return false;
  const { keyword, isTable, sql } = previous;
  return keyword === "as" || isTable === true || (keyword === undefined && sql.endsWith(")"));
}
