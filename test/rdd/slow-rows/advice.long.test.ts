/** Slow rows that no slot can steal cause a warning while their stage runs. */

import { setTimeout as delay } from "node:timers/promises";
import { expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { warningsOf } from "../../kit/warnings.ts";
import { block, upTo } from "./call-log.ts";

const withMethods = (vc: VolleyContext) => vc.parallelize([150]).flatMap((rows) => upTo(rows).map((id) => () => id));

it.each<[string, (vc: VolleyContext) => RDD<unknown>, string[]]>([
  ["the rows that flatMap makes of one", (vc) => withMethods(vc).map(() => block(90)), ["If flatMap at"]],
  ["busy calls", (vc) => withMethods(vc).mapAsync(async () => block(90)), ["repartition(12)"]],
  ["calls that wait", (vc) => withMethods(vc).mapAsync(() => delay(160), { concurrency: 2 }), []],
])("gives the right advice for %s", async (_, rows, expected) => {
  await using vc = await VolleyContext.create({ master: "local[4]", logLevel: "silent" });
  const warnings = warningsOf(vc);
  await rows(vc).count();
  expect(warnings).toEqual(expected.map((text) => expect.stringContaining(text)));
});
