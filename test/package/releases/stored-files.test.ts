/** The promise of docs/guide/releases.md: the files of every release stay readable, and a newer format is named as such. */

import { readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext } from "volley";
import { clusterStatus } from "volley/cluster";
import { withChecksum } from "volley/internal";
import { loadModel } from "volley/ml";
import { VERSION } from "../../../scripts/workspace.mjs";
import { signIn, startHistory } from "../../kit/history-server.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { restoreFiles } from "../../kit/recorded-files.ts";
import { runVolley } from "../../kit/volley-command.ts";
import { APP_NAME, countRows, KEYS, labelKeys, openMaster, SECRET } from "./programs.ts";

// The samples were recorded without TZ, which is part of what identifies a function.
vi.stubEnv("TZ", undefined);

const RECORDINGS = readdirSync(import.meta.dirname).filter((name) => name.endsWith(".json.gz"));
const vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
afterAll(() => vc.stop());

function restored(name: string): string {
  const directory = temporaryDirectory();
  restoreFiles(new URL(name, import.meta.url), directory);
  return directory;
}

async function reportOf(directory: string): Promise<string> {
  const logs = join(directory, "logs");
  const get = await signIn(await startHistory([logs]));
  return (await get(`report?log=${readdirSync(logs)[0]}`)).text();
}

it("every version but a prerelease has a recording (npm run record release)", () => {
  expect(VERSION.includes("-") || RECORDINGS.includes(`${VERSION}.json.gz`)).toBe(true);
});

describe.each(RECORDINGS)("the files of %s", (name) => {
  it("a streaming query continues with its state", async () => {
    expect(await countRows(vc, restored(name), 40)).toEqual([30, 40]);
  });

  it("no memoized call is repeated", async () => {
    const recorded = KEYS.map((key) => ({ label: "recorded", key }));
    expect(await labelKeys(vc, restored(name), "recorded")).toEqual(recorded);
    // Only another label can show that the results are the stored ones, and it makes another function.
    const directory = restored(name);
    const refusal = await labelKeys(vc, directory, "repeated").catch(String);
    const [, revision] = /all the same, pass revision: "(.+?)"/.exec(String(refusal)) ?? [];
    expect(await labelKeys(vc, directory, "repeated", revision)).toEqual(recorded);
  });

  it("the model predicts", async () => {
    const model = await loadModel(vc, join(restored(name), "model"));
    expect(model.toFunction()({ features: [20] })).toMatchObject({ prediction: expect.closeTo(61, 3) });
  });

  it("the history server understands every event", async () => {
    const report = await reportOf(restored(name));
    expect([`"appName":"${APP_NAME}"`, '"notices":[]'].filter((text) => !report.includes(text))).toEqual([]);
  });

  it("the master remembers its application", async () => {
    const master = await openMaster(restored(name));
    onTestFinished(() => master.close());
    const { applications } = await clusterStatus({ master: `volley://${master.address}`, secret: SECRET });
    expect(applications).toMatchObject([{ name: APP_NAME, state: "finished" }]);
  });
});

describe("a newer format is named in the error", () => {
  const newer = (code: string) => ({ code, message: expect.stringContaining("newer") });
  const raiseVersion = (path: string) =>
    writeFileSync(path, readFileSync(path, "utf8").replace(/("version": ?)1\b/, "$19"));

  function changed(pattern: string, change: (path: string) => void): string {
    const directory = restored("0.1.0.json.gz");
    for (const path of globSync(pattern, { cwd: directory, absolute: true })) change(path);
    return directory;
  }

  it("of a checkpoint", async () => {
    const metadata = withChecksum([Buffer.from('{"formatVersion":99}')]);
    const directory = changed("checkpoint/metadata", (path) => writeFileSync(path, metadata));
    await expect(countRows(vc, directory, 40)).rejects.toMatchObject(newer("CHECKPOINT_MISMATCH"));
  });

  it("of memoized results, also in a second action", async () => {
    const directory = changed("memo/results/*", (path) => renameSync(path, path.replace("/v1-", "/v2-")));
    for (const _ of [1, 2])
      await expect(labelKeys(vc, directory, "repeated")).rejects.toMatchObject(newer("FILE_UNSUPPORTED"));
  });

  it("of a model", async () => {
    const directory = changed("model/**", raiseVersion);
    await expect(loadModel(vc, join(directory, "model"))).rejects.toMatchObject(newer("INVALID_DATA"));
  });

  it("of an event log", async () => {
    const cwd = changed("logs/*", raiseVersion);
    expect(await runVolley(["report", "logs"], { cwd })).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("newer"),
    });
    expect((await reportOf(cwd)).includes("Open it with the newer release")).toBe(true);
  });

  it("of a master's directory", async () => {
    const directory = changed("master/*.json", (path) => writeFileSync(path, '{"format":2}'));
    await expect(openMaster(directory)).rejects.toMatchObject(newer("DATA_DIR_MISMATCH"));
  });
});
