import { expect, it } from "vitest";
import { mapReduce } from "./job.js";

const LINES: [number, string][] = [
  [0, "to be or not"],
  [1, "to be to"],
];
const mapper = (_key: unknown, line: string) => line.split(" ").map((word): [string, number] => [word, 1]);

it("runs the combiner again when its buffer is full", () => {
  const text = "x".repeat(1 << 20);
  const job = mapReduce({
    mapper: () => Array.from({ length: 100 }, () => ["key", text]),
    combiner: (key, values) => [[key, String([...values].length)]],
  });
  const sizes = job.dryRun([[0, 0]]).rows.map(([, size]) => Number(size));
  expect(sizes.reduce((a, b) => a + b)).toBe(100);
  expect(Math.max(...sizes)).toBeLessThan(40);
});

it("ends an iterator of values with its group", () => {
  const iterators: Iterable<number>[] = [];
  const job = mapReduce({
    mapper,
    reducer(word, values) {
      const leaked = iterators.splice(0).flatMap((earlier) => [...earlier]);
      iterators.push(values);
      return [[word, leaked.length]];
    },
  });
  expect(job.dryRun(LINES).rows.join(" ")).toBe("be,0 not,0 or,0 to,0");
});

it.each<[name: string, options: object]>([
  ["mapper", { mapper: undefined }],
  ["reducers", { reducers: 2 }],
  ["combiner", { combiner: true }],
  ["numReduceTasks", { numReduceTasks: 1.5 }],
  ["reducer", { numReduceTasks: 0, reducer: () => [] }],
])("mapReduce rejects the option %s", (name, options) => {
  expect(() => mapReduce({ mapper, ...options })).toThrow(
    expect.objectContaining({ code: "INVALID_ARGUMENT", message: expect.stringContaining(name) }),
  );
});
