/** The public API is documented, and every example in a doc comment runs and returns the result that it states. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect, it } from "vitest";
import { RDD, VolleyContext, VolleyError } from "volley";
import { apiItems } from "../../../scripts/api-reference/model.ts";
import { referencePages } from "../../../scripts/api-reference/reference-pages.ts";
import { CONSENSUS_NAMES, inConsensusWorld } from "./consensus-world.ts";
import { docExamples, exampleModule } from "./example-module.ts";
import { createWorld, writeFiles } from "./world.ts";

/** Examples that need something unavailable, and the error code that they fail with. */
const EXPECTED_ERRORS: Readonly<Record<string, string>> = {
  "VolleyContext.addPackage": "INVALID_ARGUMENT", // sharp is not installed
  "VolleyContext.icebergTable": "FILE_NOT_FOUND", // the guide's example runs on a table that pyiceberg writes
};
/** This example stops the context, so it runs last. */
const LAST = "VolleyContext.stop";

const items = await apiItems();
const examplesOf = (module: string) => docExamples(items.filter((item) => item.module === module));
const examples = [...examplesOf("volley")].sort((a, b) => Number(a.name === LAST) - Number(b.name === LAST));
const start = process.cwd();
const directory = mkdtempSync(join(tmpdir(), "volley-docs-"));
let vc: VolleyContext;
let world: Record<string, unknown>;
let run: Readonly<Record<string, (world: Record<string, unknown>) => Promise<unknown>>>;

beforeAll(async () => {
  process.chdir(directory);
  writeFiles();
  vc = await VolleyContext.create({ master: "local[2]", appName: "docs", logLevel: "silent" });
  world = await createWorld(vc);
  const path = join(directory, "examples.mjs");
  writeFileSync(path, exampleModule(examples, Object.keys(world)));
  ({ run } = (await import(/* @vite-ignore */ pathToFileURL(path).href)) as { run: typeof run });
});
afterAll(async () => {
  await vc.stop();
  process.chdir(start);
  rmSync(directory, { recursive: true, force: true });
});

it("the reference pages describe every option of SQL, streaming and machine learning", () => {
  const oneLine = (text: string) => text.trim().replaceAll(/\s+/g, " ");
  const pages = [...referencePages(items).values()].join().replaceAll("<br>", " ").replaceAll("\\|", "|");
  const options = items.filter(
    ({ module, name }) => /^volley\/(sql|streaming|ml)$/.test(module) && /(Options|Params)\./.test(name),
  );
  expect(options.length).toBeGreaterThan(300);
  expect(options.filter(({ summary }) => !pages.includes(oneLine(summary))).map(({ name }) => name)).toEqual([]);
});

for (const { name, stated } of examples) {
  it(name, async () => {
    const answer = outcome(name);
    const expectedCode = EXPECTED_ERRORS[name];
    if (expectedCode !== undefined) {
      await expect(answer).rejects.toSatisfy((error) => VolleyError.is(error, expectedCode as "INVALID_ARGUMENT"));
      return;
    }
    const value = await answer;
    if (stated !== undefined)
      expect(sortedByJson(Array.isArray(value) ? value : [value])).toEqual(sortedByJson(stated));
    else expect(value).toBe(value);
  });
}

it.each(examplesOf("volley/consensus"))("volley/consensus: $name", async (example) => {
  const path = join(directory, `consensus-${example.name}.mjs`);
  writeFileSync(path, exampleModule([example], CONSENSUS_NAMES));
  const loaded = (await import(/* @vite-ignore */ pathToFileURL(path).href)) as { run: typeof run };
  const value = await inConsensusWorld(example.text, loaded.run[example.name]!);
  expect([value]).toEqual(example.stated ?? [value]);
});

it("examples state their result when it is a list of values", () => {
  expect(examples.filter(({ stated }) => stated !== undefined).length).toBeGreaterThan(15);
});

it("every RDD and context method has a summary, an example and its source in Spark", () => {
  const methods = items.filter(({ name }) => /^(RDD|RDDBarrier|VolleyContext)\.(?!\[INSPECT)/.test(name));
  const incomplete = methods.filter(({ kind, summary, examples, see }) => {
    const hasSource = see.some((text) => text.includes("Spark's ")) || /\bnot\sSpark's|Not\sin\sSpark\./.test(summary);
    return summary === "" || !hasSource || (kind === "method" && examples.length === 0);
  });
  expect(incomplete.map(({ name }) => name)).toEqual([]);
});

it("every export and each of its members has a summary", () => {
  // A type and a constant with the same name share one comment.
  const documented = new Set(items.filter(({ summary }) => summary !== "").map(({ name }) => name));
  // An error code is documented by its `doc` field, from which docs/guide/ERRORS.md is generated.
  const needsSummary = items.filter(({ name, kind }) => kind !== "constructor");
  const missing = needsSummary.filter(({ name }) => !documented.has(name));
  expect(missing.map(({ name }) => name)).toEqual([]);
});

it("the API reference lists every method of RDD", () => {
  const listed = new Set(items.map(({ name }) => name));
  const names = Object.getOwnPropertyNames(RDD.prototype).filter((name) => name !== "constructor");
  expect(names.length).toBeGreaterThan(100);
  expect(names.filter((name) => !listed.has(`RDD.${name}`))).toEqual([]);
});

/** Returns the example's value, or its rows if the value is an RDD. */
async function outcome(name: string): Promise<unknown> {
  const value = await (run[name] as (typeof run)[string])(world);
  vc.setLogLevel("OFF");
  return value instanceof RDD ? value.collect() : value;
}

function sortedByJson(rows: readonly unknown[]): unknown[] {
  return [...rows].sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
}
