/** Converts a call tree to the `.cpuprofile` format, which Chrome's DevTools, VS Code and speedscope open. */

import type { CallNode } from "@volley/engine/lib/call-tree.js";

/** Each function becomes one sample that is as long as its own time, so the order of the samples means nothing. */
export function toCpuProfile(calls: readonly CallNode[]): string {
  // The root has the id 1, and the call at an index has the id index + 2.
  const nodes = [{ name: "(root)", file: "", line: 0, column: 0 }, ...calls].map(
    ({ name, file, line, column }, at) => ({
      id: at + 1,
      callFrame: { functionName: name, scriptId: "0", url: file, lineNumber: line - 1, columnNumber: column - 1 },
      children: [] as number[],
    }),
  );
  for (const [index, { parent }] of calls.entries()) nodes[parent + 1]!.children.push(index + 2);

  // A sample lasts until the next one, so the last sample only ends the one before it.
  const sampled = calls.flatMap(({ selfMs }, index) => (selfMs > 0 ? [[index + 2, Math.round(selfMs * 1000)]] : []));
  const samples = [...sampled.map(([id]) => id!), 1];
  const timeDeltas = [0, ...sampled.map(([, microseconds]) => microseconds!)];
  const endTime = timeDeltas.reduce((sum, delta) => sum + delta);
  return JSON.stringify({ nodes, startTime: 0, endTime, samples, timeDeltas });
}
