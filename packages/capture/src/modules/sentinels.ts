/**
 * Finds the private values that a package recognizes by identity, as in `rule === paragraph` or `value !== EMPTY`. A captured
 * instance may hold one. Executors load the package themselves, and it would not recognize a copy.
 */

import { types } from "node:util";
import type { Span } from "@volley/engine/analysis/name-use.js";
import { nodesOf } from "@volley/engine/analysis/syntax.js";
import { VARIABLE_STEP } from "@volley/engine/closure/envelope-format.js";
import { ownValue } from "@volley/engine/lib/values/own-value.js";
import { isPlainObject, isReference } from "@volley/engine/lib/values/plain-object.js";
import type { Inspector } from "../inspector/inspector.js";
import { scriptByUrl } from "../inspector/scripts.js";
import type { SourceCode } from "../source/source-code.js";
import type { ModuleRef } from "./module-refs.js";
import { neighbours } from "./package-classes.js";

const MAY_BE_COMPARED = /(?:[=!]=|\bcase\b)\s*([\w$]+)|(?<![\w$.])([\w$]+)(?=\s*[=!]=)/g;
/** A member such as `util.EMPTY`. Any file may assign to a member, so only its name shows that it is a constant. */
const COMPARED_MEMBER =
  /(?:[=!]=|\bcase\b)\s*([\w$]+\.[A-Z][A-Z\d_]+)\b|(?<![\w$.])([\w$]+\.[A-Z][A-Z\d_]+)(?=\s*[=!]=)/g;
const EQUALITY = /^[=!]==?$/;

interface Candidate {
  readonly name: string;
  readonly code: SourceCode;
  /** The exported function in whose scope the name was found. */
  readonly span: Span;
  readonly ref: ModuleRef;
}

const searchedUrls = new Set<string>();
const valueToCandidates = new Map<unknown, readonly Candidate[]>();
const codeToOffsets = new WeakMap<SourceCode, ReadonlySet<number>>();

/** Notes the variables of the file that defines a package's function or class, for `sentinelRef`. */
export function searchForSentinels(fn: Function, url: string, inspector: Inspector): void {
  const code = searchedUrls.has(url) ? undefined : scriptByUrl(url)?.code;
  if (code === undefined) return;
  searchedUrls.add(url);
  const matches = [...code.text.matchAll(MAY_BE_COMPARED), ...code.text.matchAll(COMPARED_MEMBER)];
  const names = new Set(matches.map(([, right, left = ""]) => right ?? left));
  for (const [exported, { specifier, file, path }] of neighbours(fn, url, inspector)) {
    const text = Function.prototype.toString.call(exported);
    const start = code.text.indexOf(text);
    if (start < 0) continue;
    const span = { start, end: start + text.length };
    for (const { description, object } of inspector.functionSnapshot(exported).scopes) {
      for (const name of description === "Global" ? [] : names) {
        const [variable = "", ...members] = name.split(".");
        if (!Object.hasOwn(object, variable)) continue;
        // An inner variable hides an outer one.
        names.delete(name);
        const value = [variable, ...members].reduce<unknown>(ownValue, object);
        if (!holdsNoState(value)) continue;
        const ref = { specifier, file, path: [...path, VARIABLE_STEP + variable, ...members] };
        valueToCandidates.set(value, [...(valueToCandidates.get(value) ?? []), { name, code, span, ref }]);
      }
    }
    return;
  }
}

/** Returns the variable under which every process has this value, if its package compares it. */
export function sentinelRef(value: object | symbol): ModuleRef | undefined {
  const candidates = valueToCandidates.get(value);
  if (candidates === undefined || !holdsNoState(value)) return undefined;
  return candidates.find(isComparedConstant)?.ref;
}

/** A reference would lose what the driver has written to the value. */
function holdsNoState(value: unknown): boolean {
  if (typeof value === "symbol") return Symbol.keyFor(value) === undefined && !value.description?.startsWith("Symbol.");
  if (!isReference(value) || types.isProxy(value)) return false;
  if (typeof value !== "function" && !Array.isArray(value) && !isPlainObject(value)) return false;
  const members = Object.values(Object.getOwnPropertyDescriptors(value)).filter(({ enumerable }) => enumerable);
  return members.every((member) => member.writable === false && !isReference(member.value));
}

/** Minified code uses the same name for many variables, so only the uses of this one count. */
function isComparedConstant({ name, code, span }: Candidate): boolean {
  if (name.includes(".")) return true;
  const uses = code.variables.constantAround(name, span)?.references ?? [];
  return uses.some(({ identifier }) => comparedOffsetsOf(code).has(identifier.range?.[0]));
}

function comparedOffsetsOf(code: SourceCode): ReadonlySet<number | undefined> {
  const known = codeToOffsets.get(code);
  if (known !== undefined) return known;
  const operands = (code.tree === undefined ? [] : [...nodesOf(code.tree.root)]).flatMap((node) => {
    if (node.type === "SwitchCase") return node.test ?? [];
    return node.type === "BinaryExpression" && EQUALITY.test(node.operator) ? [node.left, node.right] : [];
  });
  const offsets = new Set(operands.filter(({ type }) => type === "Identifier").map(({ start }) => start));
  codeToOffsets.set(code, offsets);
  return offsets;
}
