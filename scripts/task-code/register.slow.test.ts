import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { ROOT } from "../workspace.mjs";

const directory = mkdtempSync(join(tmpdir(), "volley-task-code-"));
afterAll(() => rmSync(directory, { recursive: true }));

it("a script that runs from the sources can use the file formats", () => {
  const path = JSON.stringify(join(directory, "cities.csv"));
  writeFileSync(JSON.parse(path), "city\nOslo\n");
  const script = `import { VolleyContext } from "volley";
    const vc = await VolleyContext.create({ master: "local[1]" });
    console.log(JSON.stringify(await vc.csvFile(${path}).collect()));
    await vc.stop();`;
  const args = ["scripts/run-tool.mjs", "run-source", "--input-type=module", "--eval", script];
  expect(JSON.parse(execFileSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" }))).toEqual([{ city: "Oslo" }]);
});
