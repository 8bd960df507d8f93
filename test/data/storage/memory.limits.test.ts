import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { createSource, fileSystem, readFile } from "volley/extend";
import { startCluster } from "../../kit/local-cluster.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const MIB = 1 << 20;

// Remote and compressed files both arrive in shared memory, which does not prompt V8 to collect garbage.
it("frees the chunks of a streamed file although the task allocates nothing", async () => {
  const vc = await startCluster({}, 1);
  const path = join(temporaryDirectory(), "zeros.gz");
  writeFileSync(path, Buffer.concat(Array(64).fill(gzipSync(Buffer.alloc(16 * MIB)))));
  const measured = createSource(vc, await fileSystem(vc).listFiles(path), (file) => {
    const before = process.memoryUsage.rss();
    let bytes = 0;
    let growth = 0;
    for (const chunk of readFile(file)) {
      bytes += chunk.length;
      growth = Math.max(growth, process.memoryUsage.rss() - before);
    }
    return [{ bytes, growth }];
  });
  const { bytes, growth } = await measured.first();
  expect(bytes).toBe(1024 * MIB);
  expect(growth / MIB).toBeLessThan(400);
});
