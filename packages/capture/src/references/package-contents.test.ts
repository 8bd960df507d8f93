import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { packageContents } from "./package-contents.js";

it.each(["volley", "@a/b"])("Volley's optional peers are not sent with it if it is published as %s", (name) => {
  const directory = mkdtempSync(join(tmpdir(), "volley-contents-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const manifest = { name, bin: { volley: "bin/volley.js" }, peerDependencies: { pg: "*" } };
  writeFileSync(join(directory, "package.json"), JSON.stringify(manifest));
  expect(packageContents(directory).dependencies).toEqual([]);
});
