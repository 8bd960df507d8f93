/** The information collected about a function or class that is serialized by value. */

import type { FunctionAnalysis } from "@volley/engine/analysis/function-analysis.js";
import { isOwnFile, isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import type { FunctionSnapshot, ScopeSnapshot } from "../inspector/inspector.js";
import type { Script, SourceLocation } from "../inspector/scripts.js";
import { scriptPath } from "../inspector/scripts.js";

/** A captured variable. */
export interface Binding {
  readonly name: string;
  /** The variable's value, or the cell's placeholder if the variable is stored in a cell. */
  value: unknown;
  /** Undefined for bindings that are not variables (`this`, `import`). */
  readonly scope: VariableScope | undefined;
  /** The function assigns to it. */
  readonly isAssigned: boolean;
  isCell: boolean;
  /** The variable is a property that the program has added to the global object. */
  readonly isGlobal?: boolean;
}

export interface VariableScope {
  readonly snapshot: ScopeSnapshot;
  /** Depth from the outermost scope, which is the same for all closures from one source location. */
  readonly height: number;
  readonly scriptId: string;
}

export interface FunctionCapture {
  readonly fn: Function;
  readonly text: string;
  readonly analysis: FunctionAnalysis;
  readonly snapshot: FunctionSnapshot | undefined;
  readonly script: Script | undefined;
  readonly definedAt: SourceLocation;
  readonly strict: boolean;
  readonly bindings: Binding[];
  dropOwnName: boolean;
  /** The method's home object, once it has been reached. Only needed if the method uses `super`. */
  home: object | undefined;
  /** Set if the function is a member of a captured class, in which case it is created with the class. */
  member:
    | { readonly owner: Function; readonly key: PropertyKey; readonly which: number; readonly isStatic: boolean }
    | undefined;
  /** The enclosing class whose private names the function uses. */
  nestedIn: Function | undefined;
  /** Classes need a class id, so that rows can refer to them. */
  isClass: boolean;
}

/** Whether the source (or the factory, if the source is anonymous) already produces the function's current `name`. */
export function hasOwnName({ fn, analysis, dropOwnName }: FunctionCapture): boolean {
  const descriptor = Object.getOwnPropertyDescriptor(fn, "name");
  const written = dropOwnName ? undefined : analysis.parsed?.node.id?.name;
  if (written !== undefined && written !== descriptor?.value) return false;
  return typeof descriptor?.value === "string" && descriptor.configurable === true && descriptor.enumerable === false;
}

/** Whether a function is the user's own, and neither a package's nor Volley's. */
export function isOfProgram({ definedAt: { file } }: FunctionCapture): boolean {
  return !isPackageFile(file) && !isOwnFile(scriptPath(file));
}
