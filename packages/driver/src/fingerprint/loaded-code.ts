/** Describes what executors load by name instead of receiving it in an envelope: packages, modules and added files. */

import { createHash } from "node:crypto";
import { createReadStream, existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import { basename, dirname, join, relative, sep } from "node:path";
import { SOURCE_FILE } from "@volley/capture/modules/loaded-files.js";
import { ModuleGraph } from "@volley/capture/references/module-graph.js";
import {
  listTree,
  type PackageContents,
  packageContents,
  readManifest,
} from "@volley/capture/references/package-contents.js";
import type { ModuleReference } from "@volley/capture/references/references.js";
import type { SourceCode } from "@volley/capture/source/source-code.js";
import type { AddedCode } from "../shared/added-code.js";

/**
 * Stands for every version of Volley in a fingerprint, so that stored results outlive an upgrade. The first fingerprints have
 * this one.
 */
export const RECORDED_VERSION = "0.1.0";

/** A process cannot load another version of a package, so each is read once. */
const directoryToPackage = new Map<string, PackageContents & { readonly name: string; readonly version: string }>();
/** The hash of each file, and the size and the change time that it had then. */
const pathToHash = new Map<string, { readonly version: string; readonly hash: string }>();

interface LoadedCode {
  /** A name for messages, and a version or a hash, for each package and file. The same name may repeat. */
  readonly versions: readonly [name: string, version: string][];
  /** The user's own modules. */
  readonly sources: readonly SourceCode[];
  /** Names further modules that executors may load. */
  readonly unknown: string | undefined;
}

export async function describeLoadedCode(modules: readonly ModuleReference[], added: AddedCode): Promise<LoadedCode> {
  const graph = new ModuleGraph(packageAt);
  const workingFile = join(process.cwd(), "volley-eval.js");
  for (const { specifier, from } of modules) graph.addModule(specifier, from === "" ? workingFile : from);
  for (const name of added.packages) graph.addModule(name, workingFile);
  const described: [string, string][] = [];
  for (const path of added.files) {
    const files = existsSync(path) ? listTree(path) : [];
    described.push([`the added file ${basename(path)}`, await hashOfFiles(dirname(path), files)]);
    if (SOURCE_FILE.test(path)) graph.addModule(path, path);
  }
  for (const file of graph.files) described.push([`the module ${basename(file)}`, await hashOfFile(file)]);
  for (const directory of graph.packages) {
    const { name, version, files } = packageAt(directory);
    described.push([`the package ${name}`, `${version} ${await hashOfFiles(directory, files)}`]);
  }
  return { versions: described, sources: graph.sources, unknown: graph.unknown };
}

/** An installed package is known by its version. One that is linked from a workspace changes without a new version. */
function packageAt(directory: string) {
  let found = directoryToPackage.get(directory);
  if (found === undefined) {
    const manifest = readManifest(directory) ?? {};
    const fields = manifest.bin?.volley === undefined ? ["dependencies", "peerDependencies"] : [];
    const dependencies = fields.flatMap((field) => Object.keys(manifest[field] ?? {}));
    const isLinked = !directory.split(sep).includes("node_modules") && manifest.bin?.volley === undefined;
    const files = isLinked ? packageContents(directory).files.filter((file) => SOURCE_FILE.test(file)) : [];
    const name = manifest.name ?? basename(directory);
    const version = manifest.bin?.volley === undefined ? String(manifest["version"]) : RECORDED_VERSION;
    found = { name, version, files, dependencies, outsidePaths: [] };
    directoryToPackage.set(directory, found);
  }
  return found;
}

async function hashOfFiles(directory: string, files: readonly string[]): Promise<string> {
  const hash = createHash("sha256");
  for (const file of files) hash.update(`${relative(directory, file)}\0${await hashOfFile(file)}`);
  return hash.digest("hex");
}

/** Reads the whole file, unless this process has hashed it since its last change. */
export async function hashOfFile(path: string | Buffer): Promise<string> {
  const { size, ino, ctimeNs } = await stat(path, { bigint: true });
  const version = `${size} ${ino} ${ctimeNs}`;
  const known = pathToHash.get(String(path));
  if (known?.version === version) return known.hash;
  const contents = createHash("sha256");
  for await (const chunk of createReadStream(path)) contents.update(chunk as Buffer);
  const hash = contents.digest("hex");
  pathToHash.set(String(path), { version, hash });
  return hash;
}
