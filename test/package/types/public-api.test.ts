/** The bundles provide what the reports in `api/` declare. `npm run lint api` compares those with the declarations. */

import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { RDD } from "volley";
import { DIST, PUBLIC_LIBRARIES } from "../../../scripts/workspace.mjs";
import { reportedValues, reportOf } from "../../kit/api-reports.ts";

const require = createRequire(import.meta.url);
/** The default export of an ES module entry, and the `@internal` function through which a context starts a cluster. */
const UNDECLARED = ["default", "createClusterBackend"];

function membersOf(target: object): string[] {
  const names: string[] = [];
  for (let at = target; at !== Object.prototype; at = Object.getPrototypeOf(at) as object)
    names.push(...Object.getOwnPropertyNames(at));
  return names.filter((name) => name !== "constructor");
}

test.each(["volley", ...PUBLIC_LIBRARIES])(
  "import and require provide exactly the values of api/%s.txt",
  async (entry) => {
    const specifier = entry === "volley" ? entry : `volley/${entry}`;
    // The conditions of the tests would resolve `require("volley")` to the sources.
    const required = require(entry === "volley" ? join(DIST, "index.cjs") : specifier);
    for (const exports of [await import(specifier), required]) {
      const names = Object.keys(exports).filter((name) => !UNDECLARED.includes(name));
      expect(names.sort()).toEqual(reportedValues(entry));
    }
  },
);

test("an RDD has exactly the methods and accessors that the report declares", () => {
  const report = reportOf("volley");
  const mixins = /^interface RDD<out T> extends (.*) \{$/m.exec(report)?.[1]?.match(/\w\w+/g) ?? [];
  const declared = ["RddBase", ...mixins].flatMap((name) => {
    const body = new RegExp(`^// ${name}\n[^]*?^\\}$`, "m").exec(report)?.[0] ?? "";
    return body.match(/(?<=^ {4}(?:get )?)(?!constructor)\w+(?=[<(])/gm) ?? [];
  });
  expect(new Set(membersOf(RDD.prototype))).toEqual(new Set(declared));
});
