/** Keeps the body of a response in a local file. Equal bodies share one, so that reading a URL again takes no more space. */

import { createHash, randomUUID } from "node:crypto";
import { existsSync, renameSync } from "node:fs";
import { rm, stat, writeFile } from "node:fs/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { FileCopy } from "@volley/engine/runtime/files/stored-files.js";
import { localVersion } from "../local/local-file-store.js";
import { join } from "../paths.js";

/** Enough for the signature of a codec. */
const START_BYTES = 4;

/** `url` names the file in an error. `start` is the first bytes of the body. */
export async function downloadTo(directory: string, body: AsyncIterable<Uint8Array>, url: string) {
  const draft = join(directory, `download-${randomUUID()}`);
  const hash = createHash("sha256");
  let start = Buffer.alloc(0);
  async function* chunks() {
    for await (const chunk of body) {
      if (start.length < START_BYTES) start = Buffer.concat([start, chunk.subarray(0, START_BYTES)]);
      hash.update(chunk);
      yield chunk;
    }
  }
  try {
    await writeFile(draft, chunks());
    const path = join(directory, `download-${hash.digest("hex")}`);
    // Replacing an earlier copy would change its version under its readers.
    if (!existsSync(path)) renameSync(draft, path);
    const stats = await stat(path);
    return { copy: { path, version: localVersion(stats) } satisfies FileCopy, size: stats.size, start };
  } catch (cause) {
    if (VolleyError.is(cause)) throw cause;
    const message = `cannot download ${url} to ${directory}: ${(cause as Error).message}. Free some space, or set localDir`;
    throw new VolleyError("FILE_UNREADABLE", message, { cause });
  } finally {
    await rm(draft, { force: true });
  }
}
