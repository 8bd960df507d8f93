/** Runs Jobs.java on Hadoop's local runner and records its files and counters: `npm run record hadoop`. Needs a JDK. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { sparkClassPath } from "../../../kit/spark-jars.ts";
import { writeInput } from "./input.ts";

const HERE = "test/libraries/mapreduce/hadoop";
const TASK_GROUP = "org.apache.hadoop.mapreduce.TaskCounter";
const TASK_COUNTER = /^(MAP|COMBINE|REDUCE)_(INPUT|OUTPUT)_(RECORDS|GROUPS)$/;

function readAnswer(directory: string) {
  const parts = readdirSync(directory).filter((name) => name.startsWith("part-"));
  const counters: Record<string, Record<string, number>> = {};
  for (const line of readFileSync(join(directory, "counters"), "utf8").trim().split("\n")) {
    const [group = "", name = "", value] = line.split(" ");
    const isTaskCounter = group === TASK_GROUP && TASK_COUNTER.test(name);
    if (!isTaskCounter && !/^[a-z]+$/.test(group)) continue;
    const key = isTaskCounter ? "task" : group;
    counters[key] = { ...counters[key], [name]: Number(value) };
  }
  return { files: parts.sort().map((name) => readFileSync(join(directory, name), "utf8")), counters };
}

const scratch = mkdtempSync(join(tmpdir(), "volley-hadoop-"));
try {
  const [input, output] = [join(scratch, "in"), join(scratch, "out")];
  const classPath = [sparkClassPath(), scratch].join(delimiter);
  writeInput(input);
  execFileSync("javac", ["-proc:none", "-cp", classPath, "-d", scratch, join(HERE, "Jobs.java")], { stdio: "inherit" });
  execFileSync("java", ["-cp", classPath, "Jobs", input, output], { stdio: "inherit" });
  const answers = Object.fromEntries(readdirSync(output).map((job) => [job, readAnswer(join(output, job))]));
  writeFileSync(join(HERE, "answers.json"), `${JSON.stringify(answers, null, 2)}\n`);
} finally {
  rmSync(scratch, { recursive: true });
}
