/** A server with one context stays up, and learns what it must change. */

import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import inspector from "node:inspector";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext } from "volley";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { asPrinted, warningsOf, warningWith } from "../../kit/warnings.ts";

function printedWarnings(): () => string[] {
  const directory = temporaryDirectory();
  vi.stubEnv("VOLLEY_EVENT_LOG_DIR", directory);
  vi.stubEnv("VOLLEY_LOG_LEVEL", "silent");
  onTestFinished(() => void vi.unstubAllEnvs());
  return () =>
    globSync("**", { cwd: directory, absolute: true })
      .flatMap((file) => readFileSync(file, "utf8").trim().split("\n"))
      .map((line) => JSON.parse(line))
      .flatMap((event) => (event.kind === "log" && event.level === "warn" ? asPrinted(event) : []));
}

it("forgets a setup that fails in a slot, and disposes of the driver's value", async () => {
  await using vc = await VolleyContext.create({ master: "local" });
  const [lock, disposed] = ["lock", "disposed"].map((name) => join(temporaryDirectory(), name)) as [string, string];
  const failing = vc.setup(
    () => closeSync(openSync(lock, "wx")),
    () => writeFileSync(disposed, "yes"),
  );
  const meanwhile = vc.range(0, 4).sum();
  await expect(failing).rejects.toThrow("EEXIST");
  const { double } = await vc.setup(() => ({ double: (n: number) => 2 * n }));
  expect([await meanwhile, await vc.range(0, 4).map(double).sum(), readFileSync(disposed, "utf8")]).toEqual([
    6,
    12,
    "yes",
  ]);
});

it("runs tasks in the driver's process only if debugging was asked for", async () => {
  const warnings = printedWarnings();
  inspector.open(0, "127.0.0.1");
  onTestFinished(() => inspector.close());
  const isInDriver: boolean[] = [];
  for (const debug of [undefined, false, true]) {
    await using vc = await VolleyContext.create({ master: "local", debug });
    isInDriver.push(
      (await vc
        .range(0, 1)
        .map(() => process.pid)
        .first()) === process.pid,
    );
  }
  expect(isInDriver).toEqual([false, false, true]);
  expect(warnings()).toEqual([warningWith("BREAKPOINTS_IGNORED", "VOLLEY_DEBUG")]);
});

it("warns once of contexts that pile up at one line", async () => {
  const warnings = printedWarnings();
  const contexts: VolleyContext[] = [];
  for (const _ of [1, 2, 3, 4]) contexts.push(await VolleyContext.create({ master: "local" }));
  await Promise.all(contexts.map((vc) => vc.stop()));
  expect(warnings()).toEqual([warningWith("MANY_CONTEXTS", /resilience\.test\.ts:\d+ .*globalThis/)]);
});

it("warns once if a pattern skips files for their leading underscore, and that error is lowered", async () => {
  await using vc = await VolleyContext.create({ master: "local", warnings: { FILES_LEFT_OUT: "warn" } });
  const [warnings, directory] = [warningsOf(vc), temporaryDirectory()];
  for (const name of ["a.html", "__main__.html", "_SUCCESS"])
    writeFileSync(join(directory, name), name === "_SUCCESS" ? "" : "text");
  for (const pattern of ["*", "**/*.html", "**/*.html"])
    expect(await vc.textFile(join(directory, pattern)).count()).toBe(1);
  expect(warnings).toEqual([warningWith("FILES_LEFT_OUT", "__main__.html")]);
  expect(await vc.textFile(join(directory, "__main__.html")).count()).toBe(1);
});
