import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { loadModel, modelFromJSON, stringIndexer } from "volley/ml";
import { errorWith, useContext } from "./kit.ts";

const context = useContext();
const directory = mkdtempSync(join(tmpdir(), "model-saves-"));
afterAll(() => rmSync(directory, { recursive: true }));

function fit(name: string) {
  return stringIndexer({ inputCol: "name", outputCol: "index" }).fit(context().parallelize([{ name }]));
}

it("keeps or replaces a saved model as the mode says, also without a context", async () => {
  const path = join(directory, "daily");
  const [monday, tuesday] = [await fit("monday"), await fit("tuesday")];
  await monday.save(path, { mode: "overwrite" });
  await tuesday.save(path, { mode: "ignore" });
  await expect(tuesday.save(path, { mode: "append" })).rejects.toEqual(errorWith("INVALID_ARGUMENT", "mode"));
  await expect(tuesday.save(path, { signal: AbortSignal.abort() })).rejects.toEqual(errorWith("CANCELLED"));
  expect(await loadModel(context(), path)).toEqual(monday);

  await modelFromJSON(tuesday.toJSON()).save(path, { mode: "overwrite" });
  expect(await loadModel(context(), path)).toEqual(tuesday);
  expect(readdirSync(path)).toEqual(["part-00000"]);
});

it("replaces the output of a job", async () => {
  const path = join(directory, "parts");
  await context().range(0, 4).saveAsTextFile(path);
  const model = await fit("monday");
  await model.save(path, { mode: "overwrite" });
  expect(await loadModel(context(), path)).toEqual(model);
});
