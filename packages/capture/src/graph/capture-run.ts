/** State shared by all steps of one capture. */

import { types } from "node:util";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import type { NodeDescription } from "@volley/engine/closure/envelope-writer.js";
import { isLibraryName, SETUP_PREFIX } from "@volley/engine/closure/known-values.js";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import type { VolleyError } from "@volley/engine/lib/errors.js";
import { Inspector } from "../inspector/inspector.js";
import { isClass } from "../inspector/reflection.js";
import { scriptPath } from "../inspector/scripts.js";
import type { ModuleRef } from "../modules/module-refs.js";
import { directoryOf } from "../modules/module-refs.js";
import type { CaptureProblem } from "./capture-error.js";
import { captureError } from "./capture-error.js";
import type { CopiedPackages } from "./copied-packages.js";
import type { GraphNode, Link, Referent } from "./graph.js";
import { CaptureGraph, isReferent } from "./graph.js";

/** Exports of Node modules that hold the startup state of the driver's process or thread, and are captured by value. */
const STARTUP_STATE_EXPORTS = new Set([
  "node:process argv",
  "node:worker_threads workerData",
  "node:worker_threads parentPort",
]);

/**
 * How to capture objects that functions access only through named members: in full (`none`), only those members
 * (`members`), or those members with accessors replaced by their values (`values`).
 */
export type PartialCaptureMode = "none" | "members" | "values";

/** A property that the program has added to a built-in object. */
export interface Addition {
  readonly holder: object;
  readonly key: string;
}

export class CaptureRun {
  readonly graph = new CaptureGraph();
  readonly options: CaptureOptions;
  readonly packages: CopiedPackages;
  /** The program's additions to built-in objects and to the enum members of packages that this capture includes. */
  readonly additions = new Map<object, Set<string>>();
  /**
   * The members that functions access on fully captured objects; undefined if an object is used in any other way. See
   * partial-objects.ts.
   */
  readonly accessedMembers = new Map<Referent, Set<string> | undefined>();
  /** The directories of the packages that executors load by name. */
  readonly namedPackages = new Set<string>();
  #inspector: Inspector | undefined;

  /** Whether objects may be captured partially. See partial-objects.ts. */
  readonly allowsPartial: boolean;
  /** Whether accessors defined by packages are replaced by their current values. */
  readonly evaluatesAccessors: boolean;
  /** The changes to built-in objects that are sent although no function names them. */
  readonly implicit: readonly Addition[];

  constructor(
    options: CaptureOptions,
    packages: CopiedPackages,
    parts: PartialCaptureMode,
    implicit: readonly Addition[],
  ) {
    this.packages = packages;
    this.implicit = implicit;
    this.options = options;
    this.allowsPartial = parts !== "none";
    this.evaluatesAccessors = parts === "values";
  }

  /** Opened lazily, because most functions do not need it. */
  get inspector(): Inspector {
    this.#inspector ??= Inspector.open();
    return this.#inspector;
  }

  close(): void {
    this.#inspector?.close();
    this.#inspector = undefined;
  }

  captureError(node: GraphNode, problem: CaptureProblem): VolleyError {
    return captureError(node, problem, this.options);
  }

  /**
   * Serializes `value` as a reference to a module export. Returns the value to bind, which is a placeholder for
   * primitives.
   */
  addModuleReference(value: unknown, ref: ModuleRef, from: GraphNode, step: Link): unknown {
    const { specifier, file, path } = ref;
    const strings = [specifier, file, ...path];
    if (STARTUP_STATE_EXPORTS.has(`${specifier} ${path.join(".")}`)) {
      this.graph.reach(value, from, step);
      return value;
    }
    if (!isReferent(value))
      return this.graph.addSynthetic({ kind: NODE.module, strings, numbers: [-1, -1] }, from, step);
    if (this.graph.has(value) || this.packages.copiesClass(value)) this.graph.reach(value, from, step);
    else this.describeAsModule(this.graph.add(value, from, step), ref);
    return value;
  }

  describeAsModule(node: GraphNode, ref: ModuleRef): void {
    const { value } = node;
    const hasId = !ref.specifier.startsWith("node:") && isClass(value);
    node.description = () => this.moduleDescription(ref, hasId ? this.options.classId(value) : -1);
  }

  /** A library's class gets an id, like any class of a package, so that its instances can be rows. */
  describeAsKnown(node: GraphNode, name: string): void {
    const { value } = node;
    const description = { kind: NODE.known, strings: [name] };
    const hasId = (name.startsWith(SETUP_PREFIX) ? !types.isProxy(value) : isLibraryName(name)) && isClass(value);
    node.description = hasId ? () => ({ ...description, numbers: [this.options.classId(value)] }) : description;
  }

  moduleDescription({ specifier, file, path }: ModuleRef, classId = -1): NodeDescription {
    const directory = directoryOf(specifier, scriptPath(file));
    if (directory !== undefined) this.namedPackages.add(directory);
    const packageId = directory === undefined ? -1 : (this.options.packageId?.(directory) ?? -1);
    return { kind: NODE.module, strings: [specifier, file, ...path], numbers: [classId, packageId] };
  }
}
