import { expect, it } from "vitest";
import { executionError } from "./duckdb.js";

it.each([
  ["failed to offload data block of size 256.0 KiB (3.5 MiB/3.5 MiB used).", "OUTPUT_FAILED", "localDir"],
  ["failed to allocate data of size 16.0 MiB (90.0 MiB/95.3 MiB used)", "OUT_OF_MEMORY", "executorMemoryMiB"],
])("tells a full disk from a lack of memory: %s", (text, code, advice) => {
  const error = executionError(new Error(`Out of Memory Error: ${text}`));
  expect(error).toMatchObject({ code, message: expect.stringContaining(advice) });
});
