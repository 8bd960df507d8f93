/** The rows about DataFrames in docs/guide/from-spark.md and spark-differences.md, as programs for both engines. */

import { readFileSync } from "node:fs";

const PAGES = ["from-spark", "spark-differences"]
  .map((name) => readFileSync(new URL(`../../../docs/guide/${name}.md`, import.meta.url), "utf8"))
  .join("\n");

/** Returns the cells of the first table under a heading. */
export function tableUnder(heading: string): string[][] {
  const [table = ""] = /^(\|.*\n)+/m.exec(PAGES.slice(PAGES.indexOf(`## ${heading}\n`))) ?? [];
  return table
    .trim()
    .split("\n")
    .slice(2)
    .map((line) =>
      line
        .split(/(?<!\\)\|/)
        .slice(1, -1)
        .map((cell) => cell.trim()),
    );
}

/** The code of both cells of each row. It runs as it is written, with the DataFrames `df`, `other` and `names`. */
export const CALLS = tableUnder("DataFrames").map(
  (cells) => cells.map((cell) => /(``?) ?(.*?) ?\1/.exec(cell)?.[2] ?? "") as [string, string],
);

/** For the rows about sessions and files, by their first cell, programs with the same answer. test/data/delta has those of tables. */
export const SESSION_CALLS: Record<string, [python: string, code: string]> = {
  '`spark.conf.set("spark.sql.session.timeZone", zone)`': [
    "(lambda s: s.conf.set('spark.sql.session.timeZone', 'Asia/Tokyo') or s.sql('select from_unixtime(0) v'))(spark.newSession())",
    "(await F.SqlSession.create(vc, { timeZone: 'Asia/Tokyo' })).sparkSql('select from_unixtime(0) v')",
  ],
  '`spark.conf.set("spark.sql.shuffle.partitions", 8)`': [
    "(lambda c: [c.set('spark.sql.shuffle.partitions', 8), c.set('spark.sql.adaptive.enabled', False)] and {key: c.get('spark.sql.' + key) for key in ['shuffle.partitions', 'adaptive.enabled', 'sources.partitionOverwriteMode']})(spark.newSession().conf)",
    "{ const { conf } = session; conf.set('spark.sql.shuffle.partitions', 8); conf.set('spark.sql.adaptive.enabled', false); return Object.fromEntries(['shuffle.partitions', 'adaptive.enabled', 'sources.partitionOverwriteMode'].map((key) => [key, conf.get('spark.sql.' + key)])); }",
  ],
  "`select * from t pivot (sum(a) for b in ('x'))`": [
    `spark.sql("select * from df pivot (sum(a) for b in ('x'))")`,
    "df.groupBy('k').pivot('b', ['x']).sum('a')",
  ],
  "`df.rdd`, `rdd.toDF()`": ["names.rdd.toDF()", "session.createDataFrame(await names.rdd())"],
  "`df.coalesce(1).write.csv(path, header=True)`": [
    "df.select('k', 'a', 'b').coalesce(1).write.csv(root + '/one', header=True) or spark.read.text(root + '/one')",
    "{ await df.write.csv(root + '/one.csv', { singleFile: true }); return session.read.text(root + '/one.csv'); }",
  ],
};

type Side = readonly [code: string, answer: unknown];

const query = (text: string, spark: unknown, volley: unknown, method = "sparkSql"): [Side, Side] => [
  [`spark.sql(${JSON.stringify(`select ${text} v`)}).first().v`, spark],
  [`(await session.${method}(${JSON.stringify(`select ${text} v`)}).first()).v`, volley],
];

/** For each row of the table of differences, by its first cell, programs that show what it says of Spark and of Volley. */
export const DIFFERENCES: Record<string, [spark: Side, volley: Side][]> = {
  "`session.sql` and `expr`": [
    query("array('a', 'b')[1]", "b", "b"),
    query("split('a,b', ',')[1]", "b", "a", "sql"),
    query("cast(1.7 as int)", 1, 2, "sql"),
    query("concat('a', null)", null, "a", "sql"),
    query("round(log(100))", 5, 2, "sql"),
    query("regexp_replace('aa', 'a', 'b')", "bb", "ba", "sql"),
    query("dayofweek(date '2024-03-10')", 1, 0, "sql"),
  ],
  "SQL text": [
    [
      ["spark.sql('create or replace temp view one as select 1')", []],
      ["session.sparkSql('create or replace temp view one as select 1')", "error"],
    ],
  ],
  "`1 / 0`": [query("1 / 0", "error", "error"), query("1 / 0", "error", "Infinity", "sql")],
  "An index out of range": [query("array(1)[3]", "error", null)],
  "A date minus a date": [query("cast(date '2024-01-03' - date '2024-01-01' as int)", 2, "error")],
  "JSON that is malformed, or does not fit the schema of `from_json`": [
    query(`from_json('{"a": "x"}', 'a int').a`, null, "error"),
  ],
  "`percentile_approx`": [query("(select percentile_approx(id, 0.5, 1) = 49 from range(100))", false, true)],
  "A date plus an interval": [
    query("cast(date '2024-01-01' + interval 1 day as string)", "2024-01-02", "2024-01-02 00:00:00"),
  ],
  "`upper` of a ligature, such as `ﬁ`": [query("upper('ﬁ')", "FI", "ﬁ")],
  "Regular expressions": [
    query("regexp_replace('ab', 'b*', '-')", "-a--", "error"),
    query("'a\\n' rlike 'a$'", true, true),
    query("'éa' rlike r'\\ba'", false, true),
  ],
  "Loose text as a timestamp, without a pattern": [query("try_cast('2024' as timestamp) is null", false, true)],
  "A column without a name": [
    [
      ["spark.sql('select count(*)').columns", ["count(1)"]],
      ["session.sql('select count(*)').columns()", ["count_star()"]],
    ],
  ],
  "`union`, `intersect`, `except`": [
    [
      ["other.select('k', 'b').union(other.select('b', 'k')).distinct().count()", 2],
      ["other.select('k', 'b').union(other.select('b', 'k')).distinct().count()", "error"],
    ],
  ],
  "Two `explode` in one `select`": [
    [
      ["other.select(F.explode(F.array('a', 'a')), F.explode(F.array('a', 'a'))).count()", 4],
      ["other.select((c) => ({ x: F.explode(F.array(c.a, c.a)), y: F.explode(F.array(c.a, c.a)) }))", "error"],
    ],
  ],
  "Two columns of one name in a row": [
    [
      ["df.join(other, 'k').columns.count('a')", 2],
      ["df.join(other, 'k')", "error"],
    ],
  ],
  "A string beside a column, in a callback": [
    [
      ["other.select(F.concat(other.k, 'b')).first()[0]", "pw"],
      ["other.select((c) => ({ k: F.concat(c.k, 'b') }))", "error"],
    ],
  ],
  "Comparing with a null from the program, as in `eq(null)`": [
    [
      ["other.select(other.a == None).first()[0]", null],
      ["other.where((c) => c.a.eq(null))", "error"],
    ],
  ],
  "A null argument of a user-defined function": [
    [
      ["df.where(F.udf(lambda b: b is None, 'boolean')('b')).count()", 1],
      ["df.where((c) => isNull(c.b)).count()", "error"],
    ],
  ],
  "A seeded `sample` or `randomSplit`": [
    [
      ["spark.range(0, 99, 1, 1).sample(0.5, 1).exceptAll(spark.range(0, 99, 1, 3).sample(0.5, 1)).isEmpty()", false],
      ["session.range(99).sample(0.5, 1).exceptAll(session.range(99).repartition(3).sample(0.5, 1)).isEmpty()", true],
    ],
  ],
  "Files of a DataFrame": [
    [
      [
        "other.write.parquet(root + '/grows') or (lambda t: other.write.mode('append').parquet(root + '/grows') or t.count())(spark.read.parquet(root + '/grows'))",
        1,
      ],
      [
        "other.write.parquet(root + '/grows').then(async () => { const t = session.read.parquet(root + '/grows'); await t.count(); await other.write.parquet(root + '/grows', { mode: 'append' }); return t.count(); })",
        2,
      ],
    ],
  ],
  "Subdirectories that are not named `key=value`": [
    [
      ["spark.read.csv(root + '/tree').count()", 1],
      ["session.read.csv(root + '/tree', { header: false }).count()", 2],
    ],
  ],
  "Values of `key=value` directories": [
    [
      ["spark.read.csv(root + '/parts').first().year", 2024],
      ["(await vc.csvFile(root + '/parts', { header: false }).first()).year", "2024"],
    ],
  ],
  "Mistakes in a query": [
    [
      ["df.select('missing') is not None", "error"],
      ["df.select('missing') !== undefined", true],
    ],
  ],
  "A CSV header, and inferred types": [
    [
      ["spark.read.csv(path, sep=';').first()[0]", "id"],
      ["(await session.read.csv(path, { sep: ';' }).first()).id", 1],
    ],
  ],
  "An empty text field in CSV: quoted, or unquoted with another `nullValue`": [
    [
      ["spark.read.csv(root + '/empty.csv', header=True)", [{ a: null, b: "NA", c: null }]],
      ["session.read.csv(root + '/empty.csv', { emptyValue: '' })", [{ a: "", b: "NA", c: null }]],
    ],
    [
      ["spark.read.csv(root + '/empty.csv', header=True, nullValue='NA')", [{ a: "", b: null, c: null }]],
      ["session.read.csv(root + '/empty.csv', { nullValue: 'NA', emptyValue: '' })", [{ a: "", b: null, c: "" }]],
    ],
  ],
  "A schema of type names for CSV with a header": [
    [
      ["spark.read.csv(root + '/pair.csv', header=True, schema='b int, a int').first().a", 2],
      ["(await session.read.csv(root + '/pair.csv', { schema: { b: 'int', a: 'int' } }).first()).a", 1],
    ],
  ],
  "The fields that are inferred from JSON": [
    [
      ["spark.read.json(root + '/other.json').columns", ["a", "b", "k"]],
      ["session.read.json(root + '/other.json').columns()", ["k", "a", "b"]],
    ],
  ],
  "`overwrite` of a directory that has other files": [
    [
      ["other.write.mode('overwrite').parquet(root + '/notes')", null],
      ["other.write.parquet(root + '/notes', { mode: 'overwrite' })", "error"],
    ],
  ],
  "Digits with leading zeros in CSV, phone numbers, or both `1.1` and `1.10`": [
    [
      ["spark.read.csv(root + '/zip.csv', header=True, inferSchema=True).first().zip", 1234],
      ["(await session.read.csv(root + '/zip.csv').first()).zip", "01234"],
    ],
  ],
  "A blank line in a CSV file of one column": [
    [
      ["spark.read.csv(root + '/zip.csv', header=True).count()", 2],
      ["session.read.csv(root + '/zip.csv').count()", 3],
    ],
  ],
  "Text where a number is needed, also on one side of a `union`": [
    query("'1' + 1", 2, "error"),
    [
      ["other.select('a').union(other.select(F.lit('7').alias('a')))", [{ a: 9 }, { a: 7 }]],
      ["other.select('a').union(other.select(() => ({ a: F.lit('7') })))", "error"],
    ],
  ],
  "`explode` beside a window function in one `select`": [
    [
      ["other.select(F.explode(F.array('a', 'a')), F.row_number().over(Window.orderBy('a'))).count()", 2],
      [
        "other.select((c) => ({ x: F.explode(F.array(c.a, c.a)), n: F.rowNumber().over(F.Window.orderBy(c.a)) }))",
        "error",
      ],
    ],
  ],
  "Parquet dates in the legacy calendar, before 1582-10-15": [
    [
      [
        "spark.conf.set('spark.sql.parquet.datetimeRebaseModeInWrite', 'LEGACY') or spark.sql(\"select date '1000-01-01' d\").write.parquet(root + '/old') or spark.read.parquet(root + '/old')",
        [{ d: "1000-01-01T00:00:00.000Z" }],
      ],
      ["session.read.parquet(legacyFile)", "error"],
    ],
  ],
  "A timestamp without a zone": [
    [
      [
        "spark._jvm.java.util.TimeZone.setDefault(spark._jvm.java.util.TimeZone.getTimeZone('Asia/Tokyo')) or spark.newSession().sql(\"select unix_timestamp('1970-01-01 09:00:00')\").first()[0]",
        0,
      ],
      ["(await session.sparkSql(\"select unix_timestamp('1970-01-01 09:00:00') v\").first()).v", 32400],
    ],
  ],
  "A quote inside a quoted CSV field": [
    [
      ["spark.read.csv(root + '/quotes.csv').first()[0]", 'say "hi"'],
      ["(await session.read.csv(root + '/quotes.csv', { header: false, escape: '\\\\' }).first())._c0", 'say "hi"'],
    ],
  ],
  "A value that does not fit its column": [
    [
      ["spark.read.json(root + '/other.json', schema='k int')", [{ k: null }]],
      ["session.read.json(root + '/other.json', { schema: { k: 'int' } })", "error"],
    ],
  ],
  "An append with other columns": [
    [
      ["other.write.parquet(root + '/mixed') or names.write.mode('append').parquet(root + '/mixed')", null],
      [
        "other.write.parquet(root + '/mixed').then(() => names.write.parquet(root + '/mixed', { mode: 'append' }))",
        "error",
      ],
    ],
  ],
  "A 64-bit integer": [
    [
      ["str(spark.sql('select 9007199254740993').first()[0])", "9007199254740993"],
      ["session.sql('select 9007199254740993')", "error"],
    ],
  ],
};
