import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { FLIGHTS, type Flight, followLog, replayFlights } from "../../examples/follow-log.ts";
import { countOf } from "../examples/kit.ts";
import { sharedContext, temporaryDirectories } from "./kit.ts";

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
