/**
 * Runs workloads W2 to W7 on one slot and on all real cores, and at ten times the size. Measures the speedup from the
 * further slots and checks that time grows at most linearly with the row count.
 */
import { availableParallelism } from "node:os";
import { VolleyContext } from "volley";
import { dataPath, generateData } from "../kit/data-set.ts";
import { FIGURE_HEADINGS, type Figure, figureRow } from "../kit/figure.ts";
import { median } from "../kit/median.ts";
import { PartTimer } from "../kit/part-timer.ts";
import type { Workload } from "../kit/workload.ts";
import { WORKLOADS } from "../workloads/list.ts";

const IDS = ["w2", "w3", "w4", "w5", "w6a", "w6b", "w7"];
/**
 * These rounds are reported separately, because V8's compiler threads use the idle core until the hot code is compiled.
 */
const EARLY_ROUNDS = 4;
const ROUNDS = 11;
const CORES = Math.max(2, availableParallelism());
/** Each core should do 85 percent of the work that one does alone. */
const GOAL = Number((1 / (0.85 * CORES)).toFixed(2));
const [SMALL, LARGE] = [0.1, 1];

interface Setting {
  /** The slot count of each context. All contexts run the whole workload concurrently. */
  readonly slots: readonly number[];
  readonly scale: number;
}

/**
 * Returns the round times of one workload for each setting. Settings are interleaved so that they see the same machine
 * load.
 */
async function timesOf(workload: Workload, settings: readonly Setting[]): Promise<number[][]> {
  const sides: { contexts: VolleyContext[]; scale: number; times: number[] }[] = [];
  for (const { slots, scale } of settings) {
    for (const dataSet of workload.dataSets ?? []) await generateData(dataSet, scale);
    const contexts = await Promise.all(slots.map((count) => VolleyContext.create({ master: `local[${count}]` })));
    sides.push({ contexts, scale, times: [] });
  }
  for (let round = 0; round < ROUNDS; round++) {
    for (const { contexts, scale, times } of sides) {
      const start = performance.now();
      const { time } = new PartTimer(() => 0);
      await Promise.all(
        contexts.map((vc) =>
          workload.volley({ vc, scale, time, partitions: CORES, file: (dataSet) => dataPath(dataSet, scale) }),
        ),
      );
      times.push((performance.now() - start) / contexts.length);
    }
  }
  for (const vc of sides.flatMap(({ contexts }) => contexts)) await vc.stop();
  return sides.map(({ times }) => times);
}

const printFigure = (figure: Figure) => console.log(figureRow(figure));

console.log(FIGURE_HEADINGS.join("\n"));
for (const id of IDS) {
  const workload = WORKLOADS.find((candidate) => candidate.id === id);
  if (workload === undefined) throw new Error(`no workload ${id}`);
  const all = await timesOf(workload, [
    { slots: [CORES], scale: SMALL },
    { slots: [CORES], scale: LARGE },
    { slots: [1], scale: LARGE },
    // A context on each core shows the best speedup that the cores can provide for this workload.
    { slots: new Array<number>(CORES).fill(1), scale: LARGE },
  ]);
  const medians = (from: number, until: number) =>
    all.map((times) => median(times.slice(from, until))) as [number, number, number, number];
  const [small, wide, one, apart] = medians(EARLY_ROUNDS, ROUNDS);
  const [, earlyWide, earlyOne] = medians(1, EARLY_ROUNDS);
  const name = workload.title.split(" ")[0];
  printFigure({
    name: `${name}: time with ${CORES} slots, relative to one slot`,
    value: wide / one,
    unit: "times",
    goal: GOAL,
    note: `${wide.toFixed(0)} of ${one.toFixed(0)} ms; in rounds 2 to ${EARLY_ROUNDS}: ${(earlyWide / earlyOne).toFixed(2)}; ${CORES} executors with a job each: ${(apart / one).toFixed(2)}`,
  });
  printFigure({
    name: `${name}: time for ten times the rows`,
    value: wide / small,
    unit: "times",
    goal: 11,
    note: `${small.toFixed(0)} and ${wide.toFixed(0)} ms`,
  });
}
