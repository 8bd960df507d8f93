/** A context and a directory for the tests of the file formats. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll } from "vitest";
import { VolleyContext, type VolleyError, type VolleyOptions } from "volley";

export async function startFixture(options: VolleyOptions = { master: "local[2]" }) {
  const root = mkdtempSync(join(tmpdir(), "volley-formats-"));
  const vc = await VolleyContext.create({ ...options, logLevel: "silent" });
  afterAll(async () => {
    await vc.stop();
    rmSync(root, { recursive: true });
  });
  let count = 0;
  return {
    vc,
    /** Returns a path that does not exist. */
    newPath: (extension = "") => join(root, `path-${count++}${extension}`),
    /** Writes a file and returns its path. */
    put(name: string, contents: string | Uint8Array): string {
      mkdirSync(dirname(join(root, name)), { recursive: true });
      writeFileSync(join(root, name), contents);
      return join(root, name);
    },
  };
}

export function failureOf(action: Promise<unknown>): Promise<VolleyError> {
  return action.then(
    () => Promise.reject(new Error("the action did not fail")),
    (error: VolleyError) => error,
  );
}
