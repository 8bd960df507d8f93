/** Generates queries over the tables of tables.ts. Every subquery has the columns k, v and s, so that any two compose. */

import { Prng } from "@volley/engine/lib/math/prng.js";

const JOINS = ["INNER", "LEFT", "RIGHT", "FULL"];
const SET_OPERATORS = ["UNION ALL", "UNION", "INTERSECT", "INTERSECT ALL", "EXCEPT", "EXCEPT ALL"];
const FILTERS = ["k > 2", "k IS NULL OR v < 4", "s = 'x'", "k % 3 = 0", "v > 1000", "s IS DISTINCT FROM 'y'"];
const AGGREGATES = [
  "sum(v)",
  "count(*)",
  "count(DISTINCT v)",
  "sum(DISTINCT k)",
  "median(v)",
  "max(v) FILTER (WHERE k > 0)",
  "min(v)",
  "count(v) + count(DISTINCT s)",
];
const CONDITIONS = [
  "x.k = y.k",
  "x.k = y.k AND x.s = y.s",
  "x.s = y.s AND y.k = x.k",
  "x.k IS NOT DISTINCT FROM y.k",
  "x.k = y.k AND x.v < y.v",
  "x.k = y.v",
  "x.k + 1 = y.k",
  "x.k > y.k + 14",
];
const WINDOWS = [
  "rank() OVER (PARTITION BY k ORDER BY v)",
  "sum(v) OVER (PARTITION BY s)",
  "count(*) OVER (PARTITION BY k, s) + dense_rank() OVER (PARTITION BY s ORDER BY k DESC)",
];

function chooser(seed: number) {
  const random = new Prng(seed);
  return <T>(choices: readonly T[]): T => choices[random.nextUint32() % choices.length] as T;
}

/** Returns one join between filtered or grouped tables. Consecutive seeds have different types of join. */
export function randomJoin(seed: number): { sql: string; isOrdered: boolean } {
  const choose = chooser(seed);
  const side = (table: string) =>
    choose([
      `(SELECT k, v, s FROM ${table})`,
      `(SELECT k, v, s FROM ${table} WHERE ${choose(FILTERS)})`,
      `(SELECT k, sum(v) AS v, min(s) AS s FROM ${table} GROUP BY k)`,
    ]);
  const [left, right] = choose([
    [side("a"), side("b")],
    [side("b"), side("a")],
  ]);
  const type = [...JOINS, "SEMI", "ANTI"][seed % (JOINS.length + 2)];
  const joined = `${left} x ${type} JOIN ${right} y ON ${choose(CONDITIONS.slice(0, -1))}`;
  const isOrdered = choose([true, false, false]);
  const items = isOrdered ? "x.k, count(*), sum(x.v)" : "*";
  return { sql: `SELECT ${items} FROM ${joined}${isOrdered ? " GROUP BY 1 ORDER BY 1" : ""}`, isOrdered };
}

/** A query is reproducible from its seed. */
export function randomQuery(seed: number): { sql: string; isOrdered: boolean } {
  const choose = chooser(seed);

  function query(depth: number): string {
    if (depth === 0) return `SELECT k, v, s FROM ${choose(["a", "a", "a", "b", "b", "b", "c", "e"])}`;
    const input = () => `(${query(choose([0, depth - 1, depth - 1]))})`;
    const not = () => choose(["", "NOT"]);
    const joined = () => `${input()} x ${choose(JOINS)} JOIN ${input()} y ON ${choose(CONDITIONS)}`;
    return choose([
      () => `SELECT * FROM ${input()} WHERE ${choose(FILTERS)}`,
      () => `SELECT DISTINCT k, ${choose(["v", "k % 2 AS v"])}, s FROM ${input()}`,
      () => `SELECT ${choose(["x", "y"])}.k, ${choose(["x", "y"])}.v, ${choose(["x", "y"])}.s FROM ${joined()}`,
      () => `SELECT ${choose(["x", "y"])}.k, count(*) AS v, min(x.s) AS s FROM ${joined()} GROUP BY 1`,
      () => `SELECT k, ${choose(AGGREGATES)} AS v, max(s) AS s FROM ${input()} GROUP BY k`,
      () =>
        `SELECT k, ${choose(AGGREGATES)} AS v, s FROM ${input()} GROUP BY ${choose(["k, s", "ROLLUP (k, s)", "k, CUBE (s)"])}`,
      () => `SELECT min(k) AS k, ${choose(AGGREGATES)} AS v, min(s) AS s FROM ${input()}`,
      () => `SELECT * FROM ${input()} WHERE k ${not()} IN (SELECT k FROM ${input()})`,
      () => `SELECT k, (k IN (SELECT k FROM ${input()}))::INTEGER AS v, s FROM ${input()}`,
      () => `SELECT * FROM ${input()} x WHERE ${not()} EXISTS (FROM ${input()} y WHERE ${choose(CONDITIONS)})`,
      () => `SELECT * FROM ${input()} x WHERE k ${not()} IN (SELECT k FROM ${input()} y WHERE x.s = y.s)`,
      () => `SELECT k, (SELECT max(y.v) FROM ${input()} y WHERE x.k = y.k) AS v, s FROM ${input()} x`,
      () => `SELECT k, ${choose(WINDOWS)} AS v, s FROM ${input()}`,
      () => `${input()} ${choose(SET_OPERATORS)} ${input()}`,
      () => `SELECT * FROM ${input()} ORDER BY v DESC, k, s LIMIT ${choose([0, 1, 7, 100])} OFFSET ${choose([0, 3])}`,
      () =>
        `WITH t AS MATERIALIZED ${input()} SELECT x.k, y.v, x.s FROM t x ${choose(JOINS)} JOIN t y ON x.k = y.k AND x.v = y.v`,
    ])();
  }

  const sql = query(choose([2, 2, 3]));
  const isOrdered = choose([true, false, false]);
  return { sql: isOrdered ? `SELECT * FROM (${sql}) ORDER BY s DESC NULLS FIRST, k, v` : sql, isOrdered };
}
