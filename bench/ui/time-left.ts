/**
 * Compares the estimated time left with the true one, for rows of even cost. The target is a ratio between 0.8 and 1.2 once
 * a tenth is done. The last tenth is left out, because the line rounds to whole seconds.
 *
 * Usage: npm run bench ui time-left -- [rows]
 */

import { VolleyContext } from "volley";
import { RowProgress } from "../../packages/driver/src/observe/row-progress.ts";
import { median } from "../kit/median.ts";

const [rows = 1_200] = process.argv.slice(2).map(Number);

for (const partitions of [2, 3, 40]) {
  const vc = await VolleyContext.create({ master: "local[2]", progress: false });
  const estimates: { timeMs: number; leftMs: number }[] = [];
  let progress: RowProgress | undefined;
  vc.addListener({
    onEvent(event) {
      if (event.kind === "stageSubmitted") progress = new RowProgress(event);
      if (event.kind !== "taskProgress" && event.kind !== "taskEnd") return;
      progress?.add(event);
      const { share = 0, leftMs = 0 } = progress?.summary() ?? {};
      // The line is drawn only after all events of one report.
      if (event.timeMs - (estimates.at(-1)?.timeMs ?? 0) < 5) estimates.pop();
      if (share >= 0.1 && share <= 0.9) estimates.push({ timeMs: event.timeMs, leftMs });
    },
  });
  await vc
    .range(0, rows, 1, partitions)
    .foreach(() => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20));
  const endMs = Date.now();
  await vc.stop();
  const ratios = estimates.map(({ timeMs, leftMs }) => leftMs / (endMs - timeMs));
  const [min, middle, max] = [Math.min(...ratios), median(ratios), Math.max(...ratios)].map((ratio) =>
    ratio.toFixed(2),
  );
  console.log(
    `${partitions} tasks on 2 slots: estimated / true time left is ${min} to ${max}, with a median of ${middle}`,
  );
}
