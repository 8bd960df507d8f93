import { readFileSync } from "node:fs";

/** Returns the sorted names in the guide's overview of `volley/extend`. */
export function documentedExports(): string[] {
  const guide = readFileSync(new URL("../../../docs/libraries/extending.md", import.meta.url), "utf8");
  const overview = /^## The API at a glance\n.*?^## /ms.exec(guide)?.[0] ?? "";
  const rows = overview.split("\n").filter((line) => line.startsWith("|"));
  return rows.flatMap((row) => row.match(/(?<=`)\w+(?=`)/g) ?? []).sort();
}
