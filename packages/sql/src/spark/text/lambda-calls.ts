/** Translates the calls that have a lambda, such as `transform(scores, x -> x * 2)`. */

import { VolleyError } from "volley";
import { GENERATED_PREFIX } from "../../base/sql-text.js";
import { type Callback, LAMBDAS, type LambdaFunctionName, type Tree } from "../lambdas.js";
import { unsupported } from "../unsupported.js";
import { is, splitAtCommas, type Token } from "./tokens.js";

const literal = (sql: string): Tree => ({ kind: "literal", sql });

export function isLambdaFunction(name: string): name is LambdaFunctionName {
  return Object.hasOwn(LAMBDAS, name);
}

export class LambdaCalls {
  /** The SQL of the parameters of the enclosing lambdas, by their names in lower case, outermost first. */
  readonly #scopes: ReadonlyMap<string, string>[] = [];
  readonly #translate: (tokens: readonly Token[]) => string;

  constructor(translate: (tokens: readonly Token[]) => string) {
    this.#translate = translate;
  }

  /** Returns the SQL of a parameter, if the token names one. */
  parameter({ kind, text }: Token): string | undefined {
    if (kind !== "word" && kind !== "name") return undefined;
    return this.#scopes.findLast((scope) => scope.has(text.toLowerCase()))?.get(text.toLowerCase());
  }

  call(name: LambdaFunctionName, items: readonly Token[][]): string {
    const { operands: count, write } = LAMBDAS[name];
    const lambdas = items.slice(count);
    if (lambdas.length < 1 || lambdas.length > (write === LAMBDAS.aggregate.write ? 2 : 1))
      throw unsupported(`${name} with ${items.length} operands`);
    const operands = items.slice(0, count).map((item) => literal(this.#translate(item)));
    return sqlOf(
      write(
        operands,
        lambdas.map((item) => this.#callback(name, item)),
      ),
    );
  }

  #callback(name: string, [head, arrow, ...body]: readonly Token[]): Callback {
    if (head === undefined || !is(arrow, "->"))
      throw new VolleyError("SQL_PARSE", `${name} needs a lambda, such as x -> x + 1`);
    const names = head.kind === "(" ? splitAtCommas(head.children).flat() : [head];
    return (parameters, hasIndex) => {
      // The typed functions, whose variables the text may read, have other names.
      const first = `${GENERATED_PREFIX}text_first${this.#scopes.length}`;
      const second = `${GENERATED_PREFIX}text_second${this.#scopes.length}`;
      const values = parameters({ kind: "column", id: first }, { kind: "column", id: second }).map(sqlOf);
      if (names.length !== values.length && !(hasIndex && names.length === 1))
        throw new VolleyError("SQL_ANALYSIS", `the lambda of ${name} cannot have ${names.length} parameters`);
      this.#scopes.push(new Map(names.map(({ text }, index) => [text.toLowerCase(), `(${values[index]})`])));
      const sql = this.#translate(body);
      this.#scopes.pop();
      return { body: literal(sql), first, second };
    };
  }
}

/** Prints what an entry of `LAMBDAS` has made of literals. */
function sqlOf(node: Tree): string {
  if (node.kind === "lambda") return node.write(...[...node.operands, node.body].map(sqlOf));
  if (node.kind === "template") return node.write(...node.operands.map(sqlOf));
  return node.kind === "column" ? node.id : node.sql;
}
