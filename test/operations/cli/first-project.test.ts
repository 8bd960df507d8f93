/** Programs in a project of their own, as `volley run` starts them. */
import { setTimeout as delay } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { runVolley, startVolley } from "../../kit/volley-command.ts";
import { debug, project } from "./kit.ts";

const START = `import { VolleyContext } from "volley";
const vc = await VolleyContext.create({ master: "local[1]", executorLossTimeoutMs: 1000, heartbeatIntervalMs: 100 });`;

it("vc.setup loads TypeScript without tsx, and fails for the driver's changes but not for caches", async () => {
  const cwd = project({
    ".env": "GREETING=hello",
    "clients.ts": `let account: string = "production";
      export const stats = { calls: 0, last: "" };
      export function useAccount(name: string) { account = name; }
      export function describe(): string { stats.calls++; stats.last = account; return account; }`,
    "main.ts": `${START}
      const { describe } = await vc.setup(() => import("./clients.js"));
      const run = () => vc.range(1).map(() => describe() + " " + process.env.GREETING).first();
      describe();
      console.log(await run());
      console.error("before the change");
      await import("./change.js");
      await run();
      await vc.stop();`,
    "change.ts": `import { useAccount } from "./clients.js";\nuseAccount("sandbox");`,
  });
  const { status, stdout, stderr } = await runVolley(["run", "--env-file", ".env", "main.ts"], { cwd });
  expect({ status, stdout }, stderr).toEqual({ status: 1, stdout: "production hello\n" });
  expect(stderr).toMatch(/^before the change\n.*\[DRIVER_ONLY_CHANGE\].*change\.ts:2 changes a value of vc\.setup/s);
});

it("a package that is configured through `this` reaches tasks, and a coincidence of names refuses nothing", async () => {
  const cwd = project({
    "node_modules/money/package.json": '{ "name": "money", "version": "1.0.0" }',
    "node_modules/money/index.js":
      "const money = { digits: 6, format: (n) => n.toFixed(money.digits) }; module.exports = money;",
    "node_modules/units/package.json": '{ "name": "units", "version": "1.0.0" }',
    "node_modules/units/index.js": "exports.double = (n) => 2 * n;",
    "main.mjs": `import money from "money"; import units from "units"; ${START}
      (function () { this.digits = 2; }).apply(money);
      const converters = { get: () => units.double };
      new Map([[1, {}]]).get(1).retries = 5;
      console.log(await vc.range(1).map(() => money.format(1 / 3)).first());
      console.log(await vc.range(1).mapAsync(async () => (await import("units")).double(2)).first());
      await vc.stop();`,
  });
  const { stdout, stderr } = await runVolley(["run", "main.mjs"], { cwd });
  expect(stdout, stderr).toBe("0.33\n4\n");
});

it("a debugger stops in a task for longer than every timeout, and sees its variables", async () => {
  const cwd = project({
    "main.ts": `${START}
      const factor: number = 3;
      const rows = vc.parallelize([7], 1).mapAsync(async (row: number) => {
        const product: number = row * factor;
        await new Promise((resolve) => setTimeout(resolve, 1));
        return product;
      }, { timeoutMs: 500, maxCalls: 1 });
      console.log(await rows.collect());
      await vc.stop();`,
  });
  const run = startVolley(["run", "--inspect-brk", "--inspect-port", "0", "main.ts"], { cwd });
  onTestFinished(() => void run.child.kill());
  const seen: unknown[] = [];
  const breakpoint = { urlRegex: "main\\.ts$", lineNumber: 4 };
  await debug(run, breakpoint, async ({ isDriver, sourceMapURL, location, evaluate }) => {
    if (isDriver) return;
    seen.push(sourceMapURL.slice(0, 5), location.lineNumber, await evaluate("row + ' ' + factor"));
    // The length of the pause is what this test is about.
    await delay(1_500);
  });
  const { status, stdout, stderr } = await run.ended;
  expect({ status, stdout, seen }, stderr).toEqual({ status: 0, stdout: "[ 21 ]\n", seen: ["data:", 4, "7 3"] });
  expect(stderr).not.toContain("volley:");
}, 90_000);
