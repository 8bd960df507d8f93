/** A cleaner of temporary files may delete the application's directory at any time. */

import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { StorageLevel, VolleyContext } from "volley";

const ROWS = 12_000;
const SUM = (ROWS * (ROWS - 1)) / 2;

it.each(["local-cluster[1,2,16]", "local-cluster[5,1,16]"])(
  "recreates the directory and recomputes lost shuffles and caches on %s",
  async (master) => {
    const localDir = mkdtempSync(join(tmpdir(), "server-test-"));
    const vc = await VolleyContext.create({ master, localDir });
    onTestFinished(async () => {
      await vc.stop();
      rmSync(localDir, { recursive: true, force: true });
    });
    const computed = vc.longAccumulator();
    // 96 MB, which is more than the executors keep in memory.
    const rows = () =>
      vc.range(0, ROWS, 1, 10).map((n) => {
        computed.add(1);
        return new Float64Array(1000).fill(n);
      });
    const stored = [rows().repartition(5), rows().persist(StorageLevel.DISK_ONLY)];
    const sums = () => Promise.all(stored.map((rdd) => rdd.map((row) => row[0]!).sum()));
    expect(await sums()).toEqual([SUM, SUM]);

    rmSync(localDir, { recursive: true });
    expect(await sums()).toEqual([SUM, SUM]);
    expect(computed.value).toBeGreaterThan(3 * ROWS);
    const computedAfterLoss = computed.value;
    expect(await sums()).toEqual([SUM, SUM]);
    expect(computed.value).toBe(computedAfterLoss);
    expect(readdirSync(localDir).map((name) => statSync(join(localDir, name)).mode & 0o777)).toEqual([0o700]);

    await vc.stop();
    expect(readdirSync(localDir)).toEqual([]);
  },
);
