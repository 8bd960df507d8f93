/** Runs a script of generator/scripts.ts on arrays and on real executors, and compares what it prints. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Partitioner, type RDD, VolleyContext } from "volley";
import { evictCached, killExecutor } from "../kit/disturb.ts";
import { type Check, compareLists } from "./compare.ts";
import { arrayContext } from "./oracle/array-rdd.ts";

const AsyncFunction = (async () => {}).constructor as FunctionConstructor;

async function printedBy(source: string, vc: unknown, evict: unknown, kill: unknown): Promise<string[]> {
  const printed: string[] = [];
  const print = (value: unknown) => printed.push(JSON.stringify(value));
  const run = new AsyncFunction("vc", "print", "Partitioner", "evict", "kill", source);
  await run(vc, print, Partitioner, evict, kill).catch((error: Error) => printed.push(String(error.stack)));
  return printed;
}

export async function startScriptCheck(master: string): Promise<{ check: Check; stop(): Promise<void> }> {
  const vc = await VolleyContext.create({ master, logLevel: "silent", speculation: false });
  const directory = mkdtempSync(join(tmpdir(), "volley-scripts-"));
  vc.setCheckpointDir(directory);
  const persisted = () => [...vc.getPersistentRDDs().values()];
  const evict = (rdd?: RDD<unknown>, parity?: number) =>
    evictCached(vc, rdd === undefined ? persisted() : [rdd], (partition) => partition % 2 !== parity);
  const check: Check = async (source) => {
    const expected = await printedBy(
      source,
      arrayContext,
      () => {},
      () => {},
    );
    const actual = await printedBy(source, vc, evict, () => killExecutor(vc));
    await Promise.all(persisted().map((rdd) => rdd.unpersist()));
    return { oracle: "answers", difference: compareLists("wrong result of a script", actual, expected) };
  };
  const stop = () => vc.stop().finally(() => rmSync(directory, { recursive: true }));
  return { check, stop };
}
