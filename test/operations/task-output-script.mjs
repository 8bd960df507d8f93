/** Prints from tasks, for task-output.test.ts. */

import { execSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { isatty } from "node:tty";
import { VolleyContext } from "volley";

const [part, master] = process.argv.slice(2);
const vc = await VolleyContext.create({ master, progress: false });
if (part === "report") {
  console.log("header".repeat(50_000));
  await vc.range(0, 200, 1, 4).foreach((row) => {
    process.stdout.write(`${row},`);
    console.error("note");
    console.log(`é${row}`.repeat(5_000));
  });
  await vc.range(0, 1).foreach(() => void process.stdout.write("unfinished, "));
  process.stdout.write("footer");
} else if (part === "order") {
  await vc.range(0, 20, 1, 1).foreach(() => {
    console.log("before");
    execSync("echo child", { stdio: "inherit" });
    console.log("after");
  });
  const failing = vc.range(0, 1).foreach(() => {
    process.stdout.write(Uint8Array.of(0xff, 0, 0x80));
    throw new Error("no");
  });
  await failing.catch(() => console.log("failed"));
} else if (part === "wrapped") {
  // A notebook's kernel takes only text, and never calls back.
  const { write } = process.stdout;
  process.stdout.write = (text) => write.call(process.stdout, text.toUpperCase());
  await vc.range(0, 3, 1, 1).foreach((row) => console.log(`é${row}`));
} else if (part === "dots") {
  const seen = join(process.argv[4], "seen");
  await vc.range(0, 1).foreach(() => {
    process.stdout.write(".");
    while (!existsSync(seen)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  });
} else if (part === "many") {
  await vc.range(0, 100_000, 1, 1).foreach((row) => console.log(row));
} else {
  await vc.range(0, 1).foreach(() => {
    console.log(isatty(1) ? "terminal" : "file", 1);
    console.error(isatty(2) ? "terminal" : "file", 1);
  });
}
await vc.stop();
