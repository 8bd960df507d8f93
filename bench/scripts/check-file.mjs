import { readFileSync } from "node:fs";
import { format } from "prettier";

/** Returns the number of lines that Prettier would change. */
export default async function checkFile(path) {
  const source = readFileSync(path, "utf8");
  const lines = new Set(source.split("\n"));
  return (await format(source, { filepath: path })).split("\n").filter((line) => !lines.has(line)).length;
}
