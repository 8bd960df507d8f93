import { spawnSync } from "node:child_process";
import { appendFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { summarizeNpmLogs } from "../../../examples/npm-logs.ts";
import { startFixture } from "../../data/formats/kit.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { useStrictWarnings } from "../../kit/warnings.ts";

useStrictWarnings();

const { vc } = await startFixture();

it("npm-logs reads the logs of real runs of npm", async () => {
  const cwd = temporaryDirectory();
  for (const command of ["root", "test"]) spawnSync("npm", [command, "--offline", "--logs-dir=logs"], { cwd });
  // Downloads would need a registry.
  const downloads = ["1.2.3", "0.9.0", "2.0.0-rc.1"].map(
    (version, at) => `9 http fetch GET 200 http://localhost/a-b/-/a-b-${version}.tgz ${10 * at}ms (cache miss)\n`,
  );
  appendFileSync(join(cwd, "logs", readdirSync(join(cwd, "logs"))[0]!), downloads.join(""));

  const { commands, times, unstable } = await summarizeNpmLogs(vc, join(cwd, "logs/*.log"));
  const node = Number.parseInt(process.versions.node, 10);
  expect(Object.fromEntries(commands)).toEqual({
    [`npm root on Node ${node}`]: 1,
    [`npm test on Node ${node}, failed`]: 1,
  });
  expect([times.count, times.mean, unstable]).toEqual([3, 10, 2]);
});
