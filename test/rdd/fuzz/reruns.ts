/**
 * Draws a lineage, interrupts its `durable`, and continues it in a context with other slots and another seed. Every step
 * keeps each id exactly once, so the ids are the oracle, whichever partition a row lands in.
 */

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type RDD, VolleyContext, type VolleyListener } from "volley";
import { type Check, compareLists } from "./compare.ts";
import type { Generator } from "./generator/program.ts";

const ROWS = 60;
const IDS = Array.from({ length: ROWS }, (_, id) => id);
const SOURCES = [
  `vc.range(0, ${ROWS})`,
  `vc.range(0, ${ROWS}, 1, 7)`,
  "vc.textFile(input).map(Number)",
  "vc.jsonFile(input)",
  `vc.parallelize(Array.from({ length: ${ROWS} }, (_, id) => id))`,
  "vc.range(0, 20).union(vc.textFile(input, 3).map(Number).filter((id) => id >= 20))",
];
const STEPS = [
  "rows.map((id) => id)",
  "rows.mapPartitions((ids) => [...ids].reverse())",
  "rows.coalesce(3)",
  "rows.cache()",
  "rows.repartition(4)",
  "rows.sortBy((id) => id % 7)",
  "rows.keyBy(() => Math.floor(Math.random() * 9)).groupByKey().flatMap(([, ids]) => ids)",
  "rows.zipWithIndex().keys()",
  "halves(rows.map((id) => [Math.random() < 0.5, id]).cache())",
];
const PRELUDE = "const halves = (pairs) => pairs.filter(([is]) => is).union(pairs.filter(([is]) => !is)).values();";

/** The first line has the number of tasks after which the first run ends, and the index of the context that runs it. */
export const rerun: Generator = (choices) => {
  const steps = choices.list(choices.below(3), () => `rows = ${choices.pick(...STEPS)};`);
  const header = `// ${1 + choices.below(6)} ${choices.below(2)}`;
  return [header, PRELUDE, `let rows = ${choices.pick(...SOURCES)};`, ...steps, "return rows;"].join("\n");
};

export async function startRerunCheck(): Promise<{ check: Check; stop(): Promise<void> }> {
  const contexts = await Promise.all(
    [2, 5].map((defaultParallelism) =>
      VolleyContext.create({ master: "local[1]", defaultParallelism, logLevel: "silent" }),
    ),
  );
  const directory = mkdtempSync(join(tmpdir(), "volley-reruns-"));
  const input = join(directory, "ids.jsonl");
  writeFileSync(input, IDS.map((id) => `${id}\n`).join(""));
  let runs = 0;
  const check: Check = async (source) => {
    const [tasks, first] = source.match(/\d+/g)!.map(Number) as [number, number];
    const build = new Function("vc", "input", source) as (vc: VolleyContext, input: string) => RDD<number>;
    const path = join(directory, `run-${runs++}`);
    const [before, after] = [contexts[first]!, contexts[1 - first]!];
    const killed = new AbortController();
    const warnings: string[] = [];
    let ended = 0;
    const listener: VolleyListener = {
      onTaskEnd: () => void (++ended === tasks && killed.abort()),
      onEvent: (event) =>
        void (
          event.kind === "log" &&
          event.level === "warn" &&
          event.code !== "RESULTS_REUSED" &&
          warnings.push(event.message)
        ),
    };
    for (const vc of contexts) vc.addListener(listener);
    const outcome = await build(before, input)
      .durable(path, { signal: killed.signal })
      .catch((error: unknown) => error);
    const kept = readdirSync(directory).includes(`run-${runs - 1}`) ? readdirSync(path, { recursive: true }) : [];
    const actual = await build(after, input)
      .durable(path)
      .then(
        async (stored) => (await stored.collect()).sort((a, b) => a - b).map(String),
        (error: Error) => [`${error.message}, after ${outcome} had left ${kept}`],
      );
    for (const vc of contexts) vc.removeListener(listener);
    return {
      oracle: "answers",
      difference: compareLists("wrong rows of a rerun", [...actual, ...warnings], IDS.map(String)),
    };
  };
  const stop = () => Promise.all(contexts.map((vc) => vc.stop())).then(() => rmSync(directory, { recursive: true }));
  return { check, stop };
}
