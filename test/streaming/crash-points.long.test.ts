/** Fails a query after each of the driver's writes, and checks that a restart writes every row once. */

import { expect, it, vi } from "vitest";
import { fileSystem, type StorageDirectory } from "volley/extend";
import { fileSink, fileSource, readStream } from "volley/streaming";
import { AVAILABLE_NOW, addFile, savedLines, sharedContext, temporaryDirectories } from "./kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();

/** Makes the given crash point and all later writes fail, as if the process had died there. */
function crashAt(point: number): { readonly hasCrashed: () => boolean; readonly restore: () => void } {
  const files = fileSystem(context());
  const open = files.directory.bind(files);
  let passed = 0;
  const pass = () => {
    if (passed++ >= point) throw new Error("crash");
  };
  const guard =
    <A extends unknown[], R>(write: (...args: A) => Promise<R>) =>
    async (...args: A) => {
      if (passed > point) throw new Error("crash");
      const result = await write(...args);
      pass();
      return result;
    };
  const spy = vi.spyOn(files, "directory").mockImplementation((path): StorageDirectory => {
    const { write, create, remove, rename, ...reads } = open(path);
    const guardedRename = async (from: string, to: string) => {
      // The saved but not yet renamed batch is a state of its own.
      pass();
      await guard(rename as NonNullable<typeof rename>)(from, to);
    };
    return { ...reads, write: guard(write), create: guard(create), remove: guard(remove), rename: guardedRename };
  });
  return { hasCrashed: () => passed > point, restore: () => spy.mockRestore() };
}

it("a crash after any write loses and repeats nothing in the file sink", { timeout: 240_000 }, async () => {
  const input = newDirectory();
  addFile(input, "0", [1, 2, 11]);
  addFile(input, "1", [12, 13, 25]);
  const counts = readStream(context(), fileSource(input, { maxFilesPerTrigger: 1 }))
    .withWatermark(Number, 0)
    .groupByKey(() => "all")
    .window(10)
    .count()
    .map(({ window, value }) => `${window.start}: ${value}`);

  let point = 0;
  for (let hasCrashed = true; hasCrashed; point++) {
    const output = newDirectory();
    const options = {
      sink: fileSink(output),
      checkpointLocation: newDirectory(),
      trigger: AVAILABLE_NOW,
      numPartitions: 1,
    };
    const run = async () => (await counts.writeStream(options)).awaitTermination();
    const crash = crashAt(point);
    const [first] = await Promise.allSettled([run()]);
    crash.restore();
    hasCrashed = crash.hasCrashed();
    expect(first.status).toBe(hasCrashed ? "rejected" : "fulfilled");
    await run();
    expect(savedLines(output), `crash point ${point}`).toEqual(["0: 2", "10: 3"]);
  }
  expect(point).toBeGreaterThan(15);
});
