/** What the fingerprint that `memoize` and `durable` share regards as the same function. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runInThisContext } from "node:vm";
import { afterAll, afterEach, beforeAll, expect, it, vi } from "vitest";
import { VolleyContext } from "volley";

const root = mkdtempSync(join(tmpdir(), "volley-fingerprint-"));
let vc: VolleyContext;

beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[1]" });
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(async () => {
  await vc.stop();
  rmSync(root, { recursive: true });
});

/** Returns a function that uses one directory for each function that it gets, and tells how many have been refused as other ones. */
function changeCounter(): (f: unknown) => Promise<number> {
  const memoize = { path: mkdtempSync(join(root, "memo-")) };
  let refusals = 0;
  return async (f) => {
    await vc
      .parallelize(["text"], 1)
      .mapAsync(f as (text: string) => Promise<string>, { memoize })
      .count()
      .catch((error) => {
        expect(error).toMatchObject({ code: "MEMO_OF_OTHER_FUNCTION" });
        refusals++;
      });
    return refusals;
  };
}

class Classifier {
  readonly #prompt: string;

  constructor(prompt: string) {
    this.#prompt = prompt;
  }

  ask(text: string): string {
    return this.#prompt + text;
  }

  asker(): (text: string) => string {
    return (text) => this.ask(text);
  }
}

it.each<[string, (prompt: string) => unknown]>([
  ["a captured string", (prompt) => (text: string) => prompt + text],
  ["the this of an arrow function", (prompt) => new Classifier(prompt).asker()],
  [
    "the values of a Map",
    (prompt) =>
      (
        (prompts) => () =>
          prompts.get("en")
      )(new Map([["en", prompt]])),
  ],
  ["a bound method", (prompt) => Classifier.prototype.ask.bind(new Classifier(prompt))],
  ["a bound argument", (prompt) => ((a: string, b: string) => a + b).bind(undefined, prompt)],
])("covers %s", async (_, create) => {
  const changes = changeCounter();
  await changes(create("Classify"));
  expect([await changes(create("Classify")), await changes(create("Translate"))]).toEqual([0, 1]);
});

it("covers only the environment variables that the function reads", async () => {
  const changes = changeCounter();
  const read = () => process.env["FINGERPRINT_REGION"] ?? "us";
  await changes(read);
  vi.stubEnv("FINGERPRINT_OTHER", "1");
  expect(await changes(read)).toBe(0);
  vi.stubEnv("FINGERPRINT_REGION", "eu");
  expect(await changes(read)).toBe(1);
});

it("is the same under loaders that change only the layout of a function", async () => {
  const changes = changeCounter();
  const of = (source: string) => changes(runInThisContext(`((__name) => ${source})((f) => f)`));
  await of(`async (row     ) => { /* A comment. */ const f = (x) => x ?? undefined; return f('a' + row); }`);
  expect(await of(`async row=>{const f=__name(x=>x??void 0,"f");return f("a"+row)}`)).toBe(0);
  expect(await of(`async row=>{const f=__name(x=>x??void 0,"f");return f("b"+row)}`)).toBe(1);
});
