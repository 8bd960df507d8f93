/** Each slot that reads a file has a memory of WebAssembly, for which V8 would reserve 10 GiB of address space. */

import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.js";

const SLOTS = 16;
/** Each task holds its slot until all have read a row. */
const SCRIPT = `
import { readdirSync, writeFileSync } from "node:fs";
import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
await using vc = await VolleyContext.create({ master: "local[${SLOTS}]", progress: false });
const counts = vc.csvFile("*.csv").mapPartitionsWithIndex((index, rows) => {
  const count = [...rows].length;
  writeFileSync("read-" + index, "");
  while (readdirSync(".").filter((name) => name.startsWith("read-")).length < ${SLOTS})
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  return [count];
});
console.log(await counts.getNumPartitions());
console.log(await counts.sum());
`;

it("16 slots read CSV under a limit of 128 GiB of address space", async () => {
  const cwd = temporaryDirectory();
  for (let index = 0; index < SLOTS; index++) writeFileSync(join(cwd, `${index + 10}.csv`), "a,b\n1,2\n");
  writeFileSync(join(cwd, "script.mjs"), SCRIPT);
  const command = `ulimit -v ${128 << 20} && exec "$0" script.mjs`;
  const { stdout } = await promisify(execFile)("sh", ["-c", command, process.execPath], { cwd, timeout: 100_000 });
  expect(stdout).toBe(`${SLOTS}\n${SLOTS}\n`);
});
