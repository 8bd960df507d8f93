/** Spark's functions that take a lambda, for the typed functions and for SQL text. */

import { unlessNull } from "./functions/entry.js";
import { eachItem, once } from "./templates.js";

type Write<Result = string> = (...operands: string[]) => Result;

/** The nodes of expression/node.ts that these functions build. The caller's own nodes pass through unread. */
export type Tree =
  | { readonly kind: "column"; readonly id: string }
  | { readonly kind: "literal"; readonly sql: string }
  | {
      readonly kind: "template";
      readonly operands: readonly Tree[];
      readonly write: Write;
      readonly traits: readonly [];
    }
  | {
      readonly kind: "lambda";
      readonly operands: readonly Tree[];
      readonly body: Tree;
      readonly variables: Write<Record<string, string>>;
      readonly write: Write;
    };

const template = (operands: readonly Tree[], write: Write): Tree => ({ kind: "template", operands, write, traits: [] });

/**
 * Builds the body of the user's lambda. `parameters` makes its arguments of two variables, whose names hide no outer ones.
 * With `hasIndex`, the lambda may do without the second argument.
 */
export type Callback = (
  parameters: (first: Tree, second: Tree) => Tree[],
  hasIndex?: boolean,
) => { readonly body: Tree; readonly first: string; readonly second: string };

interface LambdaFunction {
  /** The number of operands before the lambdas. */
  readonly operands: number;
  readonly write: (operands: readonly Tree[], callbacks: readonly Callback[]) => Tree;
}

type Two = readonly [Tree, Tree];

const field = (struct: Tree, key: string | number) =>
  template([struct], (sql) => `struct_extract(${sql}, ${typeof key === "string" ? `'${key}'` : key})`);

/** Calls one of DuckDB's functions whose lambda takes an element and its position from 1. */
function overItems(name: "list_transform" | "list_filter"): LambdaFunction {
  const write: LambdaFunction["write"] = (operands, [callback]) => {
    const indexOf = (position: Tree) => template([position], (sql) => `CAST(${sql} - 1 AS INTEGER)`);
    const { body, first, second } = (callback as Callback)((item, position) => [item, indexOf(position)], true);
    return {
      kind: "lambda",
      operands,
      body,
      variables: (list) => ({ [first]: `(${list})[1]`, [second]: "CAST(1 AS BIGINT)" }),
      write: (list, sql) => `${name}(${list}, lambda ${first}, ${second}: ${sql})`,
    };
  };
  return { operands: 1, write };
}

/** Combines the results of a test as OR or AND would: `decisive` if one is that, or else null if one is null. */
function quantified(decisive: boolean): LambdaFunction {
  const combine = (results: string) =>
    once(
      [results],
      (x) =>
        `CASE WHEN list_contains(${x}, ${decisive}) THEN ${decisive} WHEN list_count(${x}) = len(${x}) THEN ${!decisive} END`,
    );
  return { operands: 1, write: (...given) => template([overItems("list_transform").write(...given)], combine) };
}

/** Calls a lambda of a key and a value. `each` receives the SQL of the entries, the variable, and the SQL of the result. */
function overEntries(each: (entries: string, entry: string, result: string) => string): LambdaFunction {
  const write: LambdaFunction["write"] = (operands, [callback]) => {
    const { body, first } = (callback as Callback)((entry) => [field(entry, "key"), field(entry, "value")]);
    return {
      kind: "lambda",
      operands,
      body,
      variables: (map) => ({ [first]: `map_entries(${map})[1]` }),
      write: (map, sql) => `map_from_entries(${each(`map_entries(${map})`, first, sql)})`,
    };
  };
  return { operands: 1, write };
}

function aggregate(operands: readonly Tree[], [merge, finish]: readonly Callback[]): Tree {
  const [list, initial] = operands as Two;
  const { body, first, second } = (merge as Callback)((state, next) => [field(state, "total"), field(next, "item")]);
  const last = finish?.((state) => [field(state, "total")]) ?? {
    first,
    body: field({ kind: "column", id: first }, "total"),
  };
  // DuckDB converts each result to the type of the elements, so the total and the elements are kept in one struct.
  const state = (total: string, item: string) => `struct_pack(total := ${total}, item := ${item})`;
  const having = (variable: string, sql: string, inner: string) =>
    `list_transform([${sql}], lambda ${variable}: ${inner})[1]`;
  const firstState = (items: string, start: string) => state(start, `(${items})[1]`);
  const merging = (start: Tree, write: (items: string, start: string, merged: string) => string): Tree => ({
    kind: "lambda",
    operands: [list, start],
    body,
    variables: (items, total) => ({ [first]: firstState(items, total), [second]: firstState(items, total) }),
    write,
  });
  const widened = merging(initial, (items, start, merged) => {
    const initialState = firstState(items, start);
    return `CASE WHEN FALSE THEN ${having(first, initialState, having(second, initialState, merged))} ELSE ${start} END`;
  });
  const folded = merging(widened, (value, given, merged) =>
    once([value, given], (items, start) => {
      const states = `list_concat([${state(start, "NULL")}], ${eachItem(items, (item) => state("NULL", item))})`;
      return `CASE WHEN ${items} IS NOT NULL THEN list_reduce(${states}, lambda ${first}, ${second}: ${state(merged, "NULL")}) END`;
    }),
  );
  return {
    kind: "lambda",
    operands: [folded],
    body: last.body,
    variables: (result) => ({ [last.first]: result }),
    write: (result, finished) => having(last.first, result, `CASE WHEN ${last.first} IS NOT NULL THEN ${finished} END`),
  };
}

function zipWith(operands: readonly Tree[], [callback]: readonly Callback[]): Tree {
  const { body, first } = (callback as Callback)((pair) => [field(pair, 1), field(pair, 2)]);
  const pairs = (...lists: string[]) => unlessNull(lists, (x, y) => `list_zip(${x}, ${y})`);
  return {
    kind: "lambda",
    operands,
    body,
    variables: (left, right) => ({ [first]: `${pairs(left, right)}[1]` }),
    write: (left, right, sql) => `list_transform(${pairs(left, right)}, lambda ${first}: ${sql})`,
  };
}

export const LAMBDAS = {
  aggregate: { operands: 2, write: aggregate },
  exists: quantified(true),
  filter: overItems("list_filter"),
  forall: quantified(false),
  map_filter: overEntries((entries, entry, sql) => `list_filter(${entries}, lambda ${entry}: ${sql})`),
  reduce: { operands: 2, write: aggregate },
  transform: overItems("list_transform"),
  transform_values: overEntries(
    (entries, entry, sql) =>
      `list_transform(${entries}, lambda ${entry}: struct_pack(key := struct_extract(${entry}, 'key'), value := ${sql}))`,
  ),
  zip_with: { operands: 2, write: zipWith },
} satisfies Record<string, LambdaFunction>;

export type LambdaFunctionName = keyof typeof LAMBDAS;
