import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { datasetFile } from "../../examples/data/vega.ts";
import { FLIGHTS, type Flight, followLog, replayFlights } from "../../examples/follow-log.ts";
import { deliverYear, loadNewFiles } from "../../examples/stream-to-parquet.ts";
import { countOf } from "../docs/examples/kit.ts";
import { useStrictWarnings } from "../kit/warnings.ts";
import { sharedContext, temporaryDirectories } from "./kit.ts";

useStrictWarnings();

const context = sharedContext();
const newDirectory = temporaryDirectories();

it("follow-log prints the counts of every finished week", async () => {
  const directory = newDirectory();
  const printed: string[] = [];
  await using query = await followLog(context(), directory, (line) => printed.push(line));
  await replayFlights(directory, 20);
  await query.processAllAvailable();

  const groups = (JSON.parse(readFileSync(FLIGHTS, "utf8")) as Flight[]).map(({ date, delay }) => {
    const day = new Date(date.slice(0, 10).replaceAll("/", "-"));
    // Windows are aligned to the epoch, which was a Thursday.
    while (day.getUTCDay() !== 4) day.setUTCDate(day.getUTCDate() - 1);
    return `week of ${day.toISOString().slice(0, 10)}: # ${delay >= 15 ? "late" : "on time"}`;
  });
  const expected = [...countOf(groups)].map(([line, count]) => line.replace("#", String(count)));
  // The data ends in the week of March 29, so that window is still open.
  expect(printed.sort()).toEqual(expected.filter((line) => !line.includes("2001-03-29")).sort());
});

it("stream-to-parquet adds the new files of each run to the table", async () => {
  const root = newDirectory();
  const days = readFileSync(datasetFile("seattle-weather.csv"), "utf8").split("\n");
  const rainy = (year: number) =>
    days.filter((day) => day.startsWith(`${year}-`) && Number(day.split(",")[1]) > 0).length;
  deliverYear(root, 2012);
  await loadNewFiles(context(), root);
  deliverYear(root, 2013);
  expect(await loadNewFiles(context(), root)).toEqual([2012, 2013].map((year) => [year, rainy(year)]));
});
