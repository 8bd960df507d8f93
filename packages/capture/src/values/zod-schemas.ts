/**
 * Serializes zod 4 schemas. A schema holds dozens of functions, and its class hundreds. Only its class reference and
 * definition are serialized, and the executor's copy of zod rebuilds the schema from them, as `clone` does.
 */

import { NODE } from "@volley/engine/closure/envelope-format.js";
import { zodRegistry } from "@volley/engine/closure/zod-schemas.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode } from "../graph/graph.js";
import { namedClass } from "../graph/package-references.js";
import { urlOf } from "../inspector/function-urls.js";
import { entryRef, exportsOfFile, type ModuleRef } from "../modules/module-refs.js";

interface Internals {
  readonly constr: Function;
  readonly def: object;
  readonly bag?: { readonly Class?: unknown };
  readonly check?: unknown;
}

/**
 * Returns false if the value is not a schema, or if zod itself is serialized by value (it is bundled, or the program
 * has configured it).
 */
export function captureZodSchema(run: CaptureRun, node: GraphNode, value: object): boolean {
  const internals = internalsOf(value);
  if (internals === undefined) return false;
  const { constr, def, bag, check } = internals;
  const ref = namedClass(run.packages, constr, urlOf(run, constr));
  if (ref === undefined) return false;
  const schemaClass = run.graph.addSynthetic(run.moduleDescription(ref), node, { kind: "silent" });
  run.graph.reach(def, node, { kind: "silent" });
  const described = zodRegistry()?.get(value);
  run.graph.reach(described, node, { kind: "silent" });
  // `z.instanceof` sets these after the constructor has run. Readers and writers find the column's type by the class.
  const added = bag?.Class === undefined ? undefined : { bag, check };
  run.graph.reach(added, node, { kind: "silent" });
  const compiler = compilerBeside(constr);
  const compile = compiler && run.graph.addSynthetic(run.moduleDescription(compiler), node, { kind: "silent" });
  node.description = { kind: NODE.schema, slots: [schemaClass, def, described, added, compile, ...schemasIn(def)] };
  node.hard = [schemaClass];
  return true;
}

const classToCompiler = new WeakMap<Function, ModuleRef | undefined>();

/** Finds `z.compile` in the module that the user has imported a schema's class from. Older versions lack it. */
function compilerBeside(schemaClass: Function): ModuleRef | undefined {
  if (!classToCompiler.has(schemaClass)) {
    const entry = entryRef(schemaClass);
    const exported = Array.from((entry && exportsOfFile(entry.specifier))?.values() ?? []);
    classToCompiler.set(
      schemaClass,
      exported.find(({ path }) => path.at(-1) === "compile"),
    );
  }
  return classToCompiler.get(schemaClass);
}

function internalsOf(value: object): Internals | undefined {
  const internals = (Object.getOwnPropertyDescriptor(value, "_zod")?.value ?? {}) as Partial<Internals>;
  const { constr, def } = internals;
  if (typeof constr !== "function" || typeof def !== "object") return undefined;
  // Excludes user subclasses, and checks whose function was attached after construction.
  if (Object.getPrototypeOf(value) !== constr.prototype || constr.name === "$ZodCheck") return undefined;
  return internals as Internals;
}

/** Finds the nested schemas, which must be complete before this one is built, unless they are recursive. */
function schemasIn(def: object): object[] {
  const found: object[] = [];
  const seen = new Set<unknown>([def]);
  for (const holder of seen) {
    for (const { value } of Object.values(Object.getOwnPropertyDescriptors(holder as object))) {
      if (typeof value !== "object" || value === null) continue;
      if (internalsOf(value) !== undefined) found.push(value);
      else if (Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype) seen.add(value);
    }
  }
  return found;
}
