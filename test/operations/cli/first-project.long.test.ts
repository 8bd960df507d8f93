/** A new project with the tools that its author brings: pnpm, tsx, a debugger and the openai package. */
import { execFile } from "node:child_process";
import { existsSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import { INSTALL_TIMEOUT_MS, installNpm } from "../../kit/install.ts";
import { runVolley, startVolley } from "../../kit/volley-command.ts";
import { startApiServer } from "../../rdd/calls/api-server.ts";
import { temporaryDirectory } from "../../rdd/calls/counting-server.ts";
import { debug, project } from "./kit.ts";

let modules: string;
beforeAll(() => {
  modules = installNpm("first-project", "openai@7", "pnpm@10");
}, INSTALL_TIMEOUT_MS);

it("labels a CSV file with openai under tsx, and pays once although a debugger holds a task and the driver", async () => {
  const { url, requests, stop } = await startApiServer();
  onTestFinished(stop);
  const main = `import { existsSync, writeFileSync } from "node:fs";
    import OpenAI from "openai";
    import { VolleyContext } from "volley";
    const vc = await VolleyContext.create({ master: "local[1]", executorLossTimeoutMs: 1000, heartbeatIntervalMs: 100 });
    const client = new OpenAI({ maxRetries: 0 });
    const model: string = "small";
    const timer = setInterval(() => {
      if (!existsSync("called")) return;
      clearInterval(timer);
      debugger;
    }, 5);
    await vc.csvFile("in.csv").limit(2).mapAsync(async ({ text }) => {
      if (text === "a") {
        debugger; // in the task
      }
      writeFileSync("called", "");
      const { data } = await client.embeddings.create({ model, input: text, encoding_format: "float" });
      return { text, label: data[0].embedding[0] };
    }, { maxCalls: 2, memoize: { path: "memo" } }).saveAsCsvFile("out.csv", { singleFile: true });
    await vc.stop();`;
  const cwd = project({
    "main.ts": main,
    "in.csv": "text\na\nbb\nccc\n",
    ".env": `OPENAI_API_KEY=key\nOPENAI_BASE_URL=${url}`,
  });
  symlinkSync(join(modules, "openai"), join(cwd, "node_modules/openai"));
  symlinkSync(join(ROOT, "node_modules/tsx"), join(cwd, "node_modules/tsx"));
  const env = { ...process.env, OPENAI_API_KEY: undefined, OPENAI_BASE_URL: undefined };
  const run = startVolley(["run", "--inspect-brk", "--inspect-port", "0", "--env-file", ".env", "main.ts"], {
    cwd,
    env,
  });
  onTestFinished(() => void run.child.kill());
  const seen: unknown[] = [];
  await debug(run, undefined, async ({ isDriver, sourceMapURL, location, evaluate }) => {
    if (!isDriver) {
      const map = new SourceMap(JSON.parse(atob(sourceMapURL.split(",")[1]!)));
      seen.push(map.findEntry(location.lineNumber, location.columnNumber), await evaluate("text + ' ' + model"));
    } else if (existsSync(join(cwd, "called"))) {
      seen.push("driver");
      // The pause must be longer than executorLossTimeoutMs.
      await delay(2_000);
    }
  });
  const { status, stderr } = await run.ended;
  const originalLine = main.split("\n").findIndex((line) => line.includes("in the task"));
  expect(status, stderr).toBe(0);
  expect(stderr).not.toContain("volley:");
  expect(new Set(seen)).toEqual(new Set([expect.objectContaining({ originalLine }), "a small", "driver"]));
  expect(readFileSync(join(cwd, "out.csv"), "utf8")).toBe("text,label\na,1\nbb,2\n");
  expect(requests).toHaveLength(2);
});

it.each([
  ["fetch", "(await fetch(url)).text()"],
  ["node:http", "text((await once(http.get(url), 'response'))[0])"],
])("a call with %s succeeds although the server closes idle connections during a pause", async (_, call) => {
  const { url, closeIdle, stop } = await startApiServer();
  onTestFinished(stop);
  const cwd = project({
    "main.mjs": `import { once } from "node:events";
      import http from "node:http";
      import { text } from "node:stream/consumers";
      import { VolleyContext } from "volley";
      const vc = await VolleyContext.create({ master: "local[1]" });
      const urls = vc.parallelize([..."abcd"].map((letter) => "${url}/echo/" + letter), 1);
      const letters = await urls.mapAsync(async (url) => {
        // The previous call's connection becomes idle in the next turn of the event loop.
        await new Promise(setImmediate);
        debugger;
        return ${call};
      }, { concurrency: 1, maxCalls: 4 }).collect();
      console.log(letters.join(""));
      await vc.stop();`,
  });
  const run = startVolley(["run", "--inspect-brk", "--inspect-port", "0", "main.mjs"], { cwd });
  onTestFinished(() => void run.child.kill());
  await debug(run, undefined, async () => closeIdle());
  const { stdout, stderr } = await run.ended;
  expect(stdout, stderr).toBe("abcd\n");
});

it("volley run --watch runs the script again when a module changes", async () => {
  const cwd = project({
    "word.ts": 'export const word: string = "first";',
    "main.ts": `import { VolleyContext } from "volley";
      import { word } from "./word.js";
      const vc = await VolleyContext.create({ master: "local[1]" });
      console.log(await vc.range(1).map(() => word).first());
      await vc.stop();`,
  });
  const run = startVolley(["run", "--watch", "main.ts"], { cwd });
  onTestFinished(async () => {
    run.child.kill();
    await run.ended;
  });
  await run.printed(/Completed/);
  writeFileSync(join(cwd, "word.ts"), 'export const word: string = "second";');
  await run.printed(/Completed.*Completed/s);
  expect(run.output.stdout).toMatch(/first\n.*second\n/s);
});

it("volley init uses pnpm in a pnpm project, and its advice works", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const options = { cwd: temporaryDirectory(), env: { ...process.env, PATH: `${modules}/.bin:${process.env.PATH}` } };
  const pnpm = (command: string) => promisify(execFile)("pnpm", [command], options);
  await pnpm("init");
  const { stdout, stderr } = await runVolley(["init"], options);
  expect(stdout, stderr).toContain("Run it with: pnpm start");
  expect(existsSync(join(options.cwd, "node_modules/@types/node"))).toBe(true);
  expect((await pnpm("start")).stdout).toContain(" const\n");
});
