/** The driver's side of a user-defined function. */

import type { Analyzer } from "../analysis/analyzer.js";
import { resolveTypes } from "../analysis/schema.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import {
  columnReference,
  type ExpressionTree,
  findAll,
  isExpression,
  isTable,
  rewrite,
  rewriteChildren,
  scalarSubquery,
  stringConstant,
} from "../logical/syntax-tree.js";
import type { RegisteredFunction } from "../sources/table.js";
import { sparkName } from "../spark/casts.js";
import { typedCall } from "../spark/text/typed-calls.js";
import { callUserFunction, scalarFunction, type UserFunction } from "../task/user-functions.js";
import { keepByteOrderMarks } from "../types/byte-order-mark.js";
import { listType, type SqlType, transferType } from "../types/sql-type.js";
import type { QueryBuilder } from "./query-builder.js";

let lastId = 0;

export class FunctionDefinition {
  /** The macro that queries call. It casts the arguments and the result of the function that tasks register. */
  readonly macro: string;
  readonly f: (...args: unknown[]) => unknown;
  readonly typeNames: readonly string[];
  readonly passNulls: boolean;
  readonly #isSerial: boolean;
  #declared: Promise<UserFunction> | undefined;

  constructor(
    f: (...args: unknown[]) => unknown,
    args: readonly string[],
    returns: string,
    passNulls: boolean,
    { isSerial = false, macro = `${GENERATED_PREFIX}udf_${++lastId}_` } = {},
  ) {
    this.macro = macro;
    this.#isSerial = isSerial;
    this.passNulls = passNulls;
    this.f = f;
    this.typeNames = [returns, ...args];
  }

  /** Makes the function known to the analyzer, once per process. */
  declare(analyzer: Analyzer): Promise<UserFunction> {
    this.#declared ??= this.#declare(analyzer);
    return this.#declared;
  }

  async #declare(analyzer: Analyzer): Promise<UserFunction> {
    const [returns, ...args] = (await resolveTypes(analyzer, this.typeNames)) as [SqlType, ...SqlType[]];
    const signature = { name: `${this.macro}call`, args, returns };
    const standIn = scalarFunction(signature, () => {
      throw new Error("a user-defined function runs only on executors");
    });
    await analyzer.withConnection(async (connection) => connection.registerScalarFunction(standIn));
    const parameters = args.map((_, index) => `argument${index + 1}`);
    const casts = args.map((type, index) => {
      const cast = `CAST(CAST(${parameters[index]} AS ${type.sql}) AS ${transferType(type).sql})`;
      const kept = keepByteOrderMarks(cast, type);
      if (kept === cast || type.id !== "STRUCT") return kept;
      // The expression for a struct would evaluate the argument once per field, but that for a list does not.
      return `list_extract(${keepByteOrderMarks(`list_value(${cast})`, listType(type))}, 1)`;
    });
    const body = `CAST(${signature.name}(${casts.join(", ")}) AS ${returns.sql})`;
    const definition = `CREATE MACRO IF NOT EXISTS ${this.macro}(${parameters.join(", ")}) AS ${body}`;
    await analyzer.query(definition);
    return {
      ...signature,
      f: callUserFunction.bind(undefined, this.f),
      passNulls: this.passNulls,
      isSerial: this.#isSerial,
      macro: { name: this.macro, definition },
    };
  }
}

/**
 * Returns the type to which each argument is converted as by `cast`, if it is. The macro's own casts are DuckDB's, which
 * would round 1.5 to 2.
 */
export function argumentTypes({ args }: UserFunction): (string | undefined)[] {
  return args.map((type) => (type.children.length > 0 && type.id !== "LIST" ? undefined : sparkName(type)));
}

/** Replaces the calls of registered functions in SQL text by their macros. It returns the same tree if there are none. */
export async function withUserFunctions<Tree extends object>(
  tree: Tree,
  functions: ReadonlyMap<string, RegisteredFunction>,
  builder: QueryBuilder,
): Promise<Tree> {
  const callToFunction = new Map<object, UserFunction>();
  for (const node of findAll(tree, isExpression)) {
    const definition = node.class === "FUNCTION" ? functions.get(node.function_name?.toLowerCase() ?? "") : undefined;
    if (definition !== undefined) callToFunction.set(node, await builder.function(definition, node.function_name));
  }
  const inTableFunctions = new Set<object>(
    findAll(tree, isTable).flatMap((table) => findAll(table.function, isExpression)),
  );
  const replace = (node: object): object | undefined => {
    const declared = callToFunction.get(node);
    if (declared === undefined) return undefined;
    const call = rewriteChildren(node as ExpressionTree, replace);
    const operands = call.arguments ?? [];
    const path = "qualified_name" in node ? (node.qualified_name as { path: string[] }).path : [];
    // In a method call such as `x.f()`, the qualifier is the first argument.
    const isMethod = path.length > 1 && operands.length < declared.args.length;
    const receiver = { expression: { ...columnReference(""), column_names: path.slice(0, -1) } };
    const types = argumentTypes(declared);
    const converted = (isMethod ? [receiver, ...operands] : operands).map((operand, index) => {
      const type = types[index];
      if (type === undefined) return operand;
      return { ...operand, expression: typedCall("column_cast", [operand.expression, stringConstant(type)]) };
    });
    const { name } = declared.macro;
    const macro = { ...call, function_name: name, qualified_name: { path: [name] }, arguments: converted };
    // DuckDB would compute a constant argument of a table function on the driver.
    const isConstant = inTableFunctions.has(node) && findAll(node, isExpression).every((part) => !part.column_names);
    return isConstant ? scalarSubquery(macro) : macro;
  };
  return callToFunction.size === 0 ? tree : rewrite(tree, replace);
}
