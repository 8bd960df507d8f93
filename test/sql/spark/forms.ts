/** The forms of PySpark's DataFrames, as programs for both engines. They use the DataFrames of the guide's rows. */

/** These need only the edits of `ported`. */
const AS_WRITTEN = [
  'df.selectExpr("k", "cast(a / 2 as int) as half")',
  'names.select("k", "name.*")',
  'names.alias("n").groupBy("n.name.first").count()',
  'names.alias("name").select("name.*")',
  'df.withColumnsRenamed({"a": "n", "b": "a", "missing": "m"})',
  'df.unpivot("a", ["k", "b"], "name", "value")',
  'df.groupBy("k").pivot("a", [1, 2]).count()',
  'df.join(other, "k", "left_anti")',
  'other.join(df.select("k"), "k", "outer")',
  'df.repartition("k", "b")',
  "df.unionByName(other)",
  'df.select("k", F.col("a"), F.upper("b").alias("u"))',
  'df.select(["k", F.col("b")])',
  'df.select("*", F.coalesce(F.col("b"), "k").alias("c"))',
  'df.select(F.concat("k", "b").alias("c"), F.concat_ws("-", "k", "b").alias("w"), F.greatest("k", "b").alias("g"))',
  'df.select(F.array(["k", "b"]).alias("l"), F.struct("k", F.col("a").alias("n"), F.upper("b")).alias("s"))',
  'df.select(F.map_values(F.create_map([F.lit("k"), F.col("k")])).alias("v"), F.pow("a", "a").alias("p"))',
  'df.select(F.upper("k"), F.col("a").cast("string"), F.round(F.sqrt("a"), 2), F.lit(1), F.col("a").isNull())',
  'df.select("k", F.explode(F.split("b", ",")))',
  'df.select("k", F.posexplode(F.split("b", ",")))',
  'df.select(F.instr("b", "k").alias("i"), F.lpad("b", 4, "k").alias("l"), F.col("k").substr(1, 1).astype("string").alias("s"))',
  'df.select(F.nullif("k", F.lit("p")).alias("n"), F.ifnull("b", "k").alias("i"), F.isnull("a").alias("z"), F.isnotnull("a").alias("y"))',
  'df.select(F.regexp_count("b", F.lit("[xy]")).alias("n"), F.endswith("b", F.lit("z")).alias("e"), F.trim("b", F.lit("xz")).alias("t"))',
  'df.select(F.try_element_at(F.split("b", ","), F.lit(2)).alias("e"), F.array_append(F.array("k"), "b").alias("l"))',
  'df.select(F.transform(F.array("a", "a"), F.abs).alias("l"))',
  'df.where("a > 1 and b = \'x\'").filter(F.col("k").isin("p", "q"))',
  'df.withColumns({"u": F.upper("k"), "a": F.lit(0)})',
  'df.groupBy(["k"]).agg(F.sum("a"), F.count("*"), F.countDistinct("b"), F.mean("a"), F.max("a").alias("m"))',
  'df.groupBy(F.upper("k").alias("u"), F.length("b")).agg({"a": "max", "*": "count"})',
  'df.agg(F.count(F.lit(1)), F.bool_or(F.isnull("a")), F.sort_array(F.array_agg("a")).alias("all"))',
  'df.groupBy("k").min("a")',
  'df.groupBy("k").avg()',
  'df.groupBy().max("a")',
  'df.groupBy("k").pivot("b", ["x"]).sum("a")',
  'df.rollup(["k"]).agg(F.sum("a").alias("total"))',
  'df.withColumn("n", F.row_number().over(Window.partitionBy(["k"]).orderBy(F.desc("a"))))',
  'df.sort(["k", F.desc_nulls_first("a")])',
  'df.sort(F.asc_nulls_last("b"), F.col("a").desc_nulls_last()).coalesce(1)',
  'df.drop("missing", F.col("b")).withColumnRenamed("absent", "n")',
  'df.sort(F.desc("a")).dropDuplicates(["k"]).sort("k")',
  'df.na.fill(0, ["a"]).na.replace("x", "y", "b").na.drop("any")',
  "df.unionAll(other).subtract(other)",
  'df.repartition(2, F.upper("k")).sortWithinPartitions("a")',
  'df.repartitionByRange(2, "a")',
  'df.join(F.broadcast(other.select("k")), ["k"])',
  "df.head(1)",
  'df.where("a > 9").head()',
  'df.selectExpr(["k", "a + 1 as n"])',
  'df.select(F.split(F.col("a").cast("string"), ",").cast(ArrayType(IntegerType())).alias("l"), F.col("a").cast(DecimalType(5, 1)).alias("d"))',
  'names.select(F.col("name").cast(StructType([StructField("x", StringType()), StructField("y z", StringType())])))',
  'df.selectExpr("cast(array(a / 2) as array<int>) l", "cast(struct(a, k) as struct<x: string, y: string>) s", "map_values(cast(map(k, a) as map<string, string>)) m")',
  'df.selectExpr("transform(filter(array(a, 2, 5), x -> x > 1), (x, i) -> x * i + a) l", "exists(array(a), a -> a > 1) e", "forall(array(a, 3), x -> x > 1) f")',
  'df.selectExpr("aggregate(array(a, 2), 0L, (total, x) -> total + x, total -> total / 2) s", "zip_with(array(a), array(1, 2), (x, y) -> x + y) z")',
  'df.selectExpr("map_keys(map_filter(map(k, a), (k, v) -> v > 1)) m", "map_values(transform_values(map(k, a), (k, v) -> concat(k, v))) t")',
  'names.selectExpr("transform(array(name), n -> transform(array(1, 2), i -> substr(n.first, i, 1))) l")',
  "df.selectExpr(\"a\", \"stack(2, 'k', k, 'b', b) as (name, value)\")",
  'df.selectExpr("stack(2, k, a, b)")',
  "df.select(\"a\", F.expr(\"stack(2, 'k', k, 'b', b) as (name, value)\"))",
  'df.select(F.expr("a * 2 as twice"), F.expr("k"))',
  "spark.sql(\"select a, name, value from df lateral view stack(2, 'k', k, 'b', b) t as name, value\")",
  'spark.read.format("csv").option("header", "true").option("delimiter", ";").load(path)',
  'spark.read.option("HEADER", True).options(**{"sep": ";", "inferschema": "True"}).csv(path)',
  'spark.read.schema(StructType([StructField("b", IntegerType()), StructField("a", LongType(), False)])).option("header", True).csv(root + "/pair.csv")',
  'spark.read.schema("n int").csv(root + "/tree/top.csv")',
  'spark.read.schema("n int").option("mode", "DROPMALFORMED").csv(root + "/zip.csv").dropna()',
  'spark.read.schema("n int").option("recursiveFileLookup", "true").option("pathGlobFilter", "d*.csv").csv(root + "/tree")',
  'spark.read.schema("n int").option("recursiveFileLookup", True).csv(root + "/parts")',
  'spark.read.option("header", False).option("basePath", root + "/parts").csv(root + "/parts/year=2024")',
  'spark.read.format("json").load(root + "/other.json")',
  'spark.read.table("df")',
];

function ported(python: string): string {
  return python
    .replaceAll("F.expr(", "F.sparkExpr(")
    .replaceAll("spark.sql(", "spark.sparkSql(")
    .replace(/^spark\./, "session.")
    .replace(/(?<=\.)[a-z_]+(?=\()/g, (name) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase()))
    .replace(/\b(Window|\w+Type|StructField)(?=[.(])/g, "F.$1")
    .replace(/(?<!")\b(True|False)\b/g, (word) => word.toLowerCase())
    .replace("(**{", "({");
}

const WITH_EDITS = [
  [
    'df.join(other, df.k == other.k, "left").select(df["*"], other.a.alias("n"))',
    'df.join(other, df.col("k").eq(other.col("k")), "left").select(df.col("*"), other.col("a").alias("n"))',
  ],
  [
    "df.join(other, [df.k == other.k, df.a < other.a]).drop(other.k, other.a).drop(df.b)",
    'df.join(other, [df.col("k").eq(other.col("k")), df.col("a").lt(other.col("a"))]).drop(other.col("k"), other.col("a")).drop(df.col("b"))',
  ],
  [
    'df.join(other, "k", "left").where(other.k.isNull()).groupBy(df.b).count()',
    'df.join(other, "k", "left").where(other.col("k").isNull()).groupBy(df.col("b")).count()',
  ],
  [
    'df.join(names, "k", "outer").select("k", names.k.alias("n"), names["name.first"])',
    'df.join(names, "k", "outer").select("k", names.col("k").alias("n"), names.col("name.first"))',
  ],
  [
    '(lambda top: df.join(top, df.k == top.k).select(df.a, top.n))(df.groupBy("k").agg(F.max("a").alias("n")))',
    '((top) => df.join(top, df.col("k").eq(top.col("k"))).select(df.col("a"), top.col("n")))(df.groupBy("k").agg(F.max("a").alias("n")))',
  ],
  ['df.select(F.col("a") + 1, F.col("a") > 1)', 'df.select(F.col("a").plus(1), F.col("a").gt(1))'],
  [
    'df.where(F.to_date(F.lit("2024-03-01")) > "2024-01-01").count()',
    'df.where(F.toDate(F.lit("2024-03-01")).gt("2024-01-01")).count()',
  ],
  [
    '[list(pair) for pair in names.withColumn("n", F.array(F.lit(1))).dtypes]',
    'names.withColumn("n", F.array(F.lit(1))).dtypes()',
  ],
  [
    '[name.split("/")[-1] for name in other.inputFiles()]',
    '(await other.inputFiles()).map((name) => name.split("/").at(-1))',
  ],
  ['df.localCheckpoint().sparkSession.table("df")', '(await df.localCheckpoint()).sparkSession.table("df")'],
  [
    'df.write.format("csv").mode("overwrite").option("header", True).option("escape", \'"\').partitionBy("k").save(root + "/chain") or spark.read.option("header", True).csv(root + "/chain")',
    '{ await df.write.format("csv").mode("overwrite").option("header", true).option("escape", \'"\').partitionBy("k").save(root + "/chain"); return session.read.option("header", true).csv(root + "/chain"); }',
  ],
  [
    'df.write.mode("error").option("compression", "GZIP").save(root + "/default") or spark.read.load(root + "/default")',
    '{ await df.write.mode("error").option("compression", "GZIP").save(root + "/default"); return session.read.load(root + "/default"); }',
  ],
  [
    '[spark.sql(text) for text in ["cache table big as select * from df where a > 1", "refresh table big", "uncache table big"]] and spark.table("big")',
    '{ for (const text of ["cache table big as select * from df where a > 1", "refresh table big", "uncache table big"]) await session.execute(text); return session.table("big"); }',
  ],
];

/** The typed form of PySpark's calls, and the readers without a chain. */
const WITH_CALLBACKS = [
  ['spark.read.csv(path, sep=";", header=True, inferSchema=True)', 'session.read.csv(path, { sep: ";" })'],
  ['spark.read.csv(path, sep=";", header=True)', 'session.read.csv(path, { sep: ";", inferSchema: false })'],
  ["spark.read.text(path)", "session.read.text(path)"],
  [
    'spark.sql("select k from df where a = :a", {"a": 3})',
    'session.sparkSql("select k from df where a = :a", { a: 3 })',
  ],
  ['df.filter((df.a > 1) & (df.b == "x"))', 'df.where((c) => c.a.gt(1).and(c.b.eq("x")))'],
  ["df.where(\"a > 1 and b = 'x'\")", "df.where(() => F.sparkExpr(\"a > 1 and b = 'x'\"))"],
  ['df.where(F.expr(f"a > {2}"))', 'df.where(() => F.sparkExpr("a > :least", { least: 2 }))'],
  ['df.select((df.a * 2).alias("b"))', "df.select((c) => ({ b: c.a.times(2) }))"],
  ['df.select("*", F.upper("k").alias("u"))', "df.withColumns((c) => ({ u: F.upper(c.k) }))"],
  [
    'names.where(F.col("name.first") == "Ada").select("name.last")',
    'names.where(() => F.col("name.first").eq("Ada")).select("name.last")',
  ],
  [
    'df.select(F.get(F.split("b", ","), F.col("a") - 3).alias("part"))',
    'df.select((c) => ({ part: F.get(F.split(c.b, ","), c.a.minus(3)) }))',
  ],
  [
    'df.select(F.substring_index(F.input_file_name(), "/", -1).alias("file"))',
    'df.select(() => ({ file: F.substringIndex(F.inputFileName(), "/", -1) }))',
  ],
  ['df.withColumn("part", F.split("b", ",")[0])', 'df.withColumn("part", (c) => F.split(c.b, ",").getItem(0))'],
  ['df.where(F.col("a") > 1)', 'df.where(() => F.col("a").gt(1))'],
  [
    'df.groupBy("k").agg(F.mode("b").alias("usual"), F.any_value("b").alias("any"))',
    'df.groupBy("k").agg((c) => ({ usual: F.mode(c.b), any: F.anyValue(c.b) }))',
  ],
  ['df.withColumn("b", F.trim("b", F.lit("xz")))', 'df.withColumn("b", (c) => F.trim(c.b, "xz"))'],
  ['df.sort("a")', 'df.orderBy("a")'],
  ['df.sort(F.desc("k"), F.asc_nulls_last("a"))', "df.orderBy((c) => [c.k.desc(), c.a.nullsLast()])"],
  ['df.groupBy("k").agg(F.sum("a").alias("total"))', 'df.groupBy("k").agg((c) => ({ total: F.sum(c.a) }))'],
  ['df.groupBy("k").agg(F.count("*").alias("n"))', 'df.groupBy("k").agg(() => ({ n: F.count("*") }))'],
  [
    'df.groupBy("k", (df.a % 2).alias("a")).agg(F.sum("a").alias("total"))',
    'df.groupBy("k", (c) => ({ a: c.a.mod(2) })).agg((c) => ({ total: F.sum(c.a) }))',
  ],
  [
    'df.groupBy(F.window(F.timestamp_seconds("a"), "2 seconds")).count().select("window.start", "count")',
    'df.groupBy(F.window(F.timestampSeconds(F.col("a")), "2 seconds")).count().select("window.start", "count")',
  ],
  ['df.groupBy("k").sum("a")', 'df.groupBy("k").agg((c) => ({ "sum(a)": F.sum(c.a) }))'],
  [
    'df.groupBy("k").pivot("a", [1, 2]).agg(F.count("b").alias("n"), F.collect_list("b").alias("all"))',
    'df.groupBy("k").pivot("a", [1, 2]).agg((c) => ({ n: F.count(c.b), all: F.collectList(c.b) }))',
  ],
  [
    'df.alias("l").join(other.alias("r"), "k").select("k", F.col("r.a").alias("n"))',
    'df.alias("l").join(other.alias("r"), "k").select((c) => ({ k: c.k, n: c["r.a"] }))',
  ],
  ['df.select("k").where("a > 1").sort("a")', 'df.select("k").where((c) => c.a.gt(1)).orderBy("a")'],
  [
    'df.select("k").withColumn("u", F.upper("k")).where("a > 1")',
    'df.select("k").withColumn("u", (c) => F.upper(c.k)).where((c) => c.a.gt(1))',
  ],
  ['df.withColumnRenamed("a", "n").where("a > 1")', 'df.withColumnRenamed("a", "n").where(() => F.col("a").gt(1))'],
  ['df.join(F.broadcast(names), "k")', 'df.join(names, "k")'],
  ["df.coalesce(1)", "df.repartition(1)"],
  ["df.unionByName(names, allowMissingColumns=True)", "df.unionByName(names, { allowMissingColumns: true })"],
  [
    'df.withColumn("n", F.row_number().over(Window.orderBy("a")))',
    'df.withColumn("n", (c) => F.rowNumber().over(F.Window.orderBy(c.a)))',
  ],
  ['df.withColumn("a", F.udf(lambda a: 2 * (a or 0), "long")("a"))', 'df.withColumn("a", (c) => twice(c.a))'],
  ['df.na.fill({"a": 0}).na.drop()', "df.fillna({ a: 0 }).dropna()"],
  ['df.fillna("none", subset=["b"])', 'df.fillna("none", { subset: ["b"] })'],
  ['df.replace(["x", "p"], ["y", None], subset=["b"])', 'df.replace(["x", "p"], ["y", null], { subset: ["b"] })'],
  ["df.replace({1: 2, 2: 1})", "df.replace(new Map([[1, 2], [2, 1]]))"],
  ["names.columns", "await names.columns()"],
  ["df.isEmpty()", "await df.isEmpty()"],
  [
    "spark.read.json(root + '/df.json', schema='b string, a int, missing timestamp')",
    "session.read.json(root + '/df.json', { schema: { b: 'varchar', a: 'integer', missing: 'timestamptz' } })",
  ],
  [
    "[df.write.mode('append').partitionBy('b').parquet(root + '/by') for _ in 'ab'] and [{'name': name, 'rows': spark.read.parquet(root + '/by/' + name).count()} for name in os.listdir(root + '/by') if '=' in name]",
    "{ for (const _ of 'ab') await df.write.parquet(root + '/by', { mode: 'append', partitionBy: 'b' }); return Promise.all(readdirSync(root + '/by').filter((name) => name.includes('=')).map(async (name) => ({ name: decodeURIComponent(name), rows: await session.read.parquet(root + '/by/' + name).count() }))); }",
  ],
];

export const FORMS = [...AS_WRITTEN.map((python) => [python, ported(python)]), ...WITH_EDITS, ...WITH_CALLBACKS];
