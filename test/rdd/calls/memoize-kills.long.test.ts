/** A killed driver or executor loses only the memoized results of its last moments. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { MASTERS } from "../../kit/masters.ts";
import { PACKAGE_ENTRY, ScriptProcess } from "../../kit/script-process.ts";
import { countingServer, temporaryDirectory } from "./counting-server.ts";

describe.each(MASTERS)("memoize after SIGKILL on %s", (master) => {
  it.each(["driver", "executor"])("of the %s repeats no call that is older than two seconds", async (victim) => {
    const { url, calls, received, timesOf } = await countingServer(() => 200, 50);
    const directory = temporaryDirectory();
    const [script, pidFile] = [join(directory, "script.mjs"), join(directory, "pid")];
    writeFileSync(
      script,
      `import { appendFileSync } from "node:fs";
      import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
      const [master, url, path, pidFile] = process.argv.slice(2);
      const vc = await VolleyContext.create({ master });
      const call = async (id) => (appendFileSync(pidFile, process.pid + " "), (await fetch(url + "/" + id)).json());
      console.log(await vc.range(0, 400, 1, 2).mapAsync(call, { concurrency: 2, memoize: { path, key: (id) => id } }).sum());
      await vc.stop();`,
    );
    const run = () =>
      new ScriptProcess(
        script,
        [master, url, join(directory, "memo"), pidFile],
        temporaryDirectory(),
        100_000,
        () => {},
      );
    const first = run();
    await received(280);
    const killedAtMs = performance.now();
    process.kill(
      victim === "driver" ? first.child.pid! : Number.parseInt(readFileSync(pidFile, "utf8"), 10),
      "SIGKILL",
    );
    const end = await first.ended;
    expect((victim === "driver" ? await run().ended : end).lines).toEqual(["159600"]);
    const old = calls.filter(({ atMs }) => atMs < killedAtMs - 2_000);
    expect(old.length).toBeGreaterThan(0);
    expect(old.filter(({ id }) => timesOf(id).length > 1)).toEqual([]);
  });
});
