/** Spark's functions of values of any type: casts, nulls and choices. */

import { sparkCast } from "../casts.js";
import { typed } from "../placeholders.js";
import { once } from "../templates.js";
import { byType, entry, MANY, type SparkFunction } from "./entry.js";

const castFunction = (type: string) => entry(1, 1, (x) => sparkCast(x, type, { instead: "try_cast" }));

export const VALUE_FUNCTIONS = {
  bigint: castFunction("bigint"),
  boolean: castFunction("boolean"),
  double: castFunction("double"),
  float: castFunction("float"),
  int: castFunction("int"),
  smallint: castFunction("smallint"),
  string: castFunction("string"),
  timestamp: castFunction("timestamp"),
  tinyint: castFunction("tinyint"),

  coalesce: byType("coalesce", 1, MANY),
  greatest: byType("greatest", 2, MANY),
  if: byType("CASE", 3),
  ifnull: byType("coalesce", 2),
  isnull: entry(1, 1, (x) => `(${x} IS NULL)`),
  least: byType("least", 2, MANY),
  nullif: entry(2, 2, (value, other) =>
    once([value, other], (x, y) => `CASE WHEN ${typed("=", x, y)} THEN NULL ELSE ${x} END`),
  ),
  nvl: byType("coalesce", 2),
} satisfies Record<string, SparkFunction>;
