/** A sink tells its query whether it has a repeated batch, which decides whether a replaced file is new. */

import { expect } from "vitest";
import type { VolleyContext } from "volley";
import { fileSource, readStream, type Sink } from "volley/streaming";
import { AVAILABLE_NOW, addFile } from "./kit.ts";

/** The sink never gets the line "a", stores "b", and so has the batch when it is offered "c". */
export async function loadReplacedFile(
  context: VolleyContext,
  newDirectory: () => string,
  target: Sink<{ value: string }>,
): Promise<void> {
  const [input, checkpointLocation] = [newDirectory(), newDirectory()];
  async function load(crash?: "beforeSink" | "afterSink"): Promise<void> {
    const sink: Sink<{ value: string }> = {
      async addBatch(...batch) {
        if (crash !== "beforeSink") await target.addBatch(...batch);
        if (crash !== undefined) throw new Error("a planned crash");
      },
    };
    const rows = readStream(context, fileSource(input)).map((value) => ({ value }));
    await (await rows.writeStream({ sink, checkpointLocation, trigger: AVAILABLE_NOW })).awaitTermination();
  }
  for (const [line, crash] of [
    ["a", "beforeSink"],
    ["b", "afterSink"],
    ["c", "beforeSink"],
  ] as const) {
    addFile(input, "rows.txt", [line]);
    await expect(load(crash)).rejects.toThrow("a planned crash");
  }
  for (const _ of [1, 2]) await load();
}
