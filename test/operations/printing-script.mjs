/** Prints in every way while the progress line is shown. */

import { execSync } from "node:child_process";
import { VolleyContext } from "volley";

const vc = await VolleyContext.create({ master: "local[1]", progress: true });
vc.addListener({
  onEvent: (event) => void (event.kind === "taskEnd" && event.partition === 0 && console.log("driver")),
});
await vc.range(0, 2, 1, 2).foreach((row) => {
  const work = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
  work();
  console.log(`out ${row}`);
  console.error(`error ${row}`);
  process.stdout.write("two ");
  work();
  console.log("halves");
  work();
  execSync("echo child", { stdio: "inherit" });
  work();
});
await vc.stop();
