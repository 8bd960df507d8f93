/** The recipe "A stream of flights", over files. `frames-kafka.long.test.ts` runs it over Kafka. */

import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { fileSource, readStream } from "volley/streaming";
import { backfill, deliverFile, readFlights, startQueries, toDeliveries } from "../../examples/flight-stream.ts";
import { warningsOf } from "../kit/warnings.ts";
import { expectedTables, expectTables } from "./flight-tables.ts";
import { sharedContext, sorted, temporaryDirectories } from "./kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();

it("keeps both tables, and a backfill differs from them only by late flights and open hours", async () => {
  const session = await SqlSession.create(context(), { warehouse: newDirectory() });
  const warnings = warningsOf(context());
  const inbox = newDirectory();
  const deliveries = toDeliveries(readFlights().slice(0, 1200), 400);
  const queries = await startQueries(session, readStream(context(), fileSource(inbox)), newDirectory());
  for (const [index, messages] of deliveries.entries()) {
    deliverFile(inbox, `${index}.json`, messages);
    await Promise.all(queries.map((query) => query.processAllAvailable()));
  }
  for (const query of queries) await query.stop();

  const expected = expectedTables(deliveries);
  await expectTables(session, expected);
  expect(expected.late.length).toBeGreaterThan(0);
  for (const { recentProgress } of queries) {
    const dropped = recentProgress.reduce((sum, report) => sum + report.numRowsDroppedByWatermark, 0);
    expect(dropped).toBe(expected.late.length);
  }
  expect(warnings).toEqual(queries.map(() => expect.stringContaining("late")));

  const backfilled = sorted(await backfill(session, inbox).collect());
  expect(backfilled).toEqual(expectedTables([deliveries.flat()]).allHours);
  const hasNoLateFlight = ({ origin, hour }: { origin: string | null; hour: Date | null }) =>
    !expected.late.some((late) => late.origin === origin && new Date(late.at).setUTCMinutes(0) === hour?.getTime());
  expect(backfilled.filter(hasNoLateFlight)).toEqual(
    expect.arrayContaining(expected.closedHours.filter(hasNoLateFlight)),
  );
});
