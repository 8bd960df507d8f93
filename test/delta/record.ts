/** `npm run record delta`: writes Delta tables with Spark, and packs them with Spark's rows into spark-tables.tar.gz. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installOnce, installPython } from "../kit/install.ts";

const JARS = ["io.delta:delta-spark_4.2_2.13:4.4.1"];

const python = join(installPython("delta-spark", "pyspark==4.2.1", "pyarrow", "pandas"), "python");
const download = `mkdir "$DIR"; cd "$DIR"; IFS=:; set -- $1
  echo "<project><modelVersion>4.0.0</modelVersion><groupId>t</groupId><artifactId>t</artifactId><version>1</version>
    <dependencies><dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version></dependency>
    </dependencies></project>" > pom.xml
  mvn -q dependency:copy-dependencies -DoutputDirectory=. -DincludeGroupIds=io.delta,io.unitycatalog,org.roaringbitmap`;
const jars = installOnce("delta-jars", download, ...JARS);

const directory = mkdtempSync(join(tmpdir(), "delta-"));
try {
  execFileSync(python, ["-B", join(import.meta.dirname, "write-with-spark.py"), directory, join(jars, "*")], {
    cwd: directory,
    stdio: "inherit",
  });
  const archive = join(import.meta.dirname, "spark-tables.tar.gz");
  execFileSync("tar", ["-czf", archive, "--owner=0", "--group=0", "--exclude=.*.crc", "-C", directory, "."]);
} finally {
  rmSync(directory, { recursive: true });
}
