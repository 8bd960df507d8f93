/** A cleaner of temporary files may delete the application's directory at any time. */

import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { StorageLevel, VolleyContext } from "volley";
import { CallCounter } from "../../kit/marker-files.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { temporaryDirectory } from "../../rdd/calls/counting-server.ts";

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
    const computed = new CallCounter();
    // 96 MB, which is more than the executors keep in memory.
    const rows = () =>
      vc.range(0, ROWS, 1, 10).map((n) => {
        computed.add();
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

it("is not removed by an application in another container, which cannot see its process", async () => {
  const options = { master: "local[1]", localDir: temporaryDirectory() };
  await using vc = await VolleyContext.create(options);
  await vc.range(1).count();
  const before = readdirSync(options.localDir);
  const script = `import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
    const vc = await VolleyContext.create(${JSON.stringify(options)});
    await vc.range(1).count();
    await vc.stop();`;
  const container = ["--map-root-user", "--pid", "--fork", "--mount-proc"];
  await promisify(execFile)("unshare", [...container, process.execPath, "--input-type=module", "-e", script]);
  expect(before).toHaveLength(1);
  expect(readdirSync(options.localDir)).toEqual(before);
});
