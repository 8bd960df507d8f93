import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { installReason } from "../../scripts/setup.mjs";

it("installs again if a package that npm recorded inside a workspace is missing", () => {
  const root = mkdtempSync(join(tmpdir(), "volley-setup-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const nested = "packages/cli/node_modules/parser";
  const packages = { "node_modules/parser": { version: "1.0.0" }, [nested]: { version: "2.0.0" } };
  for (const path of Object.keys(packages)) mkdirSync(join(root, path), { recursive: true });
  for (const lock of ["package-lock.json", "node_modules/.package-lock.json"])
    writeFileSync(join(root, lock), JSON.stringify({ packages }));
  expect(installReason(root)).toBeUndefined();

  rmSync(join(root, nested), { recursive: true });
  expect(installReason(root)).toBe(`${nested} is missing`);
});
