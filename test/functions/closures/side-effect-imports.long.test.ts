/** A locale that is imported for its side effect reaches the tasks, or Volley names the import, under every tool chain. */

import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { installPackages } from "./popular-packages.ts";
import { cleanEnv, RUNNERS } from "./runners.ts";

const MAIN = `import dayjs from "dayjs";
import "dayjs/locale/de.js";
import { VolleyContext } from "volley";

VolleyContext.create({ master: "local[1]" }).then(async (vc) => {
  try {
    await vc.setup(() => {
      dayjs.locale("de");
    });
    console.log(await vc.parallelize(["2027-01-04"]).map((day: string) => dayjs(day).format("dddd")).first());
  } catch (error) {
    console.error((error as Error).message);
  }
  await vc.stop();
});`;

const project = mkdtempSync(join(tmpdir(), "volley-locale-"));

beforeAll(() => {
  mkdirSync(join(project, "node_modules"));
  cpSync(join(installPackages(), "dayjs"), join(project, "node_modules/dayjs"), { recursive: true });
  symlinkSync(join(ROOT, "packages/volley"), join(project, "node_modules/volley"));
  symlinkSync(join(ROOT, "node_modules/tslib"), join(project, "node_modules/tslib"));
  writeFileSync(join(project, "main.ts"), MAIN);
}, INSTALL_TIMEOUT_MS);
afterAll(() => rmSync(project, { recursive: true }));

it.each(RUNNERS.filter(({ isPlain }) => isPlain !== true))("$name", { timeout: INSTALL_TIMEOUT_MS }, async (runner) => {
  const { stdout, stderr } = spawnSync(process.execPath, await runner.prepare(project), {
    cwd: project,
    encoding: "utf8",
    env: cleanEnv(),
  });
  if (stdout !== "Montag\n") expect(stderr, stdout).toMatch(/dayjs\/locale\/de\.js.*vc\.setup/);
});
