/** Merges wide rows on an executor whose slot has as much memory as one of a cluster's default executor. */

import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { takePeakMiB } from "../../kit/peak-memory.ts";

const BUDGET_MIB = 400;
/** The limit of the executor's container on Kubernetes. */
const LIMIT_MIB = BUDGET_MIB + 512;
const ROWS = 3_000_000;

// In a shuffle, one task then writes a table of about 900 MiB.
it.runIf(process.platform === "linux").each(["auto", "always"] as const)(
  "merges 3 million rows of 300 bytes into as many within the limit of a container, with distribute: %s",
  async (distribute) => {
    const vc = await VolleyContext.create({ master: "local[1]", executorMemoryMiB: BUDGET_MIB, progress: false });
    onTestFinished(() => vc.stop());
    const session = await SqlSession.create(vc, { warehouse: temporaryDirectory(), distribute });
    const notes = (from: number, version: number) =>
      session.sql(`select id, ${version} as version, md5(id::varchar) as code, repeat(md5((-id)::varchar), 8) as body
        from range(${from}, ${from + ROWS}) r(id)`);
    await notes(0, 0).write.saveAsTable("notes");
    await notes(ROWS / 2, 1).write.saveAsTable("changes");
    await session.execute(
      "merge into notes n using changes c on n.id = c.id when matched then update set * when not matched then insert *",
    );
    const peak = takePeakMiB(vc);
    process.stdout.write(`    peak ${Math.round(peak)} MiB\n`);
    expect(await session.sql("select version, count(*) as n from notes group by 1 order by 1").collect()).toEqual([
      { version: 0, n: ROWS / 2 },
      { version: 1, n: ROWS },
    ]);
    expect(peak).toBeLessThan(LIMIT_MIB);
  },
  400_000,
);
