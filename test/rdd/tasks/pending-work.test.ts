import { once } from "node:events";
import { createWriteStream, existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { VolleyContext, type VolleyOptions } from "volley";
import { appears, temporaryDirectory } from "../../kit/marker-files.js";
import { MASTERS } from "../../kit/masters.js";
import { asPrinted } from "../../kit/warnings.ts";
import { runScript } from "../../runtime/server/run-script.js";

/** Runs a job, stops the context, and returns the warnings that were logged. */
async function warningsOf(options: VolleyOptions, job: (vc: VolleyContext) => Promise<unknown>): Promise<string[]> {
  const vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent", ...options });
  const warnings: string[] = [];
  vc.driver.events.subscribe((event) => {
    if (event.kind === "log" && event.level === "warn") warnings.push(asPrinted(event));
  });
  await job(vc);
  await vc.stop();
  return warnings;
}

it.each(MASTERS)("stop() lets timers and streams finish on %s", async (master) => {
  const directory = temporaryDirectory();
  const warnings = await warningsOf({ master }, (vc) =>
    vc.range(0, 2, 1, 2).foreach((id) => {
      setTimeout(() => createWriteStream(join(directory, `${id}`)).end(`row ${id}`), 1200);
    }),
  );
  expect([0, 1].map((id) => readFileSync(join(directory, `${id}`), "utf8"))).toEqual(["row 0", "row 1"]);
  expect(warnings).toEqual([]);
});

it("stop() does not wait for idle keep-alive connections or unreferenced timers", async () => {
  const server = createServer({ keepAliveTimeout: 600_000 }, (_request, response) => response.end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  // The timeout is longer than the test may take.
  const warnings = await warningsOf({ stopTimeoutMs: 600_000 }, (vc) =>
    vc.range(0, 2, 1, 2).foreachAsync(async () => {
      setInterval(() => {}, 10).unref();
      await (await fetch(url)).text();
    }),
  );
  expect(warnings).toEqual([]);
});

it("stop() does not wait for an interval", async () => {
  const leave = () => void setInterval(() => {}, 10);
  expect(await warningsOf({ stopTimeoutMs: 600_000 }, (vc) => vc.range(0, 1, 1, 1).foreach(leave))).toEqual([]);
});

const unfinished: readonly (readonly [string, () => void, RegExp])[] = [
  ["a timer", () => void setTimeout(() => {}, 600_000), /cut off.*stopTimeoutMs/],
  [
    "a callback that never returns",
    () =>
      void setTimeout(() => {
        for (;;);
      }, 50),
    /cut off.*blocking/,
  ],
];
it.each(unfinished)("stop() fails when it cuts off %s", async (_, leave, expected) => {
  const stopped = warningsOf({ stopTimeoutMs: 200 }, (vc) => vc.range(0, 1, 1, 1).foreach(leave));
  await expect(stopped).rejects.toMatchObject({
    code: "PENDING_WORK_CUT_OFF",
    message: expect.stringMatching(expected),
  });
});

it("stop() runs the completion listeners of tasks that are still running", async () => {
  const directory = temporaryDirectory();
  const vc = await VolleyContext.create({ master: "local[1]" });
  const job = vc.range(0, 1, 1, 1).foreachPartitionAsync(async (_rows, task) => {
    task.addTaskCompletionListener(() => writeFileSync(join(directory, "closed"), ""));
    writeFileSync(join(directory, "started"), "");
    await once(task.signal, "abort");
  });
  await appears(join(directory, "started"));
  await Promise.all([expect(job).rejects.toMatchObject({ code: "CANCELLED" }), vc.stop()]);
  expect(existsSync(join(directory, "closed"))).toBe(true);
});

it("the end of a script waits for pending work, but Ctrl-C does not", async () => {
  const leave = (delayMs: number) => `
    const vc = await VolleyContext.create({ master: "local[1]", stopTimeoutMs: 600_000 });
    await vc.range(0, 1, 1, 1).foreach(() => void setTimeout(() => console.error("finished"), ${delayMs}));`;
  expect(await runScript(leave(300))).toMatchObject({ code: 0, stderr: expect.stringContaining("finished") });
  const interrupted = await runScript(`${leave(600_000)} setInterval(() => {}, 10); console.log("idle");`, (_, child) =>
    child.kill("SIGINT"),
  );
  expect(interrupted).toMatchObject({ signal: "SIGINT", hung: false, stderr: "" });
});
