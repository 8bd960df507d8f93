/** Packs the package under its published name. The workspace keeps the name "volley", which the sources import. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT, readJson } from "../workspace.mjs";
import { publishedManifest } from "./identity.mjs";
import { writePackageDocuments } from "./package-documents.mjs";

/** Builds the package, and returns the path of its tarball in `destination`. */
export function packTarball(identity, destination) {
  execFileSync(process.execPath, [join(ROOT, "scripts/build.mjs")], { stdio: "inherit" });
  const copy = mkdtempSync(join(tmpdir(), "volley-pack-"));
  try {
    cpSync(join(ROOT, "packages/volley"), copy, { recursive: true });
    writePackageDocuments(copy, identity);
    const manifest = publishedManifest(readJson("packages/volley/package.json"), identity);
    writeFileSync(join(copy, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
    mkdirSync(destination, { recursive: true });
    const args = ["pack", "--silent", "--pack-destination", destination];
    return join(destination, execFileSync("npm", args, { cwd: copy, encoding: "utf8" }).trim());
  } finally {
    rmSync(copy, { recursive: true });
  }
}
