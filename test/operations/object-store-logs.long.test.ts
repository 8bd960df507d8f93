/** Event logs and reports in a real S3 server, and the history server that reads them. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { signIn, startHistory } from "../kit/history-server.ts";
import { INSTALL_TIMEOUT_MS } from "../kit/install.ts";
import { type Minio, startMinio } from "../kit/minio.ts";
import { PACKAGE_ENTRY } from "../kit/script-process.ts";

let minio: Minio;
beforeAll(async () => {
  minio = await startMinio();
}, INSTALL_TIMEOUT_MS);
afterAll(() => minio?.stop());

async function keysIn(Prefix: string): Promise<string[]> {
  const { Contents = [] } = await minio.client.listObjectsV2({ Bucket: "test", Prefix });
  return Contents.map(({ Key }) => Key!);
}

async function textOf(Key: string): Promise<string> {
  return (await minio.client.getObject({ Bucket: "test", Key })).Body!.transformToString();
}

const logIn = async (prefix: string) => (await Promise.all((await keysIn(prefix)).map(textOf))).join("");

function startScript(options: object, body: string) {
  const script = `import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
    const vc = await VolleyContext.create(${JSON.stringify({ master: "local", ...options })});
    ${body}`;
  const env = { ...process.env, ...minio.env };
  const child = spawn(process.execPath, ["--input-type=module", "-e", script], { env, stdio: "ignore" });
  onTestFinished(() => void child.kill("SIGKILL"));
  return { child, exited: once(child, "exit") };
}

it("the history shows a killed run and its retry", async () => {
  const options = { eventLogDir: "s3://test/runs/" };
  const killed = startScript(
    { ...options, appName: "first" },
    "await vc.range(0, 9).count(); setInterval(() => {}, 1e3);",
  );
  await expect.poll(() => logIn("runs/"), { timeout: 60_000 }).toContain('"jobEnd"');
  killed.child.kill("SIGKILL");
  await startScript({ ...options, appName: "retry" }, "await vc.range(0, 9).count(); await vc.stop();").exited;

  const get = await signIn(await startHistory(["s3://test/runs"], minio.env));
  const logs = (await (await get("logs")).json()) as { appName: string; file: string }[];
  expect(logs.map(({ appName }) => appName)).toEqual(["retry", "first"]);
  for (const { file } of logs) expect(await (await get(`report?log=${file}`)).text()).toContain("succeeded");
});

it("a script that dies of a failed job leaves that failure in its log and its report", async () => {
  const options = { eventLogDir: "s3://test/died", reportFile: "s3://test/report.html" };
  const body = 'await vc.range(0, 1).foreach(() => { throw new Error("bad " + "row"); });';

  expect(await startScript(options, body).exited).toEqual([1, null]);
  expect(await logIn("died/")).toMatch(/"jobEnd".*bad row/);
  expect(await textOf("report.html")).toContain("bad row");
});

it("keeps the first and the newest parts of a long log", async () => {
  const rotation = { eventLogMaxFileSizeMiB: 0.004, eventLogMaxFiles: 3 };
  const vc = await VolleyContext.create({
    master: "local",
    s3: minio.options,
    eventLogDir: "s3://test/long",
    ...rotation,
  });
  await vc.range(0, 40, 1, 40).count();
  await vc.stop();

  expect(await keysIn("long/")).toHaveLength(3);
  expect(await logIn("long/")).toMatch(/applicationStart.*applicationEnd/s);
});

it.each(["eventLogDir", "reportFile", "profileFile"])("a missing bucket in %s fails the start", async (option) => {
  const starting = VolleyContext.create({ master: "local", s3: minio.options, [option]: "s3://missing/x" });
  await expect(starting).rejects.toMatchObject({
    code: "INVALID_OPTION",
    message: expect.stringMatching(new RegExp(`${option}.*no bucket missing`)),
  });
});
