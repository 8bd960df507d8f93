// Needs Java.
/** Spark's `table_changes` and `deltaSource` read the same changes from the tables that Volley has changed. */

import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { deltaSource, foreachBatch, readStream } from "volley/streaming";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startFixture } from "../formats/kit.ts";
import { FEED_STEPS, FEED_TABLES, WITH_FEED } from "./change-feed-steps.ts";
import { runInSpark } from "./oracles.ts";

const { vc, newPath } = await startFixture();
const EXPECTED = FEED_STEPS.flatMap(([, changes], at) => changes.map((change) => `${at + 1} ${change}`)).sort();

it("Spark reads the changes of each statement", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const directory = newPath();
  mkdirSync(directory);
  const warehouse = join(directory, "tables");
  const session = await SqlSession.create(vc, { warehouse });
  for (const [name, definition] of Object.entries(FEED_TABLES)) {
    await session.execute(`create table ${name} ${definition} ${WITH_FEED}`);
    for (const [statement] of FEED_STEPS) await session.execute(statement.replace("{t}", name));
  }
  const names = Object.keys(FEED_TABLES);
  const steps = names.map((name) => ({
    text: `select concat_ws(' ', _commit_version, _change_type, id, state, day) as change
      from table_changes_by_path('${join(warehouse, name)}', 1)`,
    answerTo: join(directory, `${name}.json`),
  }));
  expect(await runInSpark(directory, steps)).toEqual(names.map(() => null));
  for (const { answerTo } of steps) {
    const { rows } = JSON.parse(readFileSync(answerTo, "utf8"));
    expect(rows.flatMap(Object.values).sort(), answerTo).toEqual(EXPECTED);
  }

  // The stream gives an update as a delete and an insert.
  const expected = EXPECTED.map((change) =>
    change.replace("update_preimage", "delete").replace("update_postimage", "insert"),
  );
  for (const name of names) {
    const changes: string[] = [];
    const query = await readStream(vc, deltaSource(join(warehouse, name), { changes: true, startingVersion: 1 }))
      .map(({ _commit_version, _change_type, id, state, day }) =>
        [_commit_version, _change_type, id, state, day].join(" "),
      )
      .writeStream({
        sink: foreachBatch(async (rows) => void changes.push(...(await rows.collect()))),
        trigger: { availableNow: true },
      });
    await query.awaitTermination();
    expect(changes.sort(), name).toEqual(expected.toSorted());
  }
});
