import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { expect, it } from "vitest";

// The pseudo-terminal comes from the `script` of util-linux.
it.runIf(process.platform === "linux")("printed lines stay whole beside the progress line of a narrow terminal", () => {
  const script = fileURLToPath(new URL("./printing-script.mjs", import.meta.url));
  const command = `stty cols 24; "${process.execPath}" "${script}"`;
  const raw = execFileSync("script", ["-qec", command, "/dev/null"], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  const versions = raw.split("\r\n").map((line) => line.split("\r\x1b[K").map(stripVTControlCharacters));
  const linesOf = (row: number) => [`out ${row}`, `error ${row}`, "two halves", "child"];
  expect(versions.map((line) => line.at(-1))).toEqual([...linesOf(0), "driver", ...linesOf(1), ""]);
  expect(raw).toMatch(/50%, \d+ s left\]/);
  expect(versions.flat().filter(({ length }) => length >= 24)).toEqual([]);
});
