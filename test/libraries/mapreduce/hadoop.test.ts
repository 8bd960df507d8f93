/** Files and counters equal those that Hadoop's local runner produced for the same jobs, in hadoop/Jobs.java. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { type Context, type Counters, type Job, type LinePosition, mapReduce, textInput } from "volley/mapreduce";
import { writeInput } from "./hadoop/input.ts";

const ANSWERS: Record<string, { files: string[]; counters: Counters }> = JSON.parse(
  readFileSync(new URL("hadoop/answers.json", import.meta.url), "utf8"),
);

const directory = mkdtempSync(join(tmpdir(), "volley-mapreduce-"));
let vc: VolleyContext;
beforeAll(async () => {
  writeInput(join(directory, "in"));
  vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent" });
});
afterAll(async () => {
  await vc.stop();
  rmSync(directory, { recursive: true });
});

const words = (line: string) => line.split(" ").filter((word) => word !== "");
const order = (a: string, b: string) => (a < b ? -1 : a > b ? 1 : 0);
const byInitial = (word: string, _value: number, count: number) => word.toLowerCase().charCodeAt(0) % count;
const sameInitial = (a: string, b: string) => a.charCodeAt(0) - b.charCodeAt(0);

function wordOnes(_position: LinePosition, line: string, context: Context<unknown>): [string, number][] {
  if (line === "") context.getCounter("lines", "empty").increment();
  return words(line).map((word) => [word, 1]);
}

function sum(word: string, values: Iterable<number>, context: Context<string>): [string, number][] {
  const total = [...values].reduce((a, b) => a + b);
  context.getCounter("sums", "total").increment(total);
  return [[word, total]];
}

const JOBS: Record<string, Job<LinePosition, string, unknown, unknown>> = {
  wordCount: mapReduce({ mapper: wordOnes, combiner: sum, reducer: sum }),
  ignoringCase: mapReduce({
    mapper: wordOnes,
    combiner: sum,
    reducer: (word, values, context) => sum(word.toLowerCase(), values, context),
    numReduceTasks: 3,
    partitioner: byInitial,
    sortComparator: (a, b) => order(a.toLowerCase(), b.toLowerCase()),
  }),
  byValue: mapReduce({
    mapper: ({ offset }: LinePosition, line: string) => words(line).map((word) => [word, offset]),
    combiner: sum,
    reducer: sum,
    numReduceTasks: 2,
    partitioner: (_word, offset, count) => offset % count,
  }),
  secondarySort: mapReduce({
    mapper: wordOnes,
    *reducer(first, values, context) {
      const keys: string[] = [];
      for (const _ of values) if (keys.push(context.getCurrentKey()) === 12) break;
      yield [first, keys.join(",")];
    },
    numReduceTasks: 2,
    partitioner: byInitial,
    sortComparator: (a, b) => order(b, a),
    groupingComparator: sameInitial,
  }),
  noReducer: mapReduce({ mapper: wordOnes, groupingComparator: sameInitial }),
  invertedIndex: mapReduce({
    mapper: ({ path, offset }: LinePosition, line: string) =>
      words(line).map((word) => [word, `${basename(path)}:${offset}`]),
    reducer: (word, places) => [[word, [...new Set(places)].sort().join(",")]],
  }),
  grep: mapReduce({
    mapper: (_position: LinePosition, line: string) => (line.includes("ee") ? [[line, null]] : []),
    numReduceTasks: 0,
  }),
};

/** Hadoop omits the counters of phases that a job does not have. */
const withoutZeros = ({ task, ...groups }: Counters) => ({
  ...groups,
  task: Object.fromEntries(Object.entries(task).filter(([, value]) => value !== 0)),
});

it.each(Object.entries(ANSWERS))("%s", async (name, expected) => {
  const job = JOBS[name]!;
  const input = textInput(vc, join(directory, "in"), 1);
  const output = join(directory, name);
  const { counters } = await job.save(input, output);
  const [marker, ...parts] = readdirSync(output).sort();
  expect(marker).toBe("_SUCCESS");
  expect(parts.map((part) => readFileSync(join(output, part), "utf8"))).toEqual(expected.files);
  expect(withoutZeros(counters)).toEqual(withoutZeros(expected.counters));

  const collected = await job.collect(input);
  const lines = collected.rows.map(([key, value]) => (value === null ? `${key}\n` : `${key}\t${value}\n`));
  expect(lines.join("")).toBe(expected.files.join(""));
  expect(collected.counters).toEqual(counters);
  expect(job.dryRun(await input.collect())).toEqual(await job.collect(input.coalesce(1)));
});
