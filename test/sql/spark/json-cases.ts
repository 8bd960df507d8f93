/** Inputs for `from_json`, by schema. record.ts asks Spark for their values in both modes. */

const values = (list: string) => list.split(/\s*\|\s*/);
/** Puts each value between two fields that fit, which shows whether it spoils its neighbours. */
const field = (type: string, list: string): [string, string[]] => [
  `a int, v ${type}, z int`,
  values(`null | true | 1 | 1.5 | "x" | "" | [] | [1] | {} | {"z": 5} | ${list}`).map(
    (v) => `{"a": 1, "v": ${v}, "z": 2}`,
  ),
];

const WHOLE_INPUTS = [
  ...["", " ", "\n\t", '\uFEFF{"a": 1}', '{"a": 1, "b": "x\ny"}', '{"a": 1}\n{"a": 2}'],
  ...values(String.raw`null | 1 | "x" | true | not json | { | } | [ | [] | {} | [1, 2] | [null] | [1, "x"] | [1, 2 | [[1]] | [1] x
    | [{"a": 1}] | [{"a": 1}, {"a": "x", "b": "y"}, {"a": 3}] | [{"a": 1}, 2] | [{"a": 1}, null] | [{"a": 1}, {"a" | null x | nul
    | {"a": 1, "b": "x"} | {"a": 1, "b": 2} | {"a": "x", "b": 2} | {"a": 1, "b": "x | {"a": 1, "b": "x" | {"a": 1, "b": | {"a": 1, | {"a": 1 | {"a"
    | {"a": 1} x | {"a": 1}} | {"a": 1}, | {"a": 1}{"a": 2} | x {"a": 1} | {"a": 1,} | {"a": 1, "c": [1,]} | [1,] | {"a": 1 "b": "x"} | {a: 1}
    | {"a": 1, "b": x} | {"a": 1, "b": "x", "c": x} | {"a": 01, "b": "x"} | {"a": +1, "b": "x"} | {"a": 1 /* c */} | {"a": 1, "b": "\q"}
    | {'a': 1, 'b': 'x'} | {"a": 1, "b": 'x"y'} | {'a': 1, 'b': None} | {'a': 1, 'b': 'it\'s \\ {'} | {'a': 1, 'b': "it's"} | {"a": 1, "b": "it's | {"a": 1, "b": "it\'s"} | {"a": 1, "b": ",}"}
    | {"a": 1, "a": 2} | {"a": 1, "a": "x"} | {"a": 1, "a": null} | {"a": 1, "c": 1, "c": 2} | {"A": 1, "B": "x"} | {"\u0061": 1}
    | {"a": 1, "c": NaN} | {"a": 1, "c": nan} | {"a": 1, "b": "\ud83d"} | {"a": 1, "b": "}"} x | {"a": 1, "c": {"d": 1} | {"a": 1, "c": {"d": 1}, "b": "x`),
];
const NUMBERS = `0 | -0 | -0.0 | -1 | 1.0 | 1e2 | 1.50 | "1" | "1.5" | " 1" | 128 | 2147483647 | 2147483648 | 9007199254740993
  | 9223372036854775807 | 9223372036854775808 | 123456789012345678901234567890 | NaN | "NaN" | Infinity | -Infinity | "Infinity"
  | "-Infinity" | "+Infinity" | "INF" | "+INF" | "-INF" | "nan" | 1e40 | 1e400`;
const TIMES = `"2024-02-29" | "2023-02-29" | "2024-2-9" | "2024-02" | "2024" | "20240229" | "02/29/2024" | "2024/02/29" | " 2024-02-29 "
  | "2024-02-29T12:34:56" | "2024-02-29 12:34:56" | "2024-02-29T12:34:56Z" | "2024-02-29T12:34:56.789+05:30" | "2024-02-29T12:34:56+0530"
  | "2024-02-29T12:34:56.123456789Z" | "2024-02-29T12:34" | "2024-02-29T12:34Z" | "2024-02-29 12" | "2024-02-29T25:00:00" | "2024-02-29T24:00:00" | "2024-02-29 12:34:56 UTC"
  | "2024-02-29 12:34:56 Europe/Paris" | "2024-02-29 01:34:56 PM" | "2024-02-29 x" | "2024-11-03T01:30:00" | "2024-03-10T02:30:00" | "epoch" | "infinity"
  | 1700000000 | -1 | 17000000001 | 1700000000123456 | 1700000000.5 | "1700000000" | "19000"`;

export const JSON_CASES: readonly (readonly [schema: string, inputs: readonly string[]])[] = [
  ...["a int, b string", "array<int>", "array<struct<a: int, b: string>>", "map<string, int>"].map(
    (schema) => [schema, WHOLE_INPUTS] as const,
  ),
  [
    'struct<`a.b`: int, `*`: string, `2`: int, `q"`: int>',
    [String.raw`{"a.b": 1, "*": "x", "2": 3, "q\"": 4}`, ' {"a": {"b": 1}}\n', " null\n"],
  ],
  [
    "a int, s array<struct<p: int>>, _corrupt_record string",
    values(
      `{"s": [{"p": 1}, null]} | {"a": 1, "s": [{"p": "x"}]} | {"s": [1]} | | {'a': 1} | [] | {"a": 1} | {"a": "x"} | {"a | 1 | null | {"a": 1, "_corrupt_record": "x"}`,
    ),
  ],
  ...["byte", "int", "long", "double"].map((type) => field(type, NUMBERS)),
  field("float", `0.1 | "1.5" | "NaN" | 1e40`),
  field(
    "decimal(5, 2)",
    `${NUMBERS} | 1.005 | -1.005 | 999.994 | 999.995 | "1,2.5" | "1e2" | "1_0" | "+1.5" | ".5" | 1e-7 | 5e-3`,
  ),
  field(
    "decimal(38, 18)",
    `0.1 | 12345678901234567890 | 1234567890.123456789012345678 | "1234567890.123456789012345678"`,
  ),
  field("array<decimal(38, 18)>", "[1234567890.123456789012345678]"),
  field("map<string, decimal(38, 18)>", `{"k": 1234567890.123456789012345678}`),
  field("boolean", `false | 0 | "true"`),
  field(
    "string",
    String.raw`${NUMBERS} | 0.1 | 100.0 | 12345678.9 | 0.00001 | "é\n\u00e9" | {"k":[1,"é",null]} | {"k": 1.50,  "l": "\u00e9"}`,
  ),
  ...["date", "timestamp"].map((type) => field(type, TIMES)),
  field(
    "struct<p: int, q: int>",
    `{"p": 1, "q": 2} | {"p": "x", "q": 2} | {"p": 1, "q": [3]} | {"p": {"q": 7}, "q": 2} | [{"p": 1}]`,
  ),
  field(
    "array<int>",
    `[1, null] | [1, "x", 3] | ["x"] | [1, 2.5] | [1, [2], 3] | [1, {"z": 5}] | [1, ""] | [1, 2147483648]`,
  ),
  field("array<string>", `["x", 1, true, null, {"k":1}, [2]]`),
  field("array<date>", `["2024-02-29", "x"]`),
  field("array<array<int>>", `[[1], [2]] | [[1], ["x"], [3]] | [[1], 2, [3]]`),
  field(
    "array<struct<p: int, q: int>>",
    `[{"p": 1}, {"p": "x", "q": 2}, {"p": 3}] | [{"p": 1}, 2, {"p": 3}] | [{"p": 1}, null] | {"p": 1}`,
  ),
  field(
    "map<string, int>",
    `{"k": 1, "l": null} | {"k": 1, "l": "x", "m": 3} | {"k": "x"} | {"k": [1], "l": 2} | {"k": 1, "k": 2}`,
  ),
  field("map<string, string>", `{"k": 1, "l": "x", "m": {"n":true}}`),
  field("map<string, struct<p: int, q: int>>", `{"k": {"p": "x", "q": 2}, "l": {"p": 1}} | {"k": 1, "l": {"p": 1}}`),
  field("map<string, array<int>>", `{"k": [1, "x"], "l": [2]}`),
  field("struct<p: array<int>, q: int>", `{"p": [1, "x", 3], "q": 2}`),
];

export const JSON_ZONE = "America/New_York";

/** Returns Python that gives the result for each text as JSON, or "error". */
export function jsonProgram(schema: string, inputs: readonly string[], mode: string): string {
  const query = `select to_json(from_json(:text, '${schema}', map('mode', '${mode}')))`;
  return `[attempt(lambda: spark.sql(${JSON.stringify(query)}, {"text": text}).first()[0]) for text in ${JSON.stringify(inputs)}]`;
}
