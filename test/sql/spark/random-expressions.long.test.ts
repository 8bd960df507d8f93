// Needs Java.
/** Draws expressions over decimals, doubles, text and instants, and compares their text with that of real Spark. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { VolleyError } from "volley";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startFixture } from "../fixture.ts";
import { askSpark } from "./ask-spark.ts";
import { sessionWithTable } from "./compare.ts";

const TIME_ZONE = "America/New_York";
const EXPRESSION_COUNT = 240;
const { vc, directory } = await startFixture();

type Draw = fc.Arbitrary<string>;

/** Fills each `?` of one of the forms with an operand. */
function forms(strings: readonly string[], ...operands: Draw[]): Draw {
  return fc
    .tuple(fc.constantFrom(...strings), ...operands)
    .map(([text, ...values]) => values.reduce((filled, value) => filled.replace("?", value), text));
}

function instant(depth: number): Draw {
  const leaf = fc.constantFrom("t", "to_timestamp(iso)", "cast(d as timestamp)", "cast(big as timestamp)");
  if (depth === 0) return leaf;
  const moved = ["date_trunc('day', ?)", "date_trunc('hour', ?)", "(? + interval 1 day)", "(? - interval 90 minutes)"];
  return fc.oneof(leaf, forms([...moved, "to_timestamp(cast(? as string))"], instant(depth - 1)));
}

function number(depth: number): Draw {
  const leaf = fc.constantFrom("m", "m", "x", "i", "id", "cast(x as float)", "0.075", "19.99", "3", "1.005D");
  if (depth === 0) return leaf;
  const operand = number(depth - 1);
  const binary = ["(? + ?)", "(? - ?)", "(? * ?)", "try_divide(?, ?)", "(? / (abs(?) + 1))", "coalesce(?, ?)"];
  const unary = ["round(?, 2)", "round(?)", "floor(?)", "try_cast(? as decimal(12, 2))", "cast(? as double)"];
  return fc.oneof(
    { arbitrary: forms(binary, operand, operand), weight: 4 },
    { arbitrary: forms([...unary, "avg(?) over (partition by k)"].slice(0, depth === 1 ? 6 : 5), operand), weight: 3 },
    forms(["hour(?)", "dayofyear(?)", "months_between(?, d)", "datediff(?, date '2024-01-01')"], instant(depth - 1)),
    leaf,
  );
}

const expression = fc.oneof(
  { arbitrary: number(3), weight: 5 },
  instant(2),
  forms(["? = ?", "? < ?", "cast(? as string) >= (? + 0.0)", "concat(?, '/', ?)"], number(1), number(1)),
);

it("gives Spark's value or fails", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const drawn = await fc.sample(expression, { seed: 1, numRuns: EXPRESSION_COUNT });
  const scalars = [...new Set(drawn)].map((text) => `cast(${text} as string)`);
  const path = join(directory, "answers.json");
  askSpark({ zones: [TIME_ZONE], scalars }, path);
  const answers: Record<string, unknown> = JSON.parse(readFileSync(path, "utf8"));
  const { session } = await sessionWithTable(vc, { timeZone: TIME_ZONE });
  let compared = 0;
  for (const text of scalars.filter((each) => answers[each] !== "error")) {
    const rows = await session
      .sparkSql(`select ${text} v from t order by id`)
      .collect()
      .catch((error: unknown) => (VolleyError.is(error, "SQL_EXECUTION") ? undefined : Promise.reject(error)));
    if (rows === undefined) continue;
    compared++;
    expect
      .soft(
        rows.map(({ v }) => v),
        text,
      )
      .toEqual(answers[text]);
  }
  expect(compared).toBeGreaterThan(0.95 * scalars.length);
});
