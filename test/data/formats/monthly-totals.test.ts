/** Totals the exports of spreadsheets by month with `volley sql`. as-saved.test.ts reads the same files with the other readers. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { runVolley } from "../../kit/volley-command.ts";
import { SAVED, TOTALS } from "./saved-orders.ts";

const QUERY = "select month(day::date) as month, sum(amount) as total from orders group by all order by 1";

it.each(Object.entries(SAVED))("%s has the same total per month", async (name, contents) => {
  const path = join(temporaryDirectory(), name);
  writeFileSync(path, contents);
  const run = (...flags: string[]) =>
    runVolley(["sql", QUERY, "--table", `orders=${path}`, "--master", "local[1]", ...flags]);
  let result = await run();
  const advice = /title above the header.*?(--skip) (\d+)/.exec(result.stderr);
  expect(advice !== null).toBe(["german-excel.csv", "powershell.csv"].includes(name));
  if (advice !== null) result = await run(...advice.slice(1));
  const rows = [...result.stdout.matchAll(/\| (\d+) +\| (\S+)/g)].map((match) => match.slice(1).map(Number));
  expect(rows).toEqual(TOTALS);
});

it("gives each of two tables its own title", async () => {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, "a.csv"), "Bank A\nMarch\n\nid,n\n1,2\n");
  writeFileSync(join(directory, "b.csv"), "Bank B\n\nid,n\n1,30\n2,400\n");
  const tables = ["a", "b"].flatMap((name) => ["--table", `${name}=${join(directory, name)}.csv`]);
  const query = "select sum(n) as n from (from a union all from b)";
  const run = (...flags: string[]) => runVolley(["sql", query, ...tables, "--master", "local[1]", ...flags]);
  expect((await run("--skip", "3")).stderr).toContain("write a=3 or b=3");
  expect((await run("--skip", "a=3", "--skip", "b=2")).stdout).toContain("| 432 |");
});
