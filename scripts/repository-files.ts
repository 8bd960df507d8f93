import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";

/** Lists the files that `.gitignore` does not exclude. It does not ask Git, because a downloaded archive has no `.git`. */
export function listRepositoryFiles(root: string): string[] {
  const rules = readFileSync(join(root, ".gitignore"), "utf8").match(/^[^#\s].*\S/gm) ?? [];
  const ignore = [".git", ...rules].map((rule) => {
    const pattern = rule.replace(/\/$/, "");
    // As in Git, a rule without a slash applies in every directory.
    return pattern.includes("/") ? pattern.replace(/^\//, "") : `**/${pattern}`;
  });
  return globSync("**", { cwd: root, ignore, dot: true, followSymbolicLinks: false }).sort();
}
