import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it, onTestFinished } from "vitest";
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
