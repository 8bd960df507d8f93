/** Awkward values of each kind of operand, and the calls that combine them for every entry of the table of functions. */

import { SPARK_FUNCTIONS } from "../../../packages/sql/src/spark/function-table.ts";
import { SYNONYMS } from "../../../packages/sql/src/spark/synonyms.ts";
import { CALLBACKS } from "./callbacks.ts";

const ROW_COUNT = 20;
const NAN = Number.NaN;
const INF = Number.POSITIVE_INFINITY;
const TEXTS = [
  "  Ada, a.b ",
  "",
  null,
  "a,b,,c,",
  "é😀e\u0301ß",
  "aaa",
  "\u00a0x\ty\n",
  "abcdefghijk",
  `${"long,".repeat(14)}é`,
];
const INSTANTS = [
  "2024-03-10T02:30:00Z",
  "2024-11-03T01:30:00Z",
  null,
  "2024-11-03T06:30:00Z",
  "1969-12-31T23:59:59.500Z",
  "2024-01-31T12:00:00Z",
];

/** Each column's type in Spark, its type in Volley, and its values. Those repeat with different periods, so that they meet in many ways. */
export const SAMPLE_COLUMNS: Record<string, [spark: string, volley: string, values: unknown[]]> = {
  id: ["int", "integer", Array.from({ length: ROW_COUNT }, (_, id) => id)],
  k: ["int", "integer", [0, 0, 1, 0, 2, 2, 2, 2, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 5, 6]],
  x: [
    "double",
    "double",
    [2.5, -0.5, null, 0, 1.005, 0.125, -1, 1e-12, NAN, INF, -INF, 1, 3.5, 3.5, 1234567.891, -25, 0.025, 710, 1e17, 0.3],
  ],
  y: ["double", "double", [1e9 + 1, 1e9 + 2, null, 1e9 + 7, 0, -2.675, 0.1, 15, -0.001, 4.5, 3]],
  f: ["float", "float", [0.1, 2.5, null, -7.25, 0, 1.005, 100]],
  m: ["decimal(12, 2)", "decimal(12, 2)", [2.5, -0.05, null, 0, 9999999999.99, -1.25, 3, 45, 0.07, -1234.56]],
  i: ["int", "integer", [7, -1, null, 0, 2147483647, -25, 35, 1, -2147483647]],
  big: ["bigint", "bigint", [1710054000, -1, 3, null, 0, 1730611800, -86401, 4102444800]],
  n: ["int", "integer", [1, 2, 0, -1, 3, null, -2, 5, 21, -20, 2]],
  n2: ["int", "integer", [2, 1, 3, 0, null, -1, 12]],
  part: ["double", "double", [1.7, 2.5, -1.7, 0.5]],
  b: ["boolean", "boolean", [true, false, null, true, false]],
  s: ["string", "varchar", TEXTS],
  s2: ["string", "varchar", ["Ada", "e😀", "", "aa", null, "kitten", "é"]],
  p: ["string", "varchar", ["a", ",", "", ",", "😀", "aa", null, "b"]],
  digits: [
    "string",
    "varchar",
    ["ff", "-10", null, " 101 ", "", "abc", "12z", "FFFFFFFFFFFFFFFF", "-0", "9223372036854775808", "g"],
  ],
  radix: ["int", "integer", [16, 10, 2, 36, 16, 10, 1, 16, -10, -16, null, 10, 16]],
  radix2: ["int", "integer", [10, -16, 2, 36, 16, -10, 37]],
  coded: ["string", "varchar", ["QWRh", "", null, "QQ==", "QQ", "QW\r\nRh", "w6k=", "Q W!"]],
  bytes: ["binary", "blob", ["QWRh", "", null, "w6k=", "AEE=", "/w=="]],
  d: ["date", "date", ["2024-01-31", "2024-02-29", null, "2023-12-31", "2024-03-10"]],
  d2: ["date", "date", ["2024-05-31", "2024-02-27", "2024-01-31"]],
  t: ["timestamp", "timestamptz", INSTANTS],
  wall: ["string", "varchar", ["2024-03-10 02:30:00", "2024-11-03 01:30:00", null, "1969-12-31 23:59:59"]],
  zone: [
    "string",
    "varchar",
    [
      "America/New_York",
      "America/New_York",
      "PST",
      "+05:30",
      "GMT-8",
      null,
      "UTC",
      "Asia/Kolkata",
      "-00:30",
      "EST",
      "Z",
    ],
  ],
  xs: ["array<int>", "integer[]", [[3, null, 1, 3, null], [], null, [2], [-1, 5, -1, 2], [null], [1, 2, 3]]],
  ys: ["array<int>", "integer[]", [[1, 9], [null, 2], [], [3, 3, 2], null]],
  ws: ["array<string>", "varchar[]", [["b", "a", "b"], [], null, ["", null], ["é", "Z", "😀"], [null]]],
  vs: ["array<string>", "varchar[]", [["a"], [null, "Z"], [], ["b", "", "b"], null]],
  ds: ["array<double>", "double[]", [[2.5, NAN, null], [0, -INF], [], [NAN, 1, NAN], null, [-0.5]]],
  es: ["array<double>", "double[]", [[NAN], [1, 0], [null], [2.5, 0.1]]],
  keys: ["array<string>", "varchar[]", [["b", "a"], [], null, ["é"], ["a", "a"]]],
  xss: ["array<array<int>>", "integer[][]", [[[1, null], [], [1]], [], null, [[2], null], [[null], [0]], [[]]]],
  byName: ["map<string, int>", "map(varchar, integer)", [{ a: 1, b: null }, {}, null, { b: 2 }, { A: 5, é: -1 }]],
  byName2: ["map<string, int>", "map(varchar, integer)", [{ c: 3 }, { B: null }, {}, null]],
  pairs: [
    "array<struct<u: string, v: int>>",
    "struct(u varchar, v integer)[]",
    [
      [
        { u: "b", v: 1 },
        { u: "a", v: null },
      ],
      [],
      null,
      [null],
    ],
  ],
  box: [
    "struct<u: int, w: struct<a: int, b: int>>",
    "struct(u integer, w struct(a integer, b integer))",
    [{ u: 1, w: { a: 2, b: 3 } }, null, { u: null, w: null }],
  ],
  json: ["string", "varchar", ['{"a": 1, "b": ["x", null]}', "{}", null, '{"a": null}']],
};

export const SAMPLE_ROWS = Array.from({ length: ROW_COUNT }, (_, id) =>
  Object.fromEntries(Object.entries(SAMPLE_COLUMNS).map(([name, [, , values]]) => [name, values[id % values.length]])),
);

const TEN_GROUPS = "'(a)(b)(c)(d)(e)(f)(g)(h)(i)(j)(z)?|(.)'";

/** Columns and constants, in Spark's SQL. */
const KINDS: Record<string, string[]> = {
  value: ["s", "i", "m", "b", "d"],
  number: ["x", "m", "i", "f", "y"],
  finite: ["y", "m", "i", "f"],
  exact: ["m", "i", "n"],
  integer: ["i", "big"],
  count: ["n", "n2", "part", "2"],
  days: ["n", "n2"],
  distance: ["n", "radix", "33"],
  places: ["0", "2", "-1"],
  year: ["2024", "1999"],
  seconds: ["big", "y", "m"],
  boolean: ["b"],
  flag: ["true", "false"],
  order: ["id", "-id"],
  rank: ["2", "3"],
  fraction: ["0.5", "0.1", "1"],
  accuracy: ["10000"],
  deviation: ["0.01"],
  seed: ["42"],
  text: ["s", "s2"],
  part: ["p", "'a'"],
  characters: ["p", "' aé,'"],
  padding: ["'é😀'"],
  separator: ["','"],
  regex: ["'(a)(,)?'", "'(.*)'", TEN_GROUPS],
  group: ["2", "0", "10", "1", "1", "11"],
  replacement: ["'<$1>'"],
  format: ["'%s|%5s'", "'%05d %.1f%%'", "'%,.2f'", "'%-6s|'", "'%s'"],
  digits: ["digits", "big"],
  base: ["radix", "radix2", "16"],
  base64: ["coded"],
  bytes: ["bytes"],
  bits: ["256"],
  charset: ["'utf-8'", "'ISO-8859-1'", "'US-ASCII'"],
  time: ["t", "d", "wall"],
  date: ["d", "date_add(d, 5)"],
  instant: ["t", "t + interval 20 hours"],
  dated: ["wall"],
  step: ["interval 1 month", "interval '-2 days'", "interval 7 hours"],
  zone: ["zone", "'America/New_York'"],
  unit: ["'week'", "'hour'", "'MM'"],
  period: ["'week'", "'YYYY'", "'quarter'", "'mon'"],
  field: ["'doy'", "'second'"],
  weekday: ["'Mon'"],
  parsing: ["'yyyy-MM-dd HH:mm:ss'"],
  printing: ["'yyyy-MM-dd HH:mm:ssXXX'", "'HH X XX Z ZZZZZ'"],
  list: ["xs", "ws", "ds", "xss"],
  lists: ["xss"],
  integers: ["xs", "ys"],
  texts: ["ws", "vs"],
  doubles: ["ds", "es"],
  keys: ["keys"],
  map: ["byName", "byName2"],
  key: ["'a'"],
  entries: ["pairs"],
  json: ["json"],
  schema: ["'a int, b array<string>'"],
  path: ["'$.b[0]'"],
};

/** The entries whose values change, that have none, or that need a clause of their own. Other tests check them. */
export const WITHOUT_FIXED_VALUES = [
  "current_date",
  "current_timestamp",
  "rand",
  "randn",
  "uuid",
  "raise_error",
  "monotonically_increasing_id",
  "grouping",
];

const WINDOW_FUNCTIONS = /^(any_value|first|last|lag|lead|nth_value|ntile|row_number|\w*rank|cume_dist)$/;

/** How Spark's SQL writes the functions that only its DataFrames have by these names. */
const SPELLINGS: Record<string, (...operands: string[]) => string> = {
  bitwise_not: (x) => `~${x}`,
  bitwise_and: (x, y) => `${x} & ${y}`,
  bitwise_or: (x, y) => `${x} | ${y}`,
  bitwise_xor: (x, y) => `${x} ^ ${y}`,
  // Volley's count is exact.
  approx_count_distinct: (x) => `count(distinct ${x})`,
  mode: (x) => `mode(${x}, true)`,
  count_distinct: (...values) => `count(distinct ${values.join(", ")})`,
  sum_distinct: (x) => `sum(distinct ${x})`,
  product: (x) => `if(count(${x}) = 0, null, aggregate(collect_list(${x}), 1D, (a, b) -> a * b))`,
};

export interface SampleCall {
  readonly name: string;
  readonly operands: readonly string[];
  /** A scalar has a value for each `id`, an aggregate one for each `k`, and a generator any number for each `id`. */
  readonly shape: "scalar" | "aggregate" | "window" | "generator";
  readonly text: string;
  readonly inSpark: string;
}

/** Returns the operands of the calls for one list of kinds: each sample at least once, with and without the optional ones. */
function operandsOf(written: readonly string[]): string[][] {
  const samples = written.map((kind, position) => {
    const name = kind.replace(/\W+$/, "");
    const values = KINDS[name];
    if (values === undefined) throw new Error(`there are no samples of the kind ${name}`);
    const turn = written.slice(0, position).filter((other) => other.replace(/\W+$/, "") === name).length;
    return [...values.slice(turn), ...values.slice(0, turn)];
  });
  const length = Math.max(1, ...samples.map((values) => values.length));
  const full = Array.from({ length }, (_, index) => samples.map((values) => values[index % values.length] as string));
  return /\W$/.test(written.at(-1) ?? "") && written.length > 1 ? [...full, ...operandsOf(written.slice(0, -1))] : full;
}

/** Further operands, where the combinations of the kinds miss an important case. */
const FURTHER: Record<string, string[][]> = {
  make_timestamp: [
    ["2024", "3", "10", "2", "30", "n"],
    ["2024", "11", "3", "1", "30", "59.5"],
    ["2024", "11", "3", "1", "30", "60", "zone"],
  ],
  format_string: [
    ["'%08.2f|%,d|%-5d|%.2s'", "x", "i", "n", "p"],
    ["'%s %f %s'", "x", "f", "b"],
  ],
  format_number: [
    ["x", "2"],
    ["y", "2"],
    ["m", "0"],
    ["i", "1"],
    ["x", "16"],
  ],
  regexp_replace: [
    ["s", "' *'", "''"],
    ["s", "'^ *'", "'-'"],
  ],
  split: [
    ["s", "'[, ]+'", "n"],
    ["s2", "''", "2"],
  ],
  median: [["x"]],
  percentile: [["x", "0.5"]],
  bround: [
    ["x", "2"],
    ["y", "2"],
    ["m", "1"],
    ["m", "0"],
    ["x", "-1"],
  ],
  sequence: [
    ["d", "d2", "interval 1 month"],
    ["d2", "d", "interval '-1 month'"],
  ],
  try_divide: [
    ["m", "m"],
    ["m", "i"],
    ["i", "m"],
    ["m", "0.0700"],
  ],
};

const TABLE_CALLS: SampleCall[] = Object.entries(SPARK_FUNCTIONS).flatMap(([name, { takes, kind }]) => {
  if (WITHOUT_FIXED_VALUES.includes(name)) return [];
  let shape: SampleCall["shape"] = kind === "call" ? "aggregate" : (kind ?? "scalar");
  if (WINDOW_FUNCTIONS.test(name)) shape = "window";
  const window = shape === "window" ? ` over (partition by k order by ${/rank|dist/.test(name) ? "b" : "id"})` : "";
  const all = takes.split("|").flatMap((kinds) => operandsOf(kinds.split(" ").filter(Boolean)));
  return [...all, ...(FURTHER[name] ?? [])].map((operands) => {
    const joined = name === "extract" ? operands.join(" from ").replaceAll("'", "") : operands.join(", ");
    const text = `${name}(${joined})${window}`;
    return { name, operands, shape, text, inSpark: SPELLINGS[name]?.(...operands) ?? text };
  });
});

/** Each synonym repeats the first and the last call of its function. */
const SYNONYM_CALLS = [...SYNONYMS].flatMap(([synonym, name]) => {
  const calls = TABLE_CALLS.filter((call) => call.name === name);
  return [...calls.slice(0, 1), ...calls.slice(1).slice(-1)].map((call) => {
    const text = call.text.replace(name, synonym);
    return { ...call, text, inSpark: text };
  });
});

export const SAMPLE_CALLS = [...TABLE_CALLS, ...SYNONYM_CALLS];

/** What Spark is asked: the shape of each expression, by its text. */
export const SAMPLE_QUESTIONS = Object.fromEntries([
  ...SAMPLE_CALLS.map(({ inSpark, shape }) => [inSpark, shape]),
  ...CALLBACKS.map(([text]) => [text, "scalar"]),
]);
