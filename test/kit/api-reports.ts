import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../scripts/workspace.mjs";

/** Returns the report of an entry point, such as `volley` or `sql`. The reports in `api/` are the only snapshot of the API. */
export function reportOf(entry: string): string {
  return readFileSync(join(ROOT, `api/${entry}.txt`), "utf8");
}

/** Returns the sorted names of the classes, functions and constants that an entry point exports, according to its report. */
export function reportedValues(entry: string): string[] {
  const [exports = ""] = reportOf(entry).split("\n// Helper types.");
  return exports
    .split(/^\/\/ (?=\w+(?: \(only the type\))?$)/m)
    .filter((section) => /^(abstract class|class|function|const) /m.test(section))
    .flatMap((section) => /^\w+(?=\n)/.exec(section) ?? [])
    .sort();
}
