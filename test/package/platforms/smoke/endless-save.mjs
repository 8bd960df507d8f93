/** Starts a save that never ends. Its task writes the id of its process to `<target>.pid`. */
import { renameSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { VolleyContext } from "volley";

const target = resolve(process.argv[2]);
const vc = await VolleyContext.create({ master: "local[1]" });
const rows = vc.parallelize([0], 1).map(() => {
  writeFileSync(`${target}.new`, String(process.pid));
  renameSync(`${target}.new`, `${target}.pid`);
  return Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
});
await rows.saveAsTextFile(target);
