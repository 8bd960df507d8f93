/**
 * The jobs that most users write first. Spark runs them with DataFrames. Each engine computes its answer by reading its
 * output back, which is not timed.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { VolleyContext } from "volley";
import { z } from "zod";
import { type Answer, rounded, type Workload } from "../kit/workload.ts";

export const EVENT = z.object({
  id: z.number(),
  time: z.date(),
  userId: z.number(),
  sessionId: z.string(),
  country: z.string(),
  device: z.string(),
  url: z.string(),
  sku: z.string(),
  quantity: z.number(),
  price: z.number(),
  coupon: z.string().nullable(),
});
const USER = z.object({ id: z.number(), email: z.string(), plan: z.string() });
const TOTAL = z.object({ country: z.string(), sku: z.string(), revenue: z.number() });

async function inDirectory(job: (directory: string) => Promise<Answer>): Promise<Answer> {
  const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
  return job(directory).finally(() => rmSync(directory, { recursive: true }));
}

export function enrichedEvents(vc: VolleyContext, eventsPath: string, usersPath: string) {
  const users = vc.jsonFile(usersPath, { schema: USER }).keyBy((user) => user.id);
  return vc
    .jsonFile(eventsPath, { schema: EVENT })
    .map((event) => ({
      id: event.id,
      time: event.time,
      userId: event.userId,
      country: event.country,
      device: event.device,
      page: event.url.split("?")[0]!,
      sku: event.sku,
      revenue: event.quantity * event.price,
    }))
    .keyBy((event) => event.userId)
    .join(users)
    .map(([, [event, user]]) => ({ ...event, email: user.email, plan: user.plan }));
}

export const etl: Workload = {
  id: "w17",
  name: "etl",
  title: "W17 ETL of 1 M JSON events",
  goal: { "map, join, save Parquet": 0.85 },
  dataSets: ["events.json", "users.json"],
  volley: ({ vc, file, time }) =>
    inDirectory(async (directory) => {
      const output = join(directory, "enriched");
      const enriched = enrichedEvents(vc, file("events.json"), file("users.json"));
      await time("map, join, save Parquet", () => enriched.saveAsParquetFile(output));
      const saved = vc.parquetFile<{ page: string; email: string; revenue: number }>(output);
      const score = await saved.map((row) => row.revenue * (row.page.length + row.email.length)).sum();
      return `${await saved.count()} ${rounded(score)}`;
    }),
};

export const firstProgram: Workload = {
  id: "w18",
  name: "first-program",
  title: "W18 filter and sum 1 M events",
  goal: { Parquet: 1, JSON: 1, CSV: 1 },
  dataSets: ["events.parquet", "events.json", "events.csv"],
  volley: ({ vc, file, time }) =>
    inDirectory(async (directory) => {
      const sources = {
        Parquet: vc.parquetFile(file("events.parquet"), { schema: EVENT }),
        JSON: vc.jsonFile(file("events.json"), { schema: EVENT }),
        CSV: vc.csvFile(file("events.csv"), { schema: EVENT, header: true }),
      };
      const answers: Answer[] = [];
      for (const [format, events] of Object.entries(sources)) {
        const output = join(directory, format);
        const totals = events
          .filter((event) => event.quantity > 0 && event.device !== "tablet")
          .map((event): [[string, string], number] => [[event.country, event.sku], event.quantity * event.price])
          .reduceByKey((a, b) => a + b)
          .map(([[country, sku], revenue]) => ({ country, sku, revenue }));
        await time(format, () => totals.saveAsCsvFile(output, { header: true }));
        const saved = vc.csvFile(output, { schema: TOTAL, header: true });
        answers.push(`${await saved.count()} ${rounded(await saved.map((row) => row.revenue * row.sku.length).sum())}`);
      }
      return answers.join(" ");
    }),
};

interface NestedEvent {
  readonly actor: { readonly id: number };
  readonly payload: { readonly commits: readonly { readonly additions: number }[] | null };
}

export const nested: Workload = {
  id: "w19",
  name: "nested",
  title: "W19 100,000 nested events",
  goal: { "sum a field of Parquet": 1, "JSON to Parquet": 1 },
  dataSets: ["nested.parquet", "nested.json"],
  volley: ({ vc, file, time }) =>
    inDirectory(async (directory) => {
      const sumOf = (path: string) =>
        vc
          .parquetFile<NestedEvent>(path)
          .map(({ actor, payload }) =>
            (payload.commits ?? []).reduce((sum, commit) => sum + commit.additions, actor.id),
          )
          .sum();
      const output = join(directory, "events");
      const given = await time("sum a field of Parquet", () => sumOf(file("nested.parquet")));
      await time("JSON to Parquet", () => vc.jsonFile(file("nested.json")).saveAsParquetFile(output));
      return `${rounded(given)} ${rounded(await sumOf(output))}`;
    }),
};
