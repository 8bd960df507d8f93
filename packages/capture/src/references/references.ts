/** Finds the modules and the environment variables that the functions and values of an envelope refer to. */

import { calleeOf, nameOf } from "@volley/engine/analysis/member-names.js";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import { EnvelopeReader, NodeRef, type NodeValue } from "@volley/engine/closure/envelope-reader.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { PLACEHOLDER } from "../factories/factory-source.js";
import { scriptPath } from "../inspector/scripts.js";
import { type Answer, answerOf, evenIfIncomplete } from "../source/answer.js";
import {
  builtinMember,
  type EnvironmentValue,
  PROCESS_MODULE,
  UNNAMED_VARIABLES,
} from "../source/environment-reads.js";
import { loadAt, stringOf } from "../source/module-loads.js";
import { COMPUTED_MODULES, SourceCode } from "../source/source-code.js";

/** A module as a file names it. `from` is a path, or "" for code without a file. */
export interface ModuleReference {
  readonly from: string;
  readonly specifier: string;
}

/** What the copied functions of a package compute does not make an answer incomplete. The package is not the user's to change. */
export interface EnvelopeReferences {
  readonly modules: Answer<ModuleReference>;
  readonly variables: Answer<string>;
}

/** The factory of a function, and the values that each of its captured variables has in an envelope. */
interface Factory {
  readonly code: SourceCode;
  readonly isOfPackage: boolean;
  readonly bindings: [name: string, value: NodeValue][];
}

/** A path, or a package name followed by a path that leaves the package. */
const PATH_SPECIFIER = /^(\/|file:)|(^|\/)\.\.?(\/|$)/;
const LOADER_KINDS: ReadonlySet<number> = new Set([NODE.require, NODE.importer, NODE.importMeta]);

export function referencesOf(envelope: Uint8Array): EnvelopeReferences {
  const reader = new EnvelopeReader(envelope);
  const factories = reader.templates.map(
    ({ text, file }): Factory => ({
      code: SourceCode.ofFunction(text),
      isOfPackage: isPackageFile(file),
      bindings: [],
    }),
  );
  for (let id = 0; id < reader.nodeCount; id++) {
    const { kind, numbers: [template = 0] = [], slots } = reader.record(id);
    if (kind !== NODE.function && kind !== NODE.class) continue;
    for (const [index, name] of reader.templates[template]?.names.entries() ?? [])
      factories[template]?.bindings.push([name, slots[index]]);
  }
  return { modules: modulesOf(reader, factories), variables: variablesOf(reader, factories) };
}

function modulesOf(reader: EnvelopeReader, factories: readonly Factory[]): Answer<ModuleReference> {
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
  let unknown: string | undefined;
  for (const factory of loadingFiles.size > 0 ? factories : []) {
    const specifiers = specifiersIn(factory, reader);
    if (!("all" in specifiers) && !factory.isOfPackage) unknown = specifiers.unknown;
    // A captured `require` may come from another file than the function that calls it.
    for (const specifier of evenIfIncomplete(specifiers)) {
      for (const from of loadingFiles) modules.push({ from, specifier });
    }
  }
  return answerOf(modules, unknown);
}

/** Unlike in a module, the captured values tell which names are loaders. */
function specifiersIn({ code, bindings }: Factory, reader: EnvelopeReader): Answer<string> {
  const isLoader = (slot: NodeValue) => slot instanceof NodeRef && LOADER_KINDS.has(reader.record(slot.id).kind);
  const loaders = ["require", PLACEHOLDER.import, ...bindings.flatMap(([name, slot]) => (isLoader(slot) ? name : []))];
  let unknown: string | undefined;
  const found = code.collect((node, tree) => {
    if (node.type !== "CallExpression") return undefined;
    const callee = calleeOf(node);
    const specifier = stringOf(node.arguments[0]);
    const loads = loaders.includes(nameOf(callee)) || loadAt(node, tree) !== undefined;
    if (loads && specifier === undefined) unknown = COMPUTED_MODULES;
    const resolves = callee.type === "MemberExpression" && loaders.includes(nameOf(callee.object));
    // `require` can be passed on under any name, so any call may name a package. Only a real import names a file,
    // or else `readFileSync("./private.key")` would let executors fetch it.
    return loads || resolves || !PATH_SPECIFIER.test(specifier ?? "") ? specifier || undefined : undefined;
  });
  return "all" in found ? answerOf(found.all, unknown) : found;
}

function variablesOf(reader: EnvelopeReader, factories: readonly Factory[]): Answer<string> {
  const named = (pairs: readonly (readonly [string, NodeValue])[]) =>
    pairs.flatMap(([name, slot]) => valuesOf(reader, slot).map((value) => [name, value] as const));
  const properties: (readonly [string, EnvironmentValue])[] = [];
  let isInCollection = false;
  for (let id = 0; id < reader.nodeCount; id++) {
    const { kind, keys, values, slots } = reader.record(id);
    // The source reads a cell as `name.v`.
    if (kind === NODE.cell) properties.push(...named([["v", slots[0]]]));
    for (const [index, key] of keys.entries()) properties.push(...named([[key, values[index]]]));
    if (kind === NODE.array || kind === NODE.map)
      isInCollection ||= slots.some((slot) => valuesOf(reader, slot).includes("env"));
  }
  const readsOf = (some: readonly Factory[]) =>
    SourceCode.environmentReads(
      some.map(({ code, bindings }) => ({ code, captured: named(bindings) })),
      properties,
    );
  const all = readsOf(factories);
  const own = "all" in all ? all : readsOf(factories.filter(({ isOfPackage }) => !isOfPackage));
  if (isInCollection) return answerOf(evenIfIncomplete(all), UNNAMED_VARIABLES);
  return answerOf(evenIfIncomplete(all), "all" in own ? undefined : own.unknown);
}

function valuesOf(reader: EnvelopeReader, slot: NodeValue): readonly EnvironmentValue[] {
  if (!(slot instanceof NodeRef)) return [];
  const { kind, strings } = reader.record(slot.id);
  const follow = (start: EnvironmentValue, path: readonly string[]) =>
    path.reduce((values, key) => values.flatMap((value) => builtinMember(value, key)), [start]);
  if (kind === NODE.global) return follow("global", strings);
  return kind === NODE.module && PROCESS_MODULE.test(strings[0] ?? "") ? follow("process", strings.slice(2)) : [];
}
