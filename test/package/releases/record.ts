/**
 * `npm run record release [-- NAME]`: records the files that this version writes and that later versions must read. The
 * name is the version by default. Give another one for a format that is new between two versions.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { VolleyContext } from "volley";
import { startWorker } from "volley/cluster";
import { linearRegression } from "volley/ml";
import { ROOT, VERSION } from "../../../scripts/workspace.mjs";
import { recordFiles } from "../../kit/recorded-files.ts";
import { writeFormats } from "./format-programs.ts";
import { APP_NAME, countRows, labelKeys, openMaster, SECRET } from "./programs.ts";

const directory = mkdtempSync(join(tmpdir(), "volley-record-"));
const vc = await VolleyContext.create({ master: "local[1]", appName: APP_NAME, eventLogDir: join(directory, "logs") });
await countRows(vc, directory, 20);
await labelKeys(vc, directory, "recorded");
const line = vc.range(0, 10).map((x) => ({ features: [x], label: 3 * x + 1 }));
await (await linearRegression().fit(line)).save(join(directory, "model"));
await vc.stop();

// A second context keeps the event log small.
const unlogged = await VolleyContext.create({ master: "local[1]" });
await writeFormats(unlogged, directory);
await unlogged.stop();

const master = await openMaster(directory);
const url = `volley://${master.address}`;
const worker = await startWorker({ master: url, secret: SECRET, cores: 1, host: "127.0.0.1" });
const secretFile = join(directory, "secret");
writeFileSync(secretFile, SECRET, { mode: 0o600 });
const application = await VolleyContext.create({ master: url, secretFile, appName: APP_NAME });
await application.range(1).count();
await application.stop();
await worker.close();
await master.close();
rmSync(secretFile);

// An event log describes the machine that wrote it.
for (const log of globSync("logs/*", { cwd: directory, absolute: true })) {
  const text = readFileSync(log, "utf8").replaceAll(directory, "data").replaceAll(`${ROOT}/`, "");
  writeFileSync(log, text.replaceAll(`"${hostname()}"`, '"localhost"'));
}
recordFiles(directory, new URL(`${process.argv[2] ?? VERSION}.json.gz`, import.meta.url));
rmSync(directory, { recursive: true });
