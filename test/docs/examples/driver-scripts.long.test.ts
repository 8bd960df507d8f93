import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { parse } from "acorn";
import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { dailyWaits } from "../../../examples/monte-carlo-queue.ts";
import { surveyPackage } from "../../../examples/syntax-trees.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { useStrictWarnings } from "../../kit/warnings.ts";

useStrictWarnings();

async function on<T>(master: string, run: (vc: VolleyContext) => Promise<T>): Promise<T> {
  const vc = await VolleyContext.create({ master });
  try {
    return await run(vc);
  } finally {
    await vc.stop();
  }
}

it("the simulation has distinct days, the mean of queueing theory, and one answer for any number of slots", async () => {
  const waits = await on("local[1]", (vc) => dailyWaits(vc, 400, 42));
  expect(new Set(waits).size).toBe(400);
  expect(waits.reduce((a, b) => a + b) / 400).toBeCloseTo(1, 1);
  expect(await on("local-cluster[2,2,256]", (vc) => dailyWaits(vc, 400, 42))).toEqual(waits);
}, 60_000);

it("the survey reads every source file, and its trees take little more than their JSON", async () => {
  const root = join(temporaryDirectory(), "package");
  const installed = dirname(createRequire(import.meta.url).resolve("readable-stream/package.json"));
  cpSync(join(installed, "lib"), root, { recursive: true });
  for (const name of ["__tests__", "_lib"]) {
    mkdirSync(join(root, name));
    writeFileSync(join(root, name, "one.js"), "export const one = Number(1n);");
  }
  const files = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".js"));
  const options = { ecmaVersion: "latest", allowImportExportEverywhere: true } as const;
  const trees = files.map((name) => parse(readFileSync(join(root, name), "utf8"), options));
  const json = JSON.stringify(trees, (_name, value) => (typeof value === "bigint" ? 0 : value));
  await on("local[2]", async (vc) => {
    const survey = await surveyPackage(vc, root);
    expect(survey.files.sort()).toEqual(files.sort());
    expect(survey.nodesByType.get("CallExpression")).toBe(json.split('"type":"CallExpression"').length - 1);
    expect(vc.summary().cachedBytes).toBeLessThan(3 * json.length);
  });
}, 60_000);
