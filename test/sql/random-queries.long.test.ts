/** Set SQL_SEEDS to `first-last` for a longer run, or to one number to repeat a failure. */

import { it } from "vitest";
import { startDifferential } from "./differential.ts";
import { randomQuery } from "./random-queries.ts";

const { expectSameRows } = await startDifferential();
const [first = 0, last = first] = (process.env.SQL_SEEDS ?? "100-124").split("-").map(Number);

it.each(Array.from({ length: last - first + 1 }, (_, index) => first + index))(
  "random query %i returns what DuckDB returns",
  async (seed) => {
    const { sql, isOrdered } = randomQuery(seed);
    await expectSameRows(sql, isOrdered, ["broadcast", "shuffle", "mixed"]);
  },
);
