import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { replay } from "@volley/testkit/driver/transcript-replay.js";
import { expect, it } from "vitest";

const directory = fileURLToPath(new URL("./testdata/", import.meta.url));

/** `npx vitest run transcript -u` updates the snapshots. Review the diff before committing. */
for (const file of readdirSync(directory).filter((name) => name.endsWith(".txt"))) {
  it(file.replace(".txt", "").replaceAll("-", " "), async () => {
    const text = readFileSync(directory + file, "utf8");
    await expect(replay(text)).toMatchFileSnapshot(directory + file);
  });
}
