/** `npm run bench ml recommend` measures the CPU time of recommendations with `exclude`, relative to that without it. */
import { VolleyContext } from "volley";
import { als } from "volley/ml";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";

/** The shape of MovieLens 1M. */
const USERS = 6040;
const ITEMS = 3706;

await using vc = await VolleyContext.create({ master: "local[2]", progress: false });
const ratings = vc
  .range(0, 1_000_000)
  .map((id) => ({ user: id % USERS, item: (id * 7919) % ITEMS, rating: 1 + (id % 5) }))
  .cache();
const model = await als({ maxIter: 2 }).fit(ratings);
const without = await warmCpuSeconds(() => model.recommendForAllUsers(10).count());
const excluding = await warmCpuSeconds(() => model.recommendForAllUsers(10, { exclude: ratings }).count());
const note = `${excluding.toFixed(2)} and ${without.toFixed(2)} CPU s`;
console.log(FIGURE_HEADINGS.join("\n"));
console.log(
  figureRow({ name: "recommendations with exclude", value: excluding / without, unit: "times", goal: 1.5, note }),
);
