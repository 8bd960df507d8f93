/** Finds the modules and environment variables that source code names. The text is scanned, never run. */

import { NODE } from "@volley/engine/closure/envelope-format.js";
import { EnvelopeReader, NodeRef, type Slot } from "@volley/engine/closure/envelope-reader.js";
import { scriptPath } from "../inspector/scripts.js";
import { type CapturedSource, namedVariables } from "./named-variables.js";

/** A module as a file names it. `from` is a path, or "" for code without a file. */
export interface ModuleReference {
  readonly from: string;
  readonly specifier: string;
}

export interface EnvelopeReferences {
  readonly modules: readonly ModuleReference[];
  readonly variables: readonly string[];
}

/** A call whose first argument is a string literal. The first group is the name that the callee starts with. */
const LITERAL_CALL = /(?:(?<![\w$])([\w$]+)(?:\.resolve)?\)?\s*)?\(\s*(?:\/\*.*?\*\/\s*)?(["'`])([^"'`\n]+)\2\s*[,)]/g;
/** A path, or a package name followed by a path that leaves the package. */
const PATH_SPECIFIER = /^(\/|file:)|(^|\/)\.\.?(\/|$)/;
const LOADER_KINDS: ReadonlySet<number> = new Set([NODE.require, NODE.importer, NODE.importMeta]);
/** Comments and other strings are matched too, so that their contents are skipped. */
const IMPORT =
  /\/\/.*|\/\*[\s\S]*?\*\/|(?:\bfrom|\bimport\s*\(?|require\s*\(|(?:require|meta)\.resolve\s*\()\s*(["'`])([^"'`\n]+)\1|"[^"\\\n]*(?:\\.[^"\\\n]*)*"|'[^'\\\n]*(?:\\.[^'\\\n]*)*'/g;
/** A file next to a module: `join(__dirname, "name")` or `new URL("name", import.meta.url)`. */
const ASSET = /\b__dirname\s*,\s*["'`]([^"'`\n]+)["'`]\s*\)|\bURL\(\s*["'`]([^"'`\n]+)["'`]\s*,\s*import\.meta\.url/g;

/** Returns what the functions and values in a closure envelope refer to. */
export function referencesOf(envelope: Uint8Array): EnvelopeReferences {
  const reader = new EnvelopeReader(envelope);
  const modules: ModuleReference[] = [];
  const loadingFiles = new Set<string>();
  for (let id = 0; id < reader.nodeCount; id++) {
    const { kind, strings } = reader.record(id);
    const [first = "", second = ""] = strings;
    if (kind === NODE.module) {
      // A package's entry file is loaded before its inner files.
      for (const specifier of [first, second]) modules.push({ from: scriptPath(second), specifier });
    } else if (LOADER_KINDS.has(kind)) {
      loadingFiles.add(scriptPath(first));
    }
  }
  const sources = capturedSources(reader);
  const isLoader = (slot: Slot) => slot instanceof NodeRef && LOADER_KINDS.has(reader.record(slot.id).kind);
  for (const { text, nameToSlots } of loadingFiles.size > 0 ? sources : []) {
    for (const [, callee = "", , specifier = ""] of text.matchAll(LITERAL_CALL)) {
      // `require` can be passed on under any name, so any call may name a package. Only a real import names a file,
      // or else `readFileSync("./private.key")` would let executors fetch it.
      const isImport = /^(require|\$impor)$/.test(callee) || nameToSlots.get(callee)?.some(isLoader);
      // A captured `require` may come from another file than the function that calls it.
      if (isImport || !PATH_SPECIFIER.test(specifier)) {
        for (const from of loadingFiles) modules.push({ from, specifier });
      }
    }
  }
  return { modules, variables: namedVariables(reader, sources) };
}

function capturedSources(reader: EnvelopeReader): CapturedSource[] {
  const sources = reader.templates.map(({ text, names }) => ({
    text,
    nameToSlots: new Map(names.map((name) => [name, [] as Slot[]])),
  }));
  for (let id = 0; id < reader.nodeCount; id++) {
    const { kind, numbers, slots } = reader.record(id);
    if (kind !== NODE.function && kind !== NODE.class) continue;
    const template = numbers[0]!;
    for (const [index, name] of reader.templates[template]!.names.entries())
      sources[template]!.nameToSlots.get(name)!.push(slots[index]);
  }
  return sources;
}

/** Returns the specifiers that a JavaScript or TypeScript module imports or requires by a literal name. */
export function importsIn(source: string): string[] {
  return [...source.matchAll(IMPORT)].flatMap((match) => match[2] ?? []);
}

/** Returns the paths, relative to a module, of the files that it names for reading. */
export function assetsIn(source: string): string[] {
  return [...source.matchAll(ASSET)].map((match) => match[1] ?? match[2]!);
}
