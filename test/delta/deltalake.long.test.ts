/** Delta tables that the deltalake package wrote, compared with the rows that it reads from them. */

import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, describe, expect, it } from "vitest";
import { startFixture } from "../formats/kit.ts";
import { INSTALL_TIMEOUT_MS, installPython } from "../kit/install.ts";
import { expectedRows, plainRows, versionsOf } from "./kit.ts";

const { vc, newPath } = await startFixture();
const root = newPath();

beforeAll(() => {
  mkdirSync(root);
  const python = join(installPython("deltalake", "deltalake", "pyarrow"), "python");
  execFileSync(python, ["-B", join(import.meta.dirname, "write-with-deltalake.py"), root]);
}, INSTALL_TIMEOUT_MS);

describe("deltaTable", () => {
  it.each(["orders", "with-features"])("reads the versions of the table %s", async (name) => {
    const table = join(root, name);
    for (const version of versionsOf(table))
      expect(plainRows(await vc.deltaTable(table, { version }).collect())).toEqual(expectedRows(table, version));
    expect(plainRows(await vc.deltaTable(pathToFileURL(table)).collect())).toEqual(expectedRows(table));
  });
});
