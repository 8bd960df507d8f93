import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, expectTypeOf, it } from "vitest";
import { TaskContext, VolleyContext } from "volley";
import { mapReduce, textInput } from "volley/mapreduce";

const directory = mkdtempSync(join(tmpdir(), "volley-mapreduce-"));
let vc: VolleyContext;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent", maxTaskAttempts: 4 });
});
afterAll(async () => {
  await vc.stop();
  rmSync(directory, { recursive: true });
});

const LINES: [number, string][] = [
  [0, "to be or not"],
  [1, "to be to"],
];
const mapper = (_key: unknown, line: string) => line.split(" ").map((word): [string, number] => [word, 1]);
const wordCount = mapReduce({
  mapper: (_key: unknown, line: string) => line.split(" ").map((word) => [word, 1]),
  reducer: (word, ones) => [[word, [...ones].length]],
  numReduceTasks: 3,
});

it("chains jobs, infers their types, and counts only the last job", async () => {
  const byCount = mapReduce({
    mapper: (word: string, count: number) => [[count, word]],
    reducer: (count, words) => [[count, [...words].sort()]],
    sortComparator: (a, b) => b - a,
  });
  const { rows, counters } = await byCount.collect(wordCount.transform(vc.parallelize(LINES, 2)));
  expectTypeOf(rows).toEqualTypeOf<[number, string[]][]>();
  expect(rows.join(" ")).toBe("3,to 2,be 1,not,or");
  expect(counters.task.MAP_INPUT_RECORDS).toBe(4);
});

it("dryRun uses the same default partitions as a real run", async () => {
  expect(wordCount.dryRun(LINES)).toEqual(await wordCount.collect(vc.parallelize(LINES, 2)));
});

it("returns no rows and all built-in counters for empty input", async () => {
  const { rows, counters } = await wordCount.collect(vc.emptyRDD<[number, string]>());
  expect(rows).toEqual([]);
  expect(Object.keys(counters)).toEqual(["task"]);
  expect(Object.values(counters.task)).toEqual([0, 0, 0, 0, 0, 0, 0]);
});

it("groups composite keys by value, in the combiner too", async () => {
  const count = (key: { length: number }, values: Iterable<number>): [{ length: number }, number][] => [
    [key, [...values].reduce((a, b) => a + b)],
  ];
  const job = mapReduce({
    mapper: (_key: number, line: string) => line.split(" ").map(({ length }) => [{ length }, 1]),
    combiner: count,
    reducer: count,
  });
  const { rows, counters } = await job.collect(vc.parallelize(LINES, 1));
  expect(JSON.stringify(rows)).toBe('[[{"length":2},6],[{"length":3},1]]');
  expect(counters.task.COMBINE_OUTPUT_RECORDS).toBe(2);
});

it("does not count failed attempts", async () => {
  const failOnce = (isLate: boolean) => {
    if (isLate && TaskContext.get()?.attemptNumber === 0) throw new Error("first attempt");
  };
  const job = mapReduce({
    mapper(key: number, line: string, context) {
      context.getCounter("calls", "mapper").increment();
      failOnce(key === 1);
      return mapper(key, line);
    },
    reducer(word, _values, context) {
      context.getCounter("calls", "reducer").increment();
      failOnce(word === "to");
      return [];
    },
  });
  const { counters } = await job.collect(vc.parallelize(LINES, 1));
  expect(counters).toEqual(job.dryRun(LINES).counters);
  expect(counters.calls).toEqual({ mapper: 2, reducer: 4 });
});

it("leaves no output if a reducer fails", async () => {
  const job = mapReduce({
    mapper,
    reducer: (word) => [[word, word === "or" ? JSON.parse("{") : 1]],
    numReduceTasks: 3,
  });
  await expect(job.save(vc.parallelize(LINES), join(directory, "failed"))).rejects.toMatchObject({
    code: "USER_FUNCTION_FAILED",
    message: expect.stringMatching(/reducer[\s\S]*jobs\.test\.ts/),
  });
  expect(existsSync(join(directory, "failed"))).toBe(false);
});

it("textInput reports byte offsets across splits and in compressed files", async () => {
  const text = "\ufeffé\r\n\n日本\rlast";
  const paths = [join(directory, "lines.txt"), join(directory, "lines.txt.gz")];
  writeFileSync(paths[0]!, text);
  writeFileSync(paths[1]!, gzipSync(text));
  const lines = Object.entries({ 0: "é", 7: "", 8: "日本", 15: "last" });
  expect(await textInput(vc, paths, 12).collect()).toEqual(
    paths.flatMap((path) => lines.map(([offset, line]) => [{ path, offset: Number(offset) }, line])),
  );
});

it.each<[code: string, text: string, options: object]>([
  ["INVALID_PARTITIONER", "returned 2", { partitioner: () => 2, numReduceTasks: 2 }],
  ["INVALID_PARTITIONER", "returned 0.5", { partitioner: () => 0.5 }],
  ["INVALID_ARGUMENT", "comparator", { groupingComparator: (a: string, b: string) => a === b }],
  ["NOT_ITERABLE", "mapper", { mapper: () => undefined }],
  ["NOT_A_PAIR", '"to"', { mapper: () => ["to", 1] }],
  ["PROMISE_IN_SYNC_FUNCTION", "reducer", { reducer: async () => [] }],
  ["USER_FUNCTION_FAILED", "combiner", { combiner: () => JSON.parse("{") }],
])("a run fails with %s, naming %s", async (code, text, options) => {
  const job = mapReduce({ mapper, ...options });
  const error = expect.objectContaining({ code, message: expect.stringContaining(text) });
  expect(() => job.dryRun(LINES)).toThrow(error);
  await expect(job.collect(vc.parallelize(LINES, 1))).rejects.toEqual(error);
});
