import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it, onTestFinished, vi } from "vitest";
import { checkPeerVersion } from "./peer-versions.js";

it("rejects a peer that is too old, and compares versions by their numbers", () => {
  const project = mkdtempSync(`${tmpdir()}/peers-`);
  onTestFinished(() => rmSync(project, { recursive: true }));
  mkdirSync(`${project}/node_modules/pg`, { recursive: true });
  const check = (version: string) => () => {
    writeFileSync(`${project}/node_modules/pg/package.json`, JSON.stringify({ version }));
    checkPeerVersion("pg", "volley/postgres", `${project}/main.js`);
  };
  expect(check("8.9.0")).toThrow(/version 8\.9\.0 is installed.*npm install pg@8/);
  expect(check("8.100.0")).not.toThrow();
});

it("warns of a peer that is newer than those tested", () => {
  const project = mkdtempSync(`${tmpdir()}/peers-`);
  const emitWarning = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  onTestFinished(() => {
    emitWarning.mockRestore();
    rmSync(project, { recursive: true });
  });
  mkdirSync(`${project}/node_modules/pg`, { recursive: true });
  writeFileSync(`${project}/node_modules/pg/package.json`, JSON.stringify({ version: "99.0.0" }));
  checkPeerVersion("pg", "volley/postgres", `${project}/main.js`);
  expect(emitWarning.mock.calls).toEqual([
    [expect.stringContaining("npm install pg@8"), { type: "VolleyWarning", code: "UNTESTED_VERSION" }],
  ]);
});
