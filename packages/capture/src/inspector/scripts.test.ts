import { expect, it } from "vitest";
import { Script } from "./scripts.js";

const script = (source: string) => new Script({ scriptId: "1", url: "", sourceMapURL: "" }, source);

it("detects strict mode in a script that starts with hundreds of comments, as bundles do", () => {
  const comments = "/******/ /* a * b */ // c\n/** d **/\n".repeat(300);
  expect(script(`${comments}(() => 1)()`).isStrict).toBe(false);
  expect(script(`#!/usr/bin/env node\n${comments}"use strict";`).isStrict).toBe(true);
});

it.each([
  ['"use strict"; return a', true],
  ['return () => { "use strict" }', false],
])("detects whether the script of new Function(%j) is strict", (body, isStrict) => {
  const script = new Script({ scriptId: "1", url: "", sourceMapURL: "" }, `(${new Function("a", "b", body)})`);
  expect(script.isStrict).toBe(isStrict);
});
