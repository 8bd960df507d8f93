/** The data of the comparisons with Spark. It has nulls, empty text, negative numbers, month ends and changes of the clocks. */

export const TIME_ZONES = ["America/New_York", "UTC"] as const;

/** Each column's type in Spark, its type in Volley, and its values. */
export const COLUMNS: Record<string, [spark: string, volley: string, values: unknown[]]> = {
  id: ["int", "integer", [1, 2, 3, 4, 5, 6, 7]],
  k: ["string", "varchar", ["a", "a", "a", "b", "b", null, "c"]],
  i: ["int", "integer", [null, -7, 39, 0, 3, 3, null]],
  big: ["bigint", "bigint", [1710054000, -1, null, 0, 1730611800, 1730615400, 86399]],
  x: ["double", "double", [1.7, -1.7, null, 0, 2.5, -0.5, 1000]],
  m: ["decimal(6, 2)", "decimal(6, 2)", [1.99, -1.99, 0.5, null, -0.5, 10, 2.25]],
  b: ["boolean", "boolean", [true, false, null, true, false, true, null]],
  s: ["string", "varchar", ["  Ada, Lovelace ", "", null, "a,b,,c,", "50%_é😀\\", "\u00a0x\ty\r\nz", "it's a.b"]],
  digits: ["string", "varchar", ["12", " -7 ", null, "+3", "007", "0", "2147483647"]],
  loose: ["string", "varchar", ["1.5", "", "1e3", "0x10", "1_000", " Yes", "2d"]],
  d: ["date", "date", ["2024-01-31", "2024-02-29", null, "2023-12-31", "2021-01-03", "1969-12-31", "2024-03-10"]],
  t: [
    "timestamp",
    "timestamptz",
    [
      "2024-03-10T06:59:59.250Z",
      "2024-03-10T07:00:00Z",
      null,
      "2024-11-03T05:30:00Z",
      "2024-11-03T06:30:00Z",
      "1969-12-31T23:59:59.500Z",
      "2025-01-01T03:04:05Z",
    ],
  ],
  iso: [
    "string",
    "varchar",
    [
      "2024-03-10 02:30:00",
      "2024-11-03 01:30:00",
      null,
      "2024-03-09T23:00:00-05:00",
      "2024-02-29",
      "2024-07-01T12:00:00.123Z",
      "2024-1-5 7:08:09",
    ],
  ],
  wall: [
    "string",
    "varchar",
    [
      "2024-03-10 02:30:00",
      "2024-11-03 01:30:00",
      null,
      "1969-12-31 23:59:59",
      "2024-02-29 00:00:00",
      "2024-07-01 12:00:00",
      "2024-12-31 23:00:00",
    ],
  ],
  dmy: ["string", "varchar", ["31/01/2024", "30/02/2024", null, "1/2/2024", "01/02/24", "", "29/02/2024 "]],
  xs: ["array<int>", "integer[]", [[3, null, 1, 3, null], [], null, [2], [-1, 5, -1], [null], [7, 8]]],
  words: ["array<string>", "varchar[]", [["b", "a", "b"], [], null, ["", null], ["é", "Z"], [null], ["x"]]],
  byName: [
    "map<string, int>",
    "map(varchar, integer)",
    [{ a: 1, b: null }, {}, null, { b: 2 }, { a: -1 }, { A: 5 }, {}],
  ],
  p: [
    "struct<u: int, v: string>",
    "struct(u integer, v varchar)",
    [{ u: 1, v: "x" }, null, { u: null, v: "" }, { u: 2, v: null }, null, null, null],
  ],
};

export const ROWS = Array.from({ length: 7 }, (_, index) =>
  Object.fromEntries(Object.entries(COLUMNS).map(([name, [, , values]]) => [name, values[index]])),
);

/** The files that the rows of the guide read. */
export const FILES = {
  "df.json":
    '{"k":"p","a":1,"b":"x"}\n{"k":"p","a":3,"b":"x"}\n{"k":"q","a":null,"b":"y,z"}\n{"k":"r","a":2,"b":null}\n',
  "other.json": '{"k":"p","a":9,"b":"w"}\n',
  "names.json": '{"k":"p","name":{"first":"Ada","last":"Byron"}}\n',
  "data.csv": "id;sex;price\n1;F;2.5\n2;F;\n",
  "quotes.csv": '"say \\"hi\\""\n',
  "empty.csv": 'a,b,c\n"",NA,\n',
  "zip.csv": "zip\n01234\n\n99999\n",
  "pair.csv": "a,b\n1,2\n",
  "notes/todo.txt": "buy tea\n",
  "tree/top.csv": "1\n",
  "tree/inner/deep.csv": "2\n",
  "parts/year=2024/part.csv": "1\n",
};
