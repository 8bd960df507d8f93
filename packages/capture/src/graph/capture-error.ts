/** Builds the error for an unserializable value, with the variable, path, source line and a hint on how to fix it. */

import type { CaptureOptions } from "@volley/engine/closure/types.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import type { ErrorCode, UserPlace } from "@volley/engine/lib/errors.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { PLACEHOLDER } from "../factories/factory-source.js";
import { descriptorOf } from "../inspector/reflection.js";
import { mapPosition } from "../inspector/source-position.js";
import { isBundle } from "../modules/user-sources.js";
import type { GraphNode } from "./graph.js";
import { isReferent } from "./graph.js";

export interface CaptureProblem {
  readonly code?: ErrorCode;
  /** What it is: "a promise", "a Socket (node:net)". */
  readonly what: string;
  /** A one-sentence hint. */
  readonly hint: string;
  readonly cause?: unknown;
}

/** Returns the error for a node that cannot be serialized. */
export function captureError(node: GraphNode, problem: CaptureProblem, options: CaptureOptions): VolleyError {
  const trail = capturePathOf(node);
  const site = options.describe(trail.root);
  const place = trail.owner === undefined ? undefined : locationOf(trail.owner);
  const where: UserPlace = place ?? { file: site.file, line: site.line, column: site.column };
  const own =
    trail.ownerName === undefined || trail.isRootFunction
      ? `the function passed to ${site.operator}`
      : `\`${trail.ownerName}\` (used by the function passed to ${site.operator})`;
  const given = `the value passed to ${site.operator}`;
  const subject = trail.path === "" ? given : `\`${trail.path}\`${trail.owner === undefined ? ` of ${given}` : ""}`;
  const within = trail.within === undefined ? "which" : `whose ${trail.within}`;
  const at = where.file === "" ? "" : ` at ${where.file}:${where.line}:${where.column}`;
  const hint = bundleHint(node, problem) ?? memberAccessHint(trail) ?? problem.hint;
  const message =
    trail.path === "" || trail.owner === undefined
      ? `${subject} is ${problem.what} and cannot be sent to an executor${at}. ${hint}`
      : `${own}${at} captures ${subject}, ${within} is ${problem.what} and cannot be sent to an executor. ${hint}`;
  return new VolleyError(problem.code ?? "CLOSURE_CAPTURE", message, {
    ...(problem.cause === undefined ? {} : { cause: problem.cause }),
    details: {
      operator: site.operator,
      ...(where.file === "" ? {} : { place: where }),
      ...(trail.variable === undefined ? {} : { variable: trail.variable }),
      ...(trail.path === "" ? {} : { path: trail.path }),
    },
  });
}

const KEEP_EXTERNAL =
  "Keep the packages that tasks use out of the bundle (Next.js: serverExternalPackages; esbuild and webpack: external)";

/** A package in a bundle is copied like the user's own code, which fails for most clients. */
function bundleHint(failed: GraphNode, { what }: CaptureProblem): string | undefined {
  let name: string | undefined;
  let functions: number = 0;
  for (let node = failed.from; node !== undefined; node = node.from) {
    const { fn } = node;
    if (fn === undefined || isPackageFile(fn.definedAt.file) || !isBundle(fn.script?.source ?? "")) continue;
    functions++;
    // The last one is nearest to the user's function.
    name = /.*node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/.exec(locationOf(node)?.file ?? "")?.[1] ?? name;
  }
  if (name !== undefined) return `It belongs to ${name}, which is bundled. ${KEEP_EXTERNAL}.`;
  const isLoader = /\(require,/.test(what);
  return functions > (isLoader ? 0 : 1)
    ? `It may belong to a bundled package, or to the bundler's own import(). ${KEEP_EXTERNAL}.`
    : undefined;
}

interface CapturePath {
  readonly root: number;
  readonly variable: string | undefined;
  readonly path: string;
  readonly owner: GraphNode | undefined;
  readonly ownerName: string | undefined;
  readonly isRootFunction: boolean;
  /** The value's path inside a package's function, if the user's variable holds such a function. */
  readonly within: string | undefined;
}

/** Traces the path from the user function that captures the variable to the value. */
function capturePathOf(node: GraphNode): CapturePath {
  let path = "";
  let variable: string | undefined;
  let owner: GraphNode | undefined;
  let within: string | undefined;
  let root = 0;
  for (let at: GraphNode | undefined = node; at !== undefined; at = at.from) {
    if (at.step.kind === "root") root = at.step.index;
    if (owner !== undefined) continue;
    path = formatStep(at.step) + path;
    if (at.step.kind !== "variable") continue;
    variable = at.step.name;
    if (at.from !== undefined && isPackageFile(at.from.fn?.definedAt.file ?? "") && at.from.step.kind !== "root") {
      within ??= `\`${path}\` (${formatLocation(at.from)})`;
      path = "";
    } else {
      owner = at.from;
    }
  }
  const fn = owner?.fn?.fn;
  return {
    root,
    variable,
    path,
    owner,
    ownerName: fn?.name || undefined,
    isRootFunction: owner?.step.kind === "root",
    within,
  };
}

/** Returns a hint for a function that only reads `this.rate` but captures all of `this`, including the failing node. */
export function hintOf(node: GraphNode): string | undefined {
  return memberAccessHint(capturePathOf(node));
}

/** A function that only reads `req.id` captures all of `req`, unless the member is first copied to a variable. */
function memberAccessHint({ owner, variable, path, within }: CapturePath): string | undefined {
  if (variable === undefined || within !== undefined || path.length === variable.length) return undefined;
  const { free, info } = owner?.fn?.analysis ?? {};
  const read =
    variable === "this"
      ? info?.thisMembers
      : free?.names.get(variable)?.map((use) => (use.memberCalled ? undefined : use.member));
  const culprit = /^\.([\p{L}_$#][\p{L}\p{N}_$]*)/u.exec(path.slice(variable.length))?.[1];
  if (read === undefined || read.length === 0 || culprit === undefined) return undefined;
  if (read.some((member) => member === undefined || String(member) === culprit)) return undefined;
  const [first = ""] = read;
  const name = variable === "this" ? PLACEHOLDER.this : variable;
  const object = owner?.fn?.bindings.find((binding) => binding.name === name)?.value;
  // A method may be using the unserializable member.
  if (isReferent(object) && typeof descriptorOf(object as object, String(first))?.value === "function")
    return undefined;
  const shown = typeof first === "number" ? `${variable}[${first}]` : `${variable}.${first}`;
  return `The function only reads \`${shown}\`: assign it to a variable outside the function and use that variable.`;
}

function formatLocation(node: GraphNode): string {
  const place = locationOf(node);
  return place === undefined ? "in a package" : `at ${place.file}:${place.line}:${place.column}`;
}

function formatStep(step: GraphNode["step"]): string {
  switch (step.kind) {
    case "variable":
      return step.name;
    case "property":
      return formatProperty(step.key);
    case "element":
      return `[${step.index}]`;
    case "entry":
      return `.get(${formatKey(step.key)})`;
    default:
      return "";
  }
}

function formatProperty(key: PropertyKey): string {
  if (typeof key === "symbol") return `[${String(key)}]`;
  return /^[\p{L}_$#][\p{L}\p{N}_$]*$/u.test(String(key)) ? `.${String(key)}` : `[${JSON.stringify(key)}]`;
}

function formatKey(key: unknown): string {
  return typeof key === "string"
    ? JSON.stringify(key)
    : typeof key === "object" || typeof key === "function"
      ? "..."
      : String(key);
}

function locationOf(node: GraphNode): UserPlace | undefined {
  const place = node.fn?.definedAt;
  if (place === undefined || place.file === "") return undefined;
  return mapPosition(place.file, place.line + 1, place.column + 1);
}
