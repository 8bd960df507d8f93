/** Programs over keys of every kind, with the operators and actions that the other generators do not draw. */

import type { Choices } from "./choices.ts";
import { chain } from "./dataset.ts";

const STRINGS = [
  '""',
  '"a"',
  '"ab"',
  '"ö"',
  '"日本"',
  '"😀"',
  '"a\\u0000b"',
  '"\\ud800"',
  '"10"',
  '"9"',
  '"__proto__"',
];
const NUMBERS = [
  "0",
  "-0",
  "1",
  "2",
  "-1",
  "0.5",
  "NaN",
  "Infinity",
  "-Infinity",
  "2 ** 31",
  "2 ** 32 + 1",
  "2 ** 53",
  "1e-300",
];
const BIGINTS = ["0n", "1n", "-1n", "3n", "2n ** 53n", "2n ** 53n + 1n", "-(2n ** 70n)"];
const OTHERS = [
  "null",
  "void 0",
  "true",
  "false",
  "new Date(0)",
  "new Date(-1)",
  "new Date(1.7e12)",
  "0n",
  "-5n",
  "2n ** 70n",
];

function key(choices: Choices, depth: number): string {
  const parts = () => Array.from({ length: choices.below(4) }, () => key(choices, depth - 1));
  const scalar = () => choices.pick(...choices.pick(STRINGS, NUMBERS, OTHERS));
  if (depth === 0 || !choices.oneIn(3)) return scalar();
  if (choices.oneIn(2)) return `[${parts().join(", ")}]`;
  return `{ ${parts().map((part) => `${choices.pick("a", "b", '"c d"', "0")}: ${part}`)} }`;
}

/** Keys are mostly of one type, as in real programs. */
function keys(choices: Choices): string[] {
  const draw = choices.pick(
    () => choices.pick(...STRINGS),
    () => choices.pick(...NUMBERS),
    () => `[${choices.below(3)}, ${choices.pick(...STRINGS, "null")}]`,
    () => (choices.oneIn(8) ? `[${key(choices, 0)}]` : `[${choices.below(3)}, ${choices.pick(...NUMBERS)}]`),
    () => key(choices, 2),
    () => choices.pick(...NUMBERS, ...BIGINTS),
    () => `[${choices.pick("1", "1n", "2")}, ${choices.pick(...NUMBERS, ...BIGINTS)}]`,
  );
  return choices.list(choices.pick(1, 4, 12), draw);
}

/** Returns an action. Which of several equal keys an operator keeps is unspecified, so only their `text` is compared. */
export function keyedAction(choices: Choices): string {
  const pool = `[${keys(choices).join(", ")}]`;
  const pairs = (count: number, start = 0) =>
    `vc.range(0, ${count}, 1, ${choices.pick(1, 2, 3)}).map((i) => i + ${start}).map((i) => [((all) => all[hash(i) % all.length])(${pool}), i % 5])`;
  const other = () => pairs(choices.pick(3, 6), choices.below(3));
  const n = () => choices.pick(1, 2, 5);
  const sum = "(a, b) => a + b";
  const step = () =>
    choices.oneOf(
      () =>
        `${choices.pick("join", "leftOuterJoin", "rightOuterJoin", "fullOuterJoin")}(${other()}).mapValues(([a = 7, b = 9]) => a * 2 + b)`,
      () => `cogroup(${other()}, ${other()}).mapValues(([a, b, c]) => a.length + 2 * b.length + 3 * c.length)`,
      () => `${choices.pick("subtractByKey", "subtract", "intersection", "union")}(${other()})`,
      () => `cartesian(vc.range(0, 2, 1, 2)).map(([[key, a], b]) => [key, a + b])`,
      () => `combineByKey((a) => [a], (all, a) => [...all, a], (a, b) => a.concat(b)).mapValues(total)`,
      () => choices.pick(`reduceByKey(${sum}, ${n()})`, `groupByKey(${n()}).mapValues(total)`, `distinct(${n()})`),
      () => `${choices.pick("partitionBy", "repartitionAndSortWithinPartitions")}(${n()})`,
      () => choices.pick("keyBy(([key]) => [key]).mapValues(([, a]) => a)", "mapAsync(async (row) => row)", "cache()"),
    );
  const source = pairs(choices.pick(0, 9, 70));
  if (choices.oneIn(8)) {
    const zipped = `zip(${source.replace(/\.map\(.*/, "")})`;
    return chain(source, choices.pick(zipped, `sliding(${n()})`), "map(text)", "collect()");
  }
  const rdd = chain(source, ...choices.list(choices.pick(1, 1, 2), step));
  const strings = chain(rdd, "map(text)");
  return choices.oneOf(
    () => chain(strings, "collect()"),
    () => chain(strings, "collect()"),
    () =>
      chain(
        rdd,
        `sortByKey({ ascending: ${choices.oneIn(2)}, numPartitions: ${n()} })`,
        "keys()",
        "map(text)",
        "collect()",
      ),
    () => chain(strings, choices.pick("takeOrdered(3)", "isEmpty()", 'union(vc.parallelize(["~"], 1)).min()')),
    () => chain(rdd, `lookup(${pool}[0] ?? null)`, "then((values) => values.sort())"),
    () => chain(rdd, "collectAsMap()", "then((map) => map.size)"),
    () =>
      `(async () => { const rows = []; for await (const row of ${strings}) rows.push(row); return [rows.sort().join()]; })()`,
  );
}
