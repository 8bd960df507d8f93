/**
 * Sends code and added files to hosts that cannot see the project. An executor asks before it first loads a module. It
 * gets the module only if a captured function names it or the program added it, so nothing else leaves this machine.
 */

import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, sep } from "node:path";
import { SOURCE_FILE } from "@volley/capture/modules/loaded-files.js";
import { ModuleGraph } from "@volley/capture/references/module-graph.js";
import {
  listTree,
  type PackageContents,
  packageContents,
  packageNameOf,
  readManifest,
} from "@volley/capture/references/package-contents.js";
import type { ModuleReference } from "@volley/capture/references/references.js";
import type { CodeReply, CodeRequest } from "@volley/engine/wire/cluster.js";
import { distDirectory } from "../program.js";
import { Archives } from "./archives.js";

/** Captures the directory that a save has written or is writing. */
const OUTPUT_MARKER = /^(.*\/)(?:_SUCCESS$|_temporary\/)/;
const NATIVE_FILE = /\.(node|so|dylib|dll)$/;

/** A part of a reply. */
type Shipment = Pick<CodeReply, "archives" | "links" | "manifests" | "nativePackages">;

export class ShippedCode {
  readonly archives: Archives;
  readonly #named = new Set<string>();
  readonly #directoryToContents = new Map<string, PackageContents>();
  readonly #modules = new Map<string, Promise<Shipment>>();
  readonly #packages = new Map<string, Promise<Shipment>>();
  /** By path or package name. Packing starts on first use, and again after the same name is added again. */
  readonly #added = new Map<string, () => Promise<Shipment>>();
  readonly #addedFiles = new Set<string>();
  /** The number of `addFile` and `addPackage` calls so far. */
  additions = 0;

  constructor(localDir: string = tmpdir()) {
    this.archives = new Archives(localDir);
  }

  /** Allows executors to fetch a module that a captured function names. */
  allow({ from, specifier }: ModuleReference): void {
    this.#named.add(keyOf(from === "" ? evalFile() : from, specifier));
  }

  addFile(path: string): void {
    this.#addedFiles.add(path);
    this.#add(path, async () => {
      // A file that has been deleted fails only the tasks that open it, as it does with a local master.
      const files = existsSync(path) ? listTree(path) : [];
      const graph = new ModuleGraph(this.#contentsOf);
      // Executors have written the output of a save, so it must not choose which other files they get.
      const outputs = files.flatMap((file) => OUTPUT_MARKER.exec(file)?.[1] ?? []);
      for (const file of files) {
        const isOutput = outputs.some((directory) => file.startsWith(directory));
        // An added module can be imported by a computed name, so its own imports are needed too.
        if (SOURCE_FILE.test(file) && !isOutput) graph.addModule(file, file);
        if (!Object.hasOwn(graph.links, file)) graph.files.add(file);
      }
      return this.#pack(graph, true);
    });
  }

  addPackage(name: string): void {
    const from = evalFile();
    this.#add(name, () => this.#packModule(name, from));
  }

  #add(key: string, pack: () => Promise<Shipment>): void {
    let packing: Promise<Shipment> | undefined;
    this.#added.set(key, () => (packing ??= pack()));
    this.additions++;
  }

  async reply({ from, specifier }: CodeRequest): Promise<CodeReply> {
    const common = { addedFiles: [...this.#addedFiles], platform: `${process.platform}-${process.arch}` };
    try {
      const parts = Array.from(this.#added.values(), (pack) => pack());
      const granted = specifier === undefined ? undefined : this.#granted(from, specifier);
      if (granted !== undefined) parts.push(this.#packModule(granted.specifier, granted.from));
      return { ...merge(await Promise.all(parts)), ...common };
    } catch (error) {
      return { ...merge([]), ...common, problem: (error as Error).message };
    }
  }

  /** Returns the module to send. It never contains a path that only the executor has chosen. */
  #granted(from: string, specifier: string): ModuleReference | undefined {
    if (this.#named.has(keyOf(from, specifier))) return { from, specifier };
    // Volley's own code loads its optional peers, and `requireFromPeer` loads a part of one from that peer's manifest.
    const dist = join(distDirectory(), sep);
    const manifest = readManifest(dirname(dist));
    const own = { ...(manifest?.["dependencies"] as object), ...(manifest?.["peerDependencies"] as object) };
    const name = Object.keys(own).find((peer) =>
      from.startsWith(dist) ? peer === packageNameOf(specifier) : from.endsWith(join(sep, peer, "package.json")),
    );
    return name === undefined ? undefined : { from: join(dist, "index.js"), specifier: name };
  }

  readonly #contentsOf = (directory: string): PackageContents => {
    const contents = this.#directoryToContents.get(directory) ?? packageContents(directory);
    this.#directoryToContents.set(directory, contents);
    return contents;
  };

  #packModule(specifier: string, from: string): Promise<Shipment> {
    return once(this.#modules, keyOf(from, specifier), async () => {
      const graph = new ModuleGraph(this.#contentsOf);
      graph.addModule(specifier, from);
      return this.#pack(graph, false);
    });
  }

  async #pack({ packages, files, links, manifests }: ModuleGraph, replaces: boolean): Promise<Shipment> {
    const archives = files.size === 0 ? [] : [{ hash: await this.archives.pack([...files]), replaces }];
    const parts: Shipment[] = [{ archives, links, manifests, nativePackages: [] }];
    // One at a time, to limit the open files and the load on the driver's thread.
    for (const directory of packages)
      parts.push(await once(this.#packages, directory, () => this.#packPackage(directory)));
    return merge(parts);
  }

  async #packPackage(directory: string): Promise<Shipment> {
    const { files } = this.#contentsOf(directory);
    const manifest = readManifest(directory);
    const isNative = manifest?.["cpu"] !== undefined || files.some((file) => NATIVE_FILE.test(file));
    return {
      archives: files.length === 0 ? [] : [{ hash: await this.archives.pack(files), replaces: false }],
      links: {},
      manifests: {},
      nativePackages: isNative ? [manifest?.name ?? directory] : [],
    };
  }
}

/** Code without a file, such as a REPL's, resolves modules from the working directory. */
function evalFile(): string {
  return join(process.cwd(), "volley-eval.js");
}

function keyOf(from: string, specifier: string): string {
  return `${from}\n${specifier}`;
}

function once(cache: Map<string, Promise<Shipment>>, key: string, pack: () => Promise<Shipment>): Promise<Shipment> {
  let packing = cache.get(key);
  if (packing === undefined) {
    packing = pack();
    cache.set(key, packing);
    // The caller reports a failure, and a later request tries again.
    packing.catch(() => cache.delete(key));
  }
  return packing;
}

function merge(parts: readonly Shipment[]): Shipment {
  return {
    archives: parts.flatMap(({ archives }) => archives),
    links: Object.fromEntries(parts.flatMap(({ links }) => Object.entries(links))),
    manifests: Object.fromEntries(parts.flatMap(({ manifests }) => Object.entries(manifests))),
    nativePackages: parts.flatMap(({ nativePackages }) => nativePackages),
  };
}
