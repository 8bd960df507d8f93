/** Makes user-defined functions callable from the queries of a task. */

import type { DuckDBDataChunk, DuckDBScalarFunction, DuckDBVector } from "@duckdb/node-api";
import { VolleyError } from "volley";
import { userFunctionError } from "volley/extend";
import { rowMapper, warnOnce } from "volley/internal";
import { duckdb } from "../base/duckdb.js";
import { fromJs } from "../types/from-js.js";
import { nativeType, type SqlType, transferType } from "../types/sql-type.js";
import { toJs } from "../types/to-js.js";
import { type Kernel, type KernelConnection, runningTask } from "./kernel.js";

export interface FunctionSignature {
  /** The generated name, which is unique in the driver's process. */
  readonly name: string;
  readonly args: readonly SqlType[];
  readonly returns: SqlType;
}

export interface UserFunction extends FunctionSignature {
  /** Takes the list of arguments. See `callUserFunction`. */
  readonly f: (values: readonly unknown[]) => unknown;
  /** Whether `f` is also called if an argument is null. */
  readonly passNulls: boolean;
  /** Set if `f` has a case for null that it is not going to get. It receives the arguments of each call that is left out. */
  readonly tryNulls?: ((values: readonly unknown[]) => void) | undefined;
  /** Set if `f` counts its calls in a task, so that no other slot may make some of them. */
  readonly isSerial: boolean;
  /** The macro around the function. A query still calls it if DuckDB could not export its plan. */
  readonly macro: { readonly name: string; readonly definition: string };
}

type ChunkFunction = (input: DuckDBDataChunk, output: DuckDBVector) => void;

/** DuckDB cannot unregister a function, so each name is registered once and calls the running task's closure. */
const implementations = new WeakMap<Kernel, Map<string, ChunkFunction | undefined>>();

/** Returns a DuckDB function that takes and returns the transfer types of the signature. */
export function scalarFunction({ name, args, returns }: FunctionSignature, run: ChunkFunction): DuckDBScalarFunction {
  return duckdb().DuckDBScalarFunction.create({
    name,
    parameterTypes: args.map((type) => nativeType(transferType(type))),
    returnType: nativeType(transferType(returns)),
    // Otherwise DuckDB would call the function on the driver to fold constants.
    volatile: true,
    specialHandling: true,
    mainFunction: (_, input, output) => run(input, output),
  });
}

/** Binds the functions to the connection. DuckDB keeps only the text of an error, so `onError` receives the original. Returns a function to call after the query. */
export function bindFunctions(
  connection: KernelConnection,
  functions: readonly UserFunction[],
  onError: (error: unknown) => void,
): () => void {
  const mappers: ReturnType<typeof rowMapper>[] = [];
  const byName = implementations.get(connection.kernel) ?? new Map<string, ChunkFunction | undefined>();
  implementations.set(connection.kernel, byName);
  for (const userFunction of functions) {
    const { name, args, returns } = userFunction;
    if (!byName.has(name)) connection.native.registerScalarFunction(dispatcher({ name, args, returns }, byName));
    const mapper = rowMapper(userFunction.f);
    mappers.push(mapper);
    const run = chunkFunction(userFunction, mapper.map);
    byName.set(name, (input, output) => {
      try {
        run(input, output);
      } catch (error) {
        onError(error);
        throw new Error("a user-defined function failed");
      }
    });
    runningTask().addTaskCompletionListener(() => byName.set(name, undefined));
    connection.callsJavaScript = true;
  }
  return () => {
    for (const mapper of mappers) mapper.close();
  };
}

function dispatcher(
  signature: FunctionSignature,
  byName: Map<string, ChunkFunction | undefined>,
): DuckDBScalarFunction {
  return scalarFunction(signature, (input, output) => byName.get(signature.name)?.(input, output));
}

function chunkFunction(
  { args, returns, passNulls, tryNulls }: UserFunction,
  map: (calls: unknown[][]) => Iterable<unknown>,
): ChunkFunction {
  const readers = args.map((type, index) => toJs(type, { bigints: false, label: `argument ${index + 1} of a udf` }));
  const toResult = fromJs(returns, "the result of a udf");
  return (input, output) => {
    const columns = readers.map((read, index) => input.getColumnValues(index).map((value) => read(value)));
    const vector = output as DuckDBVector<ReturnType<typeof toResult>>;
    const calls: unknown[][] = [];
    const calledRows: number[] = [];
    for (let row = 0, rows = input.rowCount; row < rows; row++) {
      const values = columns.map((column) => column[row]);
      if (!passNulls && values.includes(null)) {
        tryNulls?.(values);
        vector.setItem(row, null);
      } else {
        calls.push(values);
        calledRows.push(row);
      }
    }
    let index = 0;
    for (const result of map(calls)) vector.setItem(calledRows[index++] as number, toResult(result));
    output.flush();
  };
}

/** Reports a function that has another result than null for arguments of which one is null. */
export function tryNulls(f: (...args: unknown[]) => unknown, values: readonly unknown[]): void {
  let result: unknown;
  try {
    result = callUserFunction(f, values);
  } catch {
    // It has no case for this argument, so null is its only result.
    return;
  }
  if (result === null || result === undefined) return;
  warnOnce(
    "DEFAULT_IGNORED",
    "a udf has a result for a null argument, but is not called for nulls, so such rows get null. " +
      "To call it, pass passNulls: true. To get null, pass passNulls: false",
  );
}

export function callUserFunction(f: (...args: unknown[]) => unknown, values: readonly unknown[]): unknown {
  let result: unknown;
  try {
    result = f(...values);
  } catch (error) {
    throw userFunctionError("udf", error);
  }
  if (!(result instanceof Promise)) return result;
  // The error below is reported instead of a rejection, which would otherwise end the slot as unhandled.
  result.catch(() => undefined);
  throw new VolleyError("PROMISE_IN_SYNC_FUNCTION", "a udf must be synchronous; use rdd() and mapAsync instead");
}
