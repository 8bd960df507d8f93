import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { joinNodeOptions, splitNodeOptions } from "./node-options.js";

it("keeps a quoted path in one argument", () => {
  const text = String.raw` --require "/my app/.pnp.cjs"  --icu-data-dir="C:\\a b" --require C:\c.js`;
  expect(splitNodeOptions(text)).toEqual([
    "--require",
    "/my app/.pnp.cjs",
    String.raw`--icu-data-dir=C:\a b`,
    "--require",
    String.raw`C:\c.js`,
  ]);
});

it("quotes an argument so that Node reads it back", () => {
  const title = String.raw`a "b" \c`;
  const text = joinNodeOptions([`--title=${title}`, "--no-warnings"]);
  expect(splitNodeOptions(text)).toEqual([`--title=${title}`, "--no-warnings"]);
  const env = { ...process.env, NODE_OPTIONS: text };
  expect(execFileSync(process.execPath, ["-p", "process.title"], { env, encoding: "utf8" }).trim()).toBe(title);
});
