/** The calls of user-defined functions. */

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
import type { UserFunction } from "../task/user-functions.js";
import type { Binder } from "./binder.js";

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
  builder: Binder,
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
