import { it } from "vitest";
import { expectExactlyOnce, KILLS, KILLS_TIMEOUT_MS } from "./kills/kill-loop.ts";
import { addFile, savedLines, temporaryDirectories } from "./kit.ts";

const newDirectory = temporaryDirectories();

it(`the file sink has every row once after ${KILLS} kills`, { timeout: KILLS_TIMEOUT_MS }, async () => {
  const [input, output] = [newDirectory(), newDirectory()];
  await expectExactlyOnce({
    settings: { input, output, checkpointLocation: newDirectory(), rowsPerBatch: 50 },
    env: { TMPDIR: newDirectory() },
    addRows: (from, to) =>
      addFile(
        input,
        String(from),
        Array.from({ length: to - from }, (_, index) => from + index),
      ),
    readOutput: () => savedLines(output),
  });
});
