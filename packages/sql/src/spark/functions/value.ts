/** Spark's functions of values of any type: casts, nulls and choices. */

import { asText, sparkCast } from "../casts.js";
import { once } from "../templates.js";
import { entry, type SparkFunction } from "./entry.js";
import { caseOf, coalesce, equals, extreme } from "./operators.js";

const castFunction = (type: string) =>
  entry("number | boolean | time", (x) => sparkCast(x, type, { instead: "try_cast" }));

export const VALUE_FUNCTIONS = {
  bigint: castFunction("bigint"),
  binary: { ...castFunction("binary"), takes: "text" },
  boolean: castFunction("boolean"),
  coalesce: entry("number number... | text text...", coalesce),
  decimal: castFunction("decimal"),
  double: castFunction("double"),
  float: castFunction("float"),
  greatest: entry("number number number... | text text text...", extreme("greatest")),
  if: entry("boolean number number", caseOf),
  ifnull: entry("number number", coalesce),
  int: castFunction("int"),
  isnotnull: entry("value", (x) => `(${x} IS NOT NULL)`),
  isnull: entry("value", (x) => `(${x} IS NULL)`),
  least: entry("number number number... | text text text...", extreme("least")),
  nullif: entry("number number | text text", (value, other) =>
    once([value, other], (x, y) => `CASE WHEN ${equals(x, y)} THEN NULL ELSE ${x} END`),
  ),
  nvl: entry("number number", coalesce),
  raise_error: entry("text", (message) => `error(coalesce(${asText(message)}, 'null'))`),
  smallint: castFunction("smallint"),
  string: castFunction("string"),
  timestamp: castFunction("timestamp"),
  tinyint: castFunction("tinyint"),
  uuid: entry("", () => "CAST(uuid() AS VARCHAR)", { traits: ["random"] }),
} satisfies Record<string, SparkFunction>;
