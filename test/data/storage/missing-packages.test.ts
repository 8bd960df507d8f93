import { execFile } from "node:child_process";
import { cpSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";

const SCRIPT = `
  import { VolleyContext } from "volley";
  import { postgresTable } from "volley/postgres";
  const vc = await VolleyContext.create({ master: "local[1]" });
  for (const rdd of [...["s3", "gs", "az"].map((scheme) => vc.textFile(scheme + "://bucket/key")), postgresTable(vc, { url: "postgres://localhost/db", table: "t" })])
    await rdd.count().catch(({ code, message }) => console.log(code, /npm install .*/.exec(message)?.[0]));
  await vc.stop();`;

it("names the install command of an optional package that is missing", async () => {
  const project = temporaryDirectory();
  const dist = dirname(PACKAGE_ENTRY);
  cpSync(dist, join(project, "node_modules/volley/dist"), {
    recursive: true,
    filter: (path) => !/dist\/(\.|types)/.test(path),
  });
  cpSync(join(dist, "../package.json"), join(project, "node_modules/volley/package.json"));
  writeFileSync(join(project, "main.mjs"), SCRIPT);
  const env = { ...process.env, NODE_PATH: "" };
  const { stdout } = await promisify(execFile)(process.execPath, ["main.mjs"], { cwd: project, env });
  expect(stdout.trim().split("\n")).toEqual([
    "PACKAGE_UNAVAILABLE npm install @aws-sdk/client-s3",
    "PACKAGE_UNAVAILABLE npm install @google-cloud/storage",
    "PACKAGE_UNAVAILABLE npm install @azure/storage-blob",
    "PACKAGE_UNAVAILABLE npm install pg pg-copy-streams",
  ]);
});
