/** What the report says about queries and fits. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ComputationDetails, Overview } from "@volley/driver/ui/page-data.js";
import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { pipeline, stringIndexer } from "volley/ml";
import { SqlSession } from "volley/sql";
import { temporaryDirectory } from "../../kit/marker-files.ts";

it("describes subqueries, windows and the parts of a fit, and masks the secrets of URLs", async () => {
  const reportFile = join(temporaryDirectory(), "report.html");
  const vc = await VolleyContext.create({ master: "local[1]", reportFile });
  try {
    const session = await SqlSession.create(vc, { distribute: "always" });
    await session.sql`select id from ${session.range(5)} qualify rank() over (order by id desc) < 3`.collect();
    const refused = session.sql("from 'https://bob:hunter2@example.com/a.csv?signature=hunter3'").collect();
    await expect(refused).rejects.toThrow("cannot read the file https://example.com/a.csv.");
    await pipeline<{ country: string }>()
      .add(stringIndexer({ inputCol: "country", outputCol: "index" }))
      .fit(vc.parallelize([{ country: "fr" }]));
  } finally {
    await vc.stop();
  }

  const data = /id="responses">(.*?)<\/script>/s.exec(readFileSync(reportFile, "utf8"))![1]!;
  expect(data).not.toMatch(/hunter\d/);
  const responses = JSON.parse(data);
  const { text, plan }: ComputationDetails = responses["computations/0"];
  expect(text).toMatch(/\(FROM subquery1\).*\n-- subquery1: range/);
  expect(plan).toContain("rank() < 3");
  const { computations }: Overview = responses.overview;
  const [fit, part] = computations.filter(({ library }) => library === "ml");
  expect(part).toMatchObject({ name: "stringIndexer.fit", site: fit!.site });
});

it("shows the operators of a query that runs whole, with their rows", async () => {
  const reportFile = join(temporaryDirectory(), "report.html");
  const vc = await VolleyContext.create({ master: "local[1]", reportFile });
  const session = await SqlSession.create(vc);
  session.read.csv("node_modules/vega-datasets/data/seattle-weather.csv").createOrReplaceTempView("days");
  await session
    .sql("select weather, count(*) from days group by all order by 2")
    .collect()
    .finally(() => vc.stop());

  const data = /id="responses">(.*?)<\/script>/s.exec(readFileSync(reportFile, "utf8"))![1]!;
  const { planOperators = [] }: ComputationDetails = JSON.parse(data)["computations/0"];
  expect(planOperators.find(({ name }) => name.endsWith("group by"))).toMatchObject({ rows: 5 });
  expect(planOperators.at(-1)).toMatchObject({ rows: 1461, details: expect.arrayContaining(["seattle-weather.csv"]) });
  expect(planOperators.every(({ parent }, index) => parent < index)).toBe(true);
});
