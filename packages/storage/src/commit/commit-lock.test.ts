import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { committedName } from "@volley/engine/runtime/files/output-name.js";
import { afterAll, expect, it } from "vitest";
import type { CloudStore } from "../cloud/cloud-store.js";
import type { FileStore } from "../local/file-store.js";
import { localFileStore } from "../local/local-file-store.js";
import { isOwnerAlive } from "./lease.js";
import { openOutput } from "./open-output.js";
import type { Output } from "./output.js";
import { newOwnerName } from "./owner.js";
import { ReplaceJob } from "./replace-job.js";

const root = mkdtempSync(join(tmpdir(), "volley-lock-"));
afterAll(() => rmSync(root, { recursive: true }));

/** Writes one file, and returns the function that commits it. */
async function prepare(output: Output, name: string): Promise<() => Promise<unknown>> {
  await output.begin();
  writeFileSync(join(output.directory, "attempt"), "row");
  return () =>
    output.commit([{ file: "attempt", name: committedName(output.directory, name), bytes: 3, crc32: 0, rows: 1 }]);
}

it.each(["errorIfExists", "overwrite"] as const)(
  "an append keeps a partition that is saved with %s during its commit",
  async (mode) => {
    const parent = mkdtempSync(join(root, mode));
    const target = join(parent, "table");
    const partition = join(parent, "table/year=1/day=3");
    let onWaiting = () => {};
    const tools = { cloud: {} as CloudStore, checkCancelled: () => onWaiting() };
    const commitPartition = await prepare(openOutput(partition, mode, tools), "part-00000");
    let committed: Promise<unknown> | undefined;
    const store: FileStore = {
      ...localFileStore,
      async renameInSequence(renames) {
        await new Promise<void>((resolve) => {
          onWaiting = resolve;
          committed = commitPartition().finally(resolve);
        });
        return localFileStore.renameInSequence(renames);
      },
    };
    const options = { store, target, isAlive: isOwnerAlive, owner: newOwnerName(), checkCancelled() {} };
    await (await prepare(new ReplaceJob({ ...options, mode: "append" }), "year=1/day=4/part-00000"))();
    await committed;

    expect(readFileSync(join(partition, "part-00000"), "utf8")).toBe("row");
    expect(readdirSync(join(target, "year=1")).sort()).toEqual(["day=3", "day=4"]);
    expect(readdirSync(parent)).toEqual(["table"]);
  },
);
