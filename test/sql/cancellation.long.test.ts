/** An abort ends a distributed query, whatever the query is doing. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { VolleyListener } from "volley";
import { SqlSession } from "volley/sql";
import { errorOf, startFixture } from "./fixture.ts";

const { vc, directory } = await startFixture();
const session = await SqlSession.create(vc, { distribute: "always", autoBroadcastJoinThreshold: 1500 });
session.range(0, 300_000).repartition(2).createOrReplaceTempView("t");

/** These queries would take hours, so the test times out unless they stop. */
const QUERIES = {
  "nested correlated subqueries": `select sum((select count(*) from t b where hash(b.id, a.id) % 3 = 0
    and b.id not in (select c.id from t c where hash(c.id, b.id, a.id) % 5 = 0))) from t a`,
  "a sort of a join": "select a.id from t a join t b on hash(a.id, b.id) % 1000003 = 0 order by 1",
};

it.each(Object.entries(QUERIES))("aborts %s after ever more of its events", { timeout: 600_000 }, async (_, sql) => {
  // After the last event the query is inside DuckDB, and a timer aborts it.
  for (let events = 0, isLast = false; !isLast; events += 1 + (events >> 1)) {
    const controller = new AbortController();
    let seen = 0;
    const abort = () => controller.abort();
    const silence = setTimeout(() => {
      isLast = true;
      abort();
    }, 5000);
    const listener: VolleyListener = {
      onEvent({ kind }) {
        // A running task reports its progress without end, so there would be no last event.
        if (kind === "taskProgress" || !/^(queryPlan|job|stage|task)/.test(kind)) return;
        silence.refresh();
        if (++seen === events) abort();
      },
    };
    vc.addListener(listener);
    const failure = errorOf(session.sql(sql).collect({ signal: controller.signal }));
    if (events === 0) setImmediate(abort);
    const { code } = await failure;
    clearTimeout(silence);
    vc.removeListener(listener);
    // The slots must be free again too.
    const count = await vc
      .range(0, 2, 1, 2)
      .barrier()
      .mapPartitions((rows) => rows)
      .count();
    expect([code, count], `after ${events} events`).toEqual(["CANCELLED", 2]);
  }
});

const PROGRAM = `
import { VolleyContext } from "volley";
import { SqlSession, udf } from "volley/sql";
const vc = await VolleyContext.create({ master: "local[1]", progress: false });
const session = await SqlSession.create(vc);
const announce = udf((id) => (id === 100_000 && console.log("running"), id), { args: ["bigint"], returns: "bigint" });
await session.range(0, 1e12).where((c) => announce(c.id).lt(0)).count();`;

it("prints no error when a signal ends the driver during a query", { timeout: 120_000 }, async () => {
  const path = join(directory, "signalled.mjs");
  writeFileSync(path, PROGRAM);
  symlinkSync(join(import.meta.dirname, "../../node_modules"), join(directory, "node_modules"), "junction");
  const child = spawn(process.execPath, [path]);
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (text) => {
      output += text;
      if (output.includes("running") && !child.killed) child.kill("SIGTERM");
    });
  expect([(await once(child, "close"))[1], output]).toEqual(["SIGTERM", expect.not.stringMatching(/error/i)]);
});
