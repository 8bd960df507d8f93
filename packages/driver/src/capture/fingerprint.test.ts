import { runInThisContext } from "node:vm";
import { afterEach, expect, it, vi } from "vitest";
import { fingerprintOf } from "./fingerprint.js";

afterEach(() => void vi.unstubAllEnvs());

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
])("covers %s", (_, create) => {
  const [first, again, other] = ["Classify", "Classify", "Translate"].map((prompt) => fingerprintOf(create(prompt)));
  expect(again).toBe(first);
  expect(other).not.toBe(first);
});

it("leaves out what the program has read from the environment", () => {
  const fingerprints = ["eu", "/srv/keys/one", "7", undefined].map((value) => {
    vi.stubEnv("FINGERPRINT_SETTING", value);
    const region = process.env.FINGERPRINT_SETTING ?? "us";
    const { FINGERPRINT_SETTING: key } = process.env;
    const options = { header: `Bearer ${process.env.FINGERPRINT_SETTING}`, limit: 3 };
    return fingerprintOf(() => [region, key, options]);
  });
  expect(new Set(fingerprints).size).toBe(1);
});

it("is the same under loaders that change only the layout of a function", () => {
  const of = (source: string) => fingerprintOf(runInThisContext(`((__name) => ${source})((f) => f)`));
  const written = of(`async (row     ) => { /* A comment. */ const f = (x) => x ?? undefined; return f('a' + row); }`);
  expect(of(`async row=>{const f=__name(x=>x??void 0,"f");return f("a"+row)}`)).toBe(written);
  expect(of(`async row=>{const f=__name(x=>x??void 0,"f");return f("b"+row)}`)).not.toBe(written);
});
