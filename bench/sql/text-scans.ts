/**
 * `npm run bench sql text-scans` measures what the checks of CSV and JSON cost in a SQL group-by, in CPU time: a zod schema
 * relative to inferred types, and inferred types and type names relative to another version of Volley.
 *
 * `--baseline <directory>` names a checkout of that version, after `npm run setup`. `--scale` (0.5) is in millions of rows.
 */
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { z } from "zod";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";
import { dataPath, generateData } from "../kit/data-set.ts";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";
import { EVENT } from "../workloads/everyday.ts";

const { values: options } = parseArgs({
  options: { baseline: { type: "string" }, scale: { type: "string", default: "0.5" } },
});
const scale = Number(options.scale);
const WITH_CHECKS = EVENT.extend({ device: z.enum(["phone", "desktop", "tablet"]), quantity: z.int().min(0) });
const TYPE_NAMES = Object.fromEntries(
  Object.entries(EVENT.shape).map(([name, { type }]) => [
    name,
    { number: "double", date: "timestamptz" }[String(type)] ?? "varchar",
  ]),
);

async function cost(checkout: string, format: "csv" | "json", schema?: object): Promise<number> {
  const load = createRequire(resolve(checkout, "package.json"));
  const { VolleyContext }: typeof import("volley") = load("./packages/volley/dist/index.cjs");
  const { SqlSession }: typeof import("volley/sql") = load("./packages/volley/dist/libraries/sql.cjs");
  await using vc = await VolleyContext.create({ master: "local[1]", progress: false });
  const session = await SqlSession.create(vc);
  const path = dataPath(`events.${format}`, scale);
  const read: typeof session.read.json = session.read[format].bind(session.read);
  return await warmCpuSeconds(() => {
    (schema === undefined ? read(path) : read(path, { schema } as object)).createOrReplaceTempView("events");
    return session.sql("SELECT country, sum(quantity * price), max(time) FROM events GROUP BY country").collect();
  });
}

function report(name: string, seconds: number, baseline: number, goal: number): void {
  const note = `${seconds.toFixed(2)} and ${baseline.toFixed(2)} CPU s`;
  console.log(figureRow({ name, value: seconds / baseline, unit: "times", goal, note }));
}

console.log(FIGURE_HEADINGS.join("\n"));
for (const format of ["json", "csv"] as const) {
  await generateData(`events.${format}`, scale);
  const inferred = await cost(".", format);
  if (options.baseline !== undefined)
    report(`inferred ${format}, relative to the baseline`, inferred, await cost(options.baseline, format), 1.1);
  if (options.baseline !== undefined) {
    const [own, earlier] = [await cost(".", format, TYPE_NAMES), await cost(options.baseline, format, TYPE_NAMES)];
    report(`${format} with type names, relative to the baseline`, own, earlier, 1.1);
  }
  report(`${format} with a zod schema of types, relative to none`, await cost(".", format, EVENT), inferred, 1.5);
  report(
    `${format} with a zod schema with checks, relative to none`,
    await cost(".", format, WITH_CHECKS),
    inferred,
    1.5,
  );
}
