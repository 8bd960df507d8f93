/**
 * The script that is killed while saving. It saves lines as text or as a checkpoint, and reports its progress on stdout
 * as JSON lines. The first attempt of its first task is slow, so that a speculative attempt runs concurrently.
 */

import { closeSync, openSync } from "node:fs";
import { VolleyContext, VolleyError } from "volley";
import type { SaveLine, SaveOptions } from "./save-lines.js";
import { lineOf, PARTITIONS, ROWS } from "./save-lines.js";

function report(line: SaveLine): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

async function main({ kind, directory, slow, alsoRead }: SaveOptions): Promise<void> {
  const vc = await VolleyContext.create({
    master: "local-cluster[2,2,256]",
    progress: false,
    speculation: true,
    logLevel: "error",
  });
  vc.addListener({
    onExecutorAdded: () => report({ kind: "executors", pids: vc.driver.executors().map(({ pid }) => pid) }),
  });
  const marker = `${directory}/first-try-${process.pid}`;
  const lines = vc.range(0, ROWS, 1, PARTITIONS).map((index) => {
    if (slow && index === 0) {
      let isFirst = true;
      try {
        closeSync(openSync(marker, "wx"));
      } catch {
        // Another attempt of this task created the marker.
        isFirst = false;
      }
      if (isFirst) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4_000);
      }
    }
    return lineOf(index);
  });
  for (const path of alsoRead) report({ kind: "read", lines: await vc.objectFile<string>(path).collect(), path });
  report({ kind: "saving" });
  try {
    if (kind === "text") await lines.saveAsTextFile(`${directory}/saved`);
    else {
      vc.setCheckpointDir(`${directory}/saved`);
      lines.checkpoint();
      await lines.count();
      report({ kind: "read", lines: await lines.collect(), path: lines.getCheckpointFile() });
    }
    report({ kind: "saved" });
  } catch (error) {
    report({ kind: "error", code: VolleyError.is(error) ? error.code : String(error) });
  }
  await vc.stop();
}

await main(JSON.parse(process.argv[2]!) as SaveOptions);
