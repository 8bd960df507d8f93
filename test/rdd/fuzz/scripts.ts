/** Runs a script of generator/scripts.ts on arrays and on real executors, and compares what it prints. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Partitioner, type RDD, VolleyContext } from "volley";
import { evictCached, killExecutor } from "../../kit/disturb.ts";
import { type Check, compareLists } from "./compare.ts";
import { arrayContext } from "./oracle/array-rdd.ts";

const AsyncFunction = (async () => {}).constructor as FunctionConstructor;

async function printedBy(source: string, vc: unknown, helpers: Record<string, unknown>): Promise<string[]> {
  const printed: string[] = [];
  const print = (value: unknown) => printed.push(JSON.stringify(value));
  const run = new AsyncFunction("vc", "print", "Partitioner", ...Object.keys(helpers), source);
  await run(vc, print, Partitioner, ...Object.values(helpers)).catch((error: Error) =>
    printed.push(String(error.stack)),
  );
  return printed;
}

/** The partitions of a local checkpoint move to disk instead. */
const isEvictable = (rdd: RDD<unknown>) => !rdd.isCheckpointed || rdd.getCheckpointFile() !== undefined;

/** Whether the only parent of an RDD is its checkpoint, which is younger. */
const isCut = (rdd: RDD<unknown>) => rdd.dependencies.every((dependency) => dependency.rdd.id > rdd.id);

export async function startScriptCheck(master: string): Promise<{ check: Check; stop(): Promise<void> }> {
  const vc = await VolleyContext.create({ master, logLevel: "silent", speculation: false });
  const directory = mkdtempSync(join(tmpdir(), "volley-scripts-"));
  vc.setCheckpointDir(directory);
  const persisted = () => [...vc.getPersistentRDDs().values()];
  const evict = (rdd?: RDD<unknown>, parity?: number) =>
    evictCached(
      vc,
      (rdd === undefined ? persisted() : [rdd]).filter(isEvictable),
      (partition) => partition % 2 !== parity,
    );
  const check: Check = async (source) => {
    const expected = await printedBy(source, arrayContext, { evict() {}, kill() {}, isCut: () => true });
    const actual = await printedBy(source, vc, { evict, kill: () => killExecutor(vc), isCut });
    vc.services.stored.validateIdle();
    await Promise.all(persisted().map((rdd) => rdd.unpersist()));
    return { oracle: "answers", difference: compareLists("wrong result of a script", actual, expected) };
  };
  const stop = () => vc.stop().finally(() => rmSync(directory, { recursive: true }));
  return { check, stop };
}
