import { checkOptions } from "volley/extend";
import { testsForNull } from "../../execution/null-defaults.js";
import { FunctionDefinition } from "../../execution/user-function.js";
import { duckDbType } from "../../spark/text/parse-columns.js";
import { invalidArgument, requireNames } from "../arguments.js";
import { Column, expressionOf, type Missing, type Operand, withNames } from "../column.js";
import type { ValueOf } from "../row-types.js";

/** A user-defined function. Call it with columns or their names, or pass it to `session.udf.register` to call it from SQL text. */
export type Udf<Args extends readonly string[] = readonly string[], Returns extends string = string> = (
  ...operands: {
    [K in keyof Args]:
      | string
      | Operand<ValueOf<Args[K]> | null>
      | Column<ValueOf<Args[K]> | Missing | (ValueOf<Args[K]> extends number ? bigint : never)>;
  }
) => Column<ValueOf<Returns> | null>;

/** The values that a user-defined function may return for a type. */
export type UdfResult<Type extends string> =
  ValueOf<Type> | (ValueOf<Type> extends number ? bigint : never) | null | undefined;

const definitions = new WeakMap<object, FunctionDefinition>();

/**
 * Turns a synchronous closure into a function of columns. The closure is captured when an action runs, like the function
 * of an RDD. Arguments are converted to the types in `args` as by `cast`. If one is null, the result is null and `f` is not called,
 * unless `passNulls` is true. If `f` has a default for null and `passNulls` is not stated, a null fails with `DEFAULT_IGNORED`.
 *
 * An action fails with `USER_FUNCTION_FAILED` if `f` throws, and with `INVALID_DATA` if its result is not of the type
 * `returns`.
 *
 * @example
 * const withTax = udf((total) => total * (1 + rate), { args: ["double"], returns: "double" });
 * orders.withColumn("gross", (c) => withTax(c.total));
 */
export function udf<const Args extends readonly string[], Returns extends string, PassNulls extends boolean = false>(
  f: (
    ...values: NoInfer<{ -readonly [K in keyof Args]: ValueOf<Args[K]> | (true extends PassNulls ? null : never) }>
  ) => NoInfer<UdfResult<Returns>>,
  types: { readonly args: Args; readonly returns: Returns; readonly passNulls?: PassNulls | undefined },
): Udf<Args, Returns> {
  if (typeof f !== "function") throw invalidArgument("udf", "a function", f);
  checkOptions(types, "udf", ["args", "returns", "passNulls"]);
  const { args, returns, passNulls = false } = types;
  if (typeof passNulls !== "boolean") throw invalidArgument("udf", "true or false as passNulls", passNulls);
  if (!Array.isArray(args)) throw invalidArgument("udf", "an array of type names as args", args);
  requireNames([...args, returns], "udf");
  const definition = new FunctionDefinition(
    f as (...values: unknown[]) => unknown,
    args.map(typeOfName),
    typeOfName(returns),
    passNulls,
    {
      mayIgnoreDefault: types.passNulls === undefined && testsForNull(f),
    },
  );
  const apply = (...operands: unknown[]) =>
    new Column({ kind: "udf", definition, operands: withNames(operands, () => true, false).map(expressionOf) });
  definitions.set(apply, definition);
  return apply as Udf<Args, Returns>;
}

/** As in `cast`, "timestamp" is an instant, which DuckDB calls TIMESTAMPTZ. */
function typeOfName(name: string): string {
  return duckDbType(name)
    .replace(/^\s*timestamp(_ltz)?\s*$/i, "timestamptz")
    .replace(/^\s*timestamp_ntz\s*$/i, "timestamp");
}

export function definitionOf(value: object): FunctionDefinition {
  const definition = definitions.get(value);
  if (definition === undefined) throw invalidArgument("udf.register", "the result of udf(f, { args, returns })", value);
  return definition;
}
