/**
 * Generates the site's pages of methods and options. They are made from the doc comments of the public
 * entry points, so to change a description, change its comment. A test fails if an option is on no page.
 */

import { methodsPage } from "./methods-page.ts";
import type { ApiItem } from "./model.ts";
import { ReferenceTables } from "./reference-tables.ts";

/** Returns the content of each page by its path on the site. */
export function referencePages(items: readonly ApiItem[]): Map<string, string> {
  const core = new ReferenceTables(items, "volley");
  const sql = new ReferenceTables(items, "volley/sql");
  const streaming = new ReferenceTables(items, "volley/streaming");
  return new Map([
    ["reference/methods.md", methodsPage(items)],
    ["reference/formats.md", formatsPage(core)],
    ["reference/delta.md", deltaPage(core, sql, streaming)],
    ["reference/sql.md", sqlPage(sql)],
    ["reference/streaming.md", streamingPage(streaming)],
    ["reference/ml.md", mlPage(new ReferenceTables(items, "volley/ml"))],
  ]);
}

function page(title: string, paragraphs: readonly string[]): string {
  return `${[`# ${title}`, ...paragraphs].filter((text) => text !== "").join("\n\n")}\n`;
}

function formatsPage(core: ReferenceTables): string {
  return page("Options of file formats", [
    "These are the options of the RDD readers and writers. [The tutorial](../guide/formats.md) has examples.",
    "## All readers",
    core.options("ReadRecordsOptions"),
    "## `csvFile`",
    core.options("ReadCsvOptions", "ReadRecordsOptions"),
    "## `jsonFile`",
    core.options("ReadJsonOptions", "ReadRecordsOptions"),
    "## `parquetFile` and `arrowFile`",
    core.options("ReadColumnsOptions", "ReadRecordsOptions"),
    "## All writers",
    core.options("SaveRecordsOptions"),
    "## `saveAsCsvFile`",
    core.options("SaveCsvOptions", "SaveRecordsOptions"),
    "## `saveAsJsonFile`",
    core.options("SaveJsonOptions", "SaveRecordsOptions"),
  ]);
}

function deltaPage(core: ReferenceTables, sql: ReferenceTables, streaming: ReferenceTables): string {
  return page("Delta Lake: methods and options", [
    "[The tutorial](../guide/delta-lake.md) has examples.",
    "## Saving",
    "These are the options of `rdd.saveAsDeltaTable`. `df.write.delta` and `df.write.saveAsTable` have all but `schema`.",
    core.options("SaveDeltaOptions"),
    "## Reading",
    "`vc.deltaTable` and `session.read.delta` take these options. The first also takes [those of `parquetFile`](formats.md), apart from `includeHidden` and `pathColumn`.",
    core.options("DeltaLogOptions"),
    "## DeltaTable",
    sql.methods("DeltaTable", "table"),
    "### `upsert`",
    sql.options("UpsertOptions"),
    "### `merge` and `update`",
    sql.methods("DeltaMergeBuilder", "merge"),
    sql.members("Option of a clause or of `update`", ["UpdateOptions", "InsertOptions"]),
    "### `refresh`",
    sql.options("RefreshOptions"),
    "### `history`",
    sql.options("HistoryOptions"),
    "### `restore`",
    sql.options("RestoreOptions"),
    "### `vacuum`",
    sql.options("VacuumOptions"),
    "## `deltaSink`",
    streaming.options("DeltaSinkOptions"),
    "## `deltaSource`",
    streaming.options("DeltaSourceOptions"),
  ]);
}

function sqlPage(sql: ReferenceTables): string {
  return page("SQL: methods and options", [
    "[The tutorial](../libraries/sql.md) has examples. [Functions](../libraries/spark-functions.md) and [Delta tables](delta.md) have their own lists.",
    "## Sessions",
    "These are the options of `SqlSession.create(vc, options)`.",
    sql.options("SqlOptions"),
    sql.methods("SqlSession", "session"),
    sql.methods("Catalog", "session.catalog"),
    "## Reading",
    "`read.csv`, `read.json` and `read.parquet` take these options. [Reading data](../libraries/sql-reference.md) shows the other kinds of `schema`, and `mergeSchema`.",
    sql.members("Option", ["PathOptions", "ZodReadOptions"]),
    "### `read.csv`",
    sql.options("CsvOptions", "PathOptions"),
    "### `read.json`",
    sql.options("JsonOptions", "PathOptions"),
    "## DataFrames",
    sql.methods("DataFrame", "df"),
    sql.methods("GroupedData", "grouped"),
    sql.members("Option of `show`", ["ShowOptions"]),
    sql.members("Option of `dropna`", ["DropnaOptions"]),
    sql.members("Option of `fillna` and `replace`", ["SubsetOptions"]),
    sql.members("Option of an action that returns rows", ["RowOptions"]),
    "## Columns",
    sql.methods("Column", "column"),
    sql.methods("WindowSpec", "window"),
    "## Writing",
    sql.methods("DataFrameWriter", "df.write"),
    sql.members("Option of `csv`, `json` and `parquet`", ["WriteOptions"]),
    sql.members("Option of `csv`", ["WriteCsvOptions"], ["WriteOptions"]),
    sql.members("Option of `json`", ["WriteJsonOptions"], ["WriteOptions"]),
    sql.members("Option of `insertInto`", ["InsertIntoOptions"]),
  ]);
}

function streamingPage(streaming: ReferenceTables): string {
  return page("Streaming: methods and options", [
    "[The tutorial](../libraries/streaming.md) has examples. The options of `deltaSource` and `deltaSink` are with [Delta Lake](delta.md#deltasink).",
    "## Operators",
    streaming.methods("DataStream", "stream"),
    "`groupByKey` returns a keyed stream. Its windows have `count`, `reduce` and `aggregate` too.",
    streaming.methods("KeyedStream", "keyed"),
    streaming.members("Option of `withWatermark`", ["WatermarkOptions"]),
    streaming.members("Option of `groupByKey` and `dropDuplicates`", ["StateOptions"]),
    streaming.members("Option of a join with a stream", ["JoinOptions"]),
    streaming.members("Option of a join with a table", ["TableJoinOptions"]),
    streaming.members("Option of `tableOf`", ["TableOfOptions"]),
    "## Custom state",
    streaming.members("Member of `state`", ["GroupState"]),
    streaming.members("Option of `readState`", ["ReadStateOptions"]),
    "## Queries",
    streaming.members("Option of `writeStream`", ["WriteStreamOptions"]),
    streaming.methods("StreamingQuery", "query"),
    "## Progress reports",
    streaming.members("Field", ["StreamingQueryProgress"]),
    "## Sources and sinks",
    streaming.members("Option of `fileSource`", ["FileSourceOptions"]),
    streaming.members("Option of `iterableSource`", ["IterableSourceOptions"]),
    streaming.members("Option of `consoleSink`", ["ConsoleSinkOptions"]),
    "## Kafka",
    streaming.members("Option of the source and the sink", ["KafkaConnectionOptions"]),
    streaming.members("Option of `kafkaSource`", ["KafkaSourceOptions"], ["KafkaConnectionOptions"]),
    streaming.members("Option of `kafkaSink`", ["KafkaSinkOptions"], ["KafkaConnectionOptions"]),
    streaming.members("Option of `tls`", ["KafkaTlsOptions"]),
    streaming.members("Option of `schemaRegistry`", ["SchemaRegistryOptions"]),
  ]);
}

/** Functions with the same type of parameters share a section, so a new stage needs no change here. */
function mlPage(ml: ReferenceTables): string {
  const typeToFunctions = new Map<string, string[]>();
  for (const { name, kind, parameterType } of ml.items) {
    if (kind !== "export" || !parameterType?.endsWith("Params")) continue;
    typeToFunctions.set(parameterType, [...(typeToFunctions.get(parameterType) ?? []), name]);
  }
  const stages = [...typeToFunctions].flatMap(([type, names]) => [
    `### ${names.map((name) => `\`${name}\``).join(" and ")}`,
    ...names.map((name) => ml.summary(name)),
    ml.members("Parameter", [type], ["FeatureParams", "LearnerParams"]),
  ]);
  const models = ml.items
    .filter(({ name, kind }) => kind === "export" && /.Model$|^(Gbt|TreeEnsemble)Fields$/.test(name))
    .filter(({ name }) => name !== "DistributedModel" && name !== "loadModel")
    .map(({ name }) => ml.members(`\`${name}\``, [name], ["Model"]));
  return page("Machine learning: stages and parameters", [
    "[The tutorial](../libraries/ml.md) has examples.",
    "## Common parameters",
    ml.members("Parameter of a feature stage", ["FeatureParams", "MultipleInputParams"]),
    ml.members("Parameter of a learner", ["LearnerParams"]),
    ml.members("Option of `fit`", ["FitOptions"]),
    "## Stages and evaluators",
    ...stages,
    "## Other functions",
    ml.functions(["classificationReport", "correlation", "summarize", "nearestNeighborsJoin", "toArray"]),
    ml.members("Parameter of `nearestNeighborsJoin`", ["NearestNeighborsParams"]),
    ml.members("Option of `loadModel` and `modelFromJSON`", ["LoadOptions"]),
    ml.members("Option of the recommendations of ALS", ["RecommendOptions"]),
    "## Models",
    ml.methods("Model", "model"),
    "Some models have more members.",
    ...models,
  ]);
}
