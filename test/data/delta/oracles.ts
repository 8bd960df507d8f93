/** Installs the other engines that read and write Delta tables. Call these in a hook with a timeout of INSTALL_TIMEOUT_MS. */

import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { installOnce, installPython } from "../../kit/install.ts";
import { plainRows } from "./kit.ts";

const SPARK = "pyspark==4.3.0";
const DELTA_SPARK = "io.delta:delta-spark_4.3_2.13:4.5.0";

/** Returns the path of a Python that has the package `deltalake`. */
export function installDeltalake(): string {
  // Up to this version of pyarrow, `to_pandas` skips a file that lacks the bounds of a filter's column.
  return join(installPython("deltalake-pandas", "deltalake", "pyarrow<27", "pandas"), "python");
}

/** Returns the path of a Python that has PySpark, and the class path of Delta's jars. It needs Maven and a JDK 25. */
export function installDeltaSpark(): { python: string; jars: string } {
  const python = join(installPython("delta-spark-4.3", SPARK, "pyarrow", "pandas"), "python");
  const download = `mkdir "$DIR"; cd "$DIR"; IFS=:; set -- $1
    echo "<project><modelVersion>4.0.0</modelVersion><groupId>t</groupId><artifactId>t</artifactId><version>1</version>
      <dependencies><dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version></dependency>
      </dependencies></project>" > pom.xml
    mvn -q dependency:copy-dependencies -DoutputDirectory=. -DincludeGroupIds=io.delta,io.unitycatalog,org.roaringbitmap`;
  return { python, jars: join(installOnce("delta-jars-4.5", download, DELTA_SPARK), "*") };
}

/** See query-tables.py. */
export interface TableQuery {
  readonly table: string;
  readonly version?: number;
  readonly where?: string;
  /** Only for deltalake: selects the ids by these filters of `to_pandas`, instead of `where`. */
  readonly filters?: readonly (readonly [column: string, operator: string, value: unknown])[];
  readonly statements?: readonly string[];
}

/** Returns each answer in the form of `plainRows`. `scratch` is the path of a new file. */
export async function askOracle(
  engine: "deltalake" | "spark",
  queries: readonly TableQuery[],
  scratch: string,
  env = {},
) {
  return ((await runPython(engine, "query-tables.py", queries, scratch, env)) as unknown[][]).map(plainRows);
}

export interface SparkStep {
  readonly text: string;
  /** The table that `saveAsTable` overwrites with the rows of a query. */
  readonly saveAs?: string;
  /** The JSON file that gets the `columns` and the `rows` of a query. */
  readonly answerTo?: string;
  /** Paths, for which the answers of `DeltaTable.isDeltaTable` go to `is-delta-table.json`. */
  readonly isDeltaTable?: readonly string[];
  /** The default time zone of the JVM, from this step on. */
  readonly jvmTimeZone?: string;
  readonly partitionBy?: string;
  /** The directory that gets a copy of the warehouse after the step. */
  readonly copyTo?: string;
}

/** Runs the steps in one session, whose warehouse is `<directory>/spark-warehouse`. Returns the error of each, or null. */
export async function runInSpark(directory: string, steps: readonly SparkStep[]) {
  return (await runPython("spark", "run-statements.py", steps, join(directory, "steps.json"))) as (string | null)[];
}

async function runPython(
  engine: "deltalake" | "spark",
  script: string,
  input: unknown,
  scratch: string,
  env = {},
): Promise<unknown> {
  const { python, jars } = engine === "spark" ? installDeltaSpark() : { python: installDeltalake(), jars: [] };
  writeFileSync(scratch, JSON.stringify(input));
  const args = ["-B", join(import.meta.dirname, script), scratch, jars].flat();
  const cwd = dirname(scratch);
  const temporary = { TMPDIR: cwd, JAVA_TOOL_OPTIONS: `-Djava.io.tmpdir=${cwd}` };
  await promisify(execFile)(python, args, { cwd, env: { ...process.env, ...temporary, ...env }, maxBuffer: 1 << 26 });
  return JSON.parse(readFileSync(`${scratch}.out`, "utf8"));
}
