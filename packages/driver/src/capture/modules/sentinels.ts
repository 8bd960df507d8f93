/**
 * Finds the private values that a package recognizes by identity, as in `rule === paragraph` or `value !== EMPTY`. A captured
 * instance may hold one. Executors load the package themselves, and it would not recognize a copy.
 */

import { types } from "node:util";
import { identifierName, nodesOf } from "@volley/engine/analysis/syntax.js";
import { VARIABLE_STEP } from "@volley/engine/closure/envelope-format.js";
import { isPlainObject, isReference } from "@volley/engine/lib/values/plain-object.js";
import type { Inspector } from "../inspector/inspector.js";
import { scriptByUrl } from "../inspector/scripts.js";
import type { SourceCode } from "../source/source-code.js";
import type { ModuleRef } from "./module-refs.js";
import { neighbours } from "./package-classes.js";

const MAY_BE_COMPARED = /(?:[=!]=|\bcase\b)\s*([\w$]+)|(?<![\w$.])([\w$]+)(?=\s*[=!]=)/g;
const EQUALITY = /^[=!]==?$/;

interface Candidate {
  readonly name: string;
  readonly code: SourceCode;
  readonly ref: ModuleRef;
}

const searchedUrls = new Set<string>();
const valueToCandidates = new Map<unknown, readonly Candidate[]>();
const codeToNames = new WeakMap<SourceCode, ReadonlySet<string | undefined>>();

/** Notes the variables of the file that defines a package's function or class, for `sentinelRef`. */
export function searchForSentinels(fn: Function, url: string, inspector: Inspector): void {
  const code = searchedUrls.has(url) ? undefined : scriptByUrl(url)?.code;
  if (code === undefined) return;
  searchedUrls.add(url);
  const names = new Set(Array.from(code.text.matchAll(MAY_BE_COMPARED), ([, right, left]) => right ?? left));
  for (const [exported, { specifier, file, path }] of neighbours(fn, url, inspector)) {
    if (!code.text.includes(Function.prototype.toString.call(exported))) continue;
    for (const { description, object } of inspector.functionSnapshot(exported).scopes) {
      for (const name of description === "Global" ? [] : Object.keys(object).filter((key) => names.has(key))) {
        // An inner variable hides an outer one.
        names.delete(name);
        const value: unknown = Object.getOwnPropertyDescriptor(object, name)?.value;
        if (!holdsNoState(value)) continue;
        const ref = { specifier, file, path: [...path, VARIABLE_STEP + name] };
        valueToCandidates.set(value, [...(valueToCandidates.get(value) ?? []), { name, code, ref }]);
      }
    }
    return;
  }
}

/** Returns the variable under which every process has this value, if its package compares it. */
export function sentinelRef(value: object | symbol): ModuleRef | undefined {
  const candidates = valueToCandidates.get(value);
  if (candidates === undefined || !holdsNoState(value)) return undefined;
  return candidates.find(({ name, code }) => comparedConstantsOf(code).has(name))?.ref;
}

/** A reference would lose what the driver has written to the value. */
function holdsNoState(value: unknown): boolean {
  if (typeof value === "symbol") return Symbol.keyFor(value) === undefined && !value.description?.startsWith("Symbol.");
  if (!isReference(value) || types.isProxy(value)) return false;
  if (typeof value !== "function" && !Array.isArray(value) && !isPlainObject(value)) return false;
  const members = Object.values(Object.getOwnPropertyDescriptors(value)).filter(({ enumerable }) => enumerable);
  return members.every((member) => member.writable === false && !isReference(member.value));
}

function comparedConstantsOf(code: SourceCode): ReadonlySet<string | undefined> {
  const known = codeToNames.get(code);
  if (known !== undefined) return known;
  const names = new Set<string | undefined>();
  const nodes = code.tree === undefined ? [] : [...nodesOf(code.tree.root)];
  for (const node of nodes) {
    if (node.type === "SwitchCase") names.add(identifierName(node.test));
    if (node.type === "BinaryExpression" && EQUALITY.test(node.operator))
      names.add(identifierName(node.left)).add(identifierName(node.right));
  }
  for (const node of nodes) {
    if (node.type === "AssignmentExpression") names.delete(identifierName(node.left));
  }
  codeToNames.set(code, names);
  return names;
}
