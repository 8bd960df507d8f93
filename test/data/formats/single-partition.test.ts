/** A save without a schema computes a single partition only once, and the Parquet writer survives a trap. */

import { appendFileSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { TaskContext } from "volley";
import { startFixture } from "./kit.ts";

const { vc, newPath } = await startFixture({ master: "local[1]" });

it("infers the columns from rows that it holds on disk, and writes each row once", async () => {
  const [log, path] = [newPath(".log"), newPath()];
  const rows = vc.range(0, 5000, 1, 1).map((id) => {
    if (id === 0) appendFileSync(log, "computed");
    return { id, page: "x".repeat(4000), late: id < 4000 ? null : new Date(id), share: id === 4500 ? Number.NaN : id };
  });
  await rows.saveAsParquetFile(path);
  expect(readFileSync(log, "utf8")).toBe("computed");
  const saved = vc.parquetFile<{ id: number; page: string; late: Date | null }>(path);
  expect(await saved.map((row) => [row.id, row.page.length, row.late?.getTime()]).collect()).toEqual(
    Array.from({ length: 5000 }, (_, id) => [id, 4000, id < 4000 ? undefined : id]),
  );
});

it("retries a save in a new thread after a trap in WebAssembly", async () => {
  const path = newPath();
  const rows = vc.range(0, 1, 1, 1).map((id) => {
    // The writer reads its result from the WebAssembly memory with this method, and fails in this thread from now on.
    if (TaskContext.get()?.attemptNumber === 0) {
      const { slice } = Uint8Array.prototype;
      Uint8Array.prototype.slice = function (this: Uint8Array, ...range) {
        if (new Error().stack?.includes("writeParquet")) throw new Error("RuntimeError: unreachable");
        return slice.apply(this, range);
      };
    }
    return { id };
  });
  await rows.saveAsParquetFile(path);
  expect(await vc.parquetFile(path).collect()).toEqual([{ id: 0 }]);
  expect(vc.summary().tasksFailed).toBe(1);
});
