/** `npm run record delta`: writes Delta tables with Spark, and packs them with Spark's rows into spark-tables.tar.gz. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installDeltaSpark } from "./oracles.ts";

const { python, jars } = installDeltaSpark();
const directory = mkdtempSync(join(tmpdir(), "delta-"));
try {
  execFileSync(python, ["-B", join(import.meta.dirname, "write-with-spark.py"), directory, jars], {
    cwd: directory,
    stdio: "inherit",
  });
  const archive = join(import.meta.dirname, "spark-tables.tar.gz");
  execFileSync("tar", ["-czf", archive, "--owner=0", "--group=0", "--exclude=.*.crc", "-C", directory, "."]);
} finally {
  rmSync(directory, { recursive: true });
}
