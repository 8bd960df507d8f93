/** Spark's functions of values of any type: casts, nulls and choices. */

import { asText, sparkCast } from "../casts.js";
import { typed } from "../placeholders.js";
import { once } from "../templates.js";
import { byType, entry, type SparkFunction } from "./entry.js";

const castFunction = (type: string) =>
  entry("number | boolean | time", (x) => sparkCast(x, type, { instead: "try_cast" }));

export const VALUE_FUNCTIONS = {
  bigint: castFunction("bigint"),
  binary: { ...castFunction("binary"), takes: "text" },
  boolean: castFunction("boolean"),
  coalesce: byType("coalesce", "number number... | text text..."),
  decimal: castFunction("decimal"),
  double: castFunction("double"),
  float: castFunction("float"),
  greatest: byType("greatest", "number number number... | text text text..."),
  if: byType("CASE", "boolean number number"),
  ifnull: byType("coalesce", "number number"),
  int: castFunction("int"),
  isnull: entry("value", (x) => `(${x} IS NULL)`),
  least: byType("least", "number number number... | text text text..."),
  nullif: entry("number number | text text", (value, other) =>
    once([value, other], (x, y) => `CASE WHEN ${typed("=", x, y)} THEN NULL ELSE ${x} END`),
  ),
  nvl: byType("coalesce", "number number"),
  raise_error: entry("text", (message) => `error(coalesce(${asText(message)}, 'null'))`),
  smallint: castFunction("smallint"),
  string: castFunction("string"),
  timestamp: castFunction("timestamp"),
  tinyint: castFunction("tinyint"),
  uuid: entry("", () => "CAST(uuid() AS VARCHAR)"),
} satisfies Record<string, SparkFunction>;
