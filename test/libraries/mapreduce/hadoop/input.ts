import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { RandomData } from "../../../kit/random-data.ts";

const WORDS = "ant Ant ANT apple bee Bee bear café cat Cat crab dog dove eel Eel elk fox naïve 日本 zebra".split(" ");

/** Writes the input of the recorded jobs. Hadoop numbers map tasks by size, so the first file is the larger one. */
export function writeInput(directory: string): void {
  const random = new RandomData(29);
  const line = () => Array.from({ length: random.int(6) }, () => WORDS[random.int(WORDS.length)]).join(" ");
  mkdirSync(directory);
  writeFileSync(join(directory, "a.txt"), `${Array.from({ length: 30 }, line).join("\n")}\n`);
  writeFileSync(join(directory, "b.txt"), Array.from({ length: 12 }, line).join("\r\n"));
}
