/**
 * A snapshot of the public API names, so that an accidental addition or removal shows up as a diff. To accept a change:
 * `npx vitest run test/package/types/public-api.test.ts -u`.
 */

import { expect, test } from "vitest";
import * as volley from "volley";

function membersOf(target: object): string[] {
  const names = new Set<string>();
  for (let at = target; at !== Object.prototype && at !== null; at = Object.getPrototypeOf(at) as object) {
    for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(at))) {
      if (name !== "constructor") names.add("value" in property ? `${name}()` : name);
    }
  }
  return [...names].sort();
}

test("the package's exports and the members of RDD", async () => {
  const lines = ["volley", ...Object.keys(volley).sort(), "", "RDD", ...membersOf(volley.RDD.prototype)];
  await expect(`${lines.join("\n")}\n`).toMatchFileSnapshot("public-api.txt");
});
