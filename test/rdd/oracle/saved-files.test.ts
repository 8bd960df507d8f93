/** Tests that saved output can be read back when its path is a URL, such as `new URL("out", import.meta.url)`. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, it } from "vitest";
import { onEveryMaster } from "../../kit/masters.ts";

const directory = mkdtempSync(join(tmpdir(), "volley saved-"));
afterAll(() => rmSync(directory, { recursive: true }));
const at = (name: string) => pathToFileURL(join(directory, name));

onEveryMaster("saved files", (context) => {
  it("are read by URL", async () => {
    const rows = context().range(0, 9, 1, 3);
    const name = rows.context.applicationId;
    await rows.saveAsTextFile(at(`${name} text`), { compression: "gzip" });
    await rows.saveAsObjectFile(at(`${name} objects`));
    expect(
      await context()
        .textFile(at(`${name} text`))
        .collect(),
    ).toEqual([..."012345678"]);
    expect(
      await context()
        .objectFile([at(`${name} objects`)])
        .collect(),
    ).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  });
});
