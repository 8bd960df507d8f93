/**
 * The last step in capturing a function or class: builds the source and arguments of its factory, once the node order
 * is known.
 */

import type { Template } from "@volley/engine/closure/envelope-format.js";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import type { EnvelopeWriter, NodeDescription, SpecialDescription } from "@volley/engine/closure/envelope-writer.js";
import { assert } from "@volley/engine/lib/assert.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import type { ClassMember, ClassOutline } from "../factories/class-source.js";
import { classFactory } from "../factories/class-source.js";
import { type FactoryRequest, type FactorySource, functionFactory, PLACEHOLDER } from "../factories/factory-source.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { Binding, FunctionCapture } from "../graph/function-capture.js";
import type { GraphNode, Referent } from "../graph/graph.js";
import { isReferent } from "../graph/graph.js";
import { isInspectorOpen } from "../inspector/is-debugged.js";
import { scriptByUrl } from "../inspector/scripts.js";
import { parentOf, type SourceMember } from "./class-nodes.js";

/** The additional information needed to describe a class. */
export interface ClassDetails {
  readonly outline: ClassOutline;
  readonly members: readonly SourceMember[];
  readonly staticPrivates: readonly unknown[];
  /** Functions that must be created inside the class body. */
  readonly nested: GraphNode[];
}

export interface FunctionExtras {
  readonly special: readonly SpecialDescription[];
  readonly prototype: object | null | undefined;
  readonly closed: number | undefined;
  readonly details: ClassDetails | undefined;
}

/** A value that must exist when the factory is called, and the name of its parameter. */
interface FactoryArgument {
  readonly name: string;
  readonly value: unknown;
}

/** Sets the function's hard dependencies (must be created first) and soft ones (preferably created first). */
export function setDependencies(
  run: CaptureRun,
  node: GraphNode,
  capture: FunctionCapture,
  extras: FunctionExtras | undefined,
): void {
  if (capture.member !== undefined) {
    run.graph.reach(capture.member.owner, node, { kind: "silent" });
    const needed: unknown[] = [capture.member.owner, capture.member.key];
    node.hard = needed.filter(isReferent);
    return;
  }
  const fixed: unknown[] = fixedValues(run, node, capture, extras).map(({ value }) => value);
  if (extras?.prototype !== undefined) fixed.push(extras.prototype);
  if (capture.nestedIn !== undefined) fixed.push(capture.nestedIn);
  node.hard = fixed.filter(isReferent);
  node.soft = capture.bindings
    .map(({ value }) => value)
    .filter((value): value is Referent => isReferent(value) && value !== capture.fn);
}

function fixedValues(
  run: CaptureRun,
  node: GraphNode,
  capture: FunctionCapture,
  extras: FunctionExtras | undefined,
): FactoryArgument[] {
  const { info, free, parsed } = capture.analysis;
  const fixed: FactoryArgument[] = [];
  const details = extras?.details;
  if (details !== undefined && extras !== undefined) {
    if (details.outline.hasHeritage) fixed.push({ name: PLACEHOLDER.parent, value: parentOf(capture.fn) });
    for (const [member, name] of computedKeys(run, node, capture, extras)) {
      fixed.push({ name, value: keyOf(details, member) });
    }
    return fixed;
  }
  if (free !== undefined && free.privateNames.size > 0 && capture.nestedIn === undefined) {
    throw run.captureError(node, {
      what: `a function that uses the private name #${[...free.privateNames][0]} outside its class`,
      hint: "Capture the object or the class instead of the function alone.",
    });
  }
  if (info.usesSuper) {
    if (capture.home === undefined) {
      throw run.captureError(node, {
        what: "a method that uses `super` and is detached from its object",
        hint: "Capture the object, and call the method on it.",
      });
    }
    fixed.push({ name: PLACEHOLDER.home, value: Object.getPrototypeOf(capture.home) as unknown });
    if (info.kind === "arrow")
      fixed.push({ name: PLACEHOLDER.this, value: bindingOf(capture, PLACEHOLDER.this)?.value });
  }
  if (parsed?.key?.computed === true) fixed.push({ name: PLACEHOLDER.key, value: keyFromName(capture.fn.name) });
  return fixed;
}

function bindingOf(capture: FunctionCapture, name: string): Binding | undefined {
  return capture.bindings.find((binding) => binding.name === name);
}

/** Derives a method's property key from its name, such as "[Symbol.iterator]" or "get size". */
function keyFromName(name: string): string | symbol {
  const plain = name.replace(/^(get|set) /, "");
  const found = /^\[Symbol\.(\w+)\]$/.exec(plain);
  const symbol = found === null ? undefined : (Symbol as unknown as Record<string, unknown>)[found[1]!];
  return typeof symbol === "symbol" ? symbol : plain;
}

/** Maps each computed member to the name of the factory parameter that supplies its key. */
function computedKeys(
  run: CaptureRun,
  node: GraphNode,
  capture: FunctionCapture,
  extras: FunctionExtras,
): Map<ClassMember, string> {
  const keys = new Map<ClassMember, string>();
  const { details } = extras;
  for (const member of details?.outline.members ?? []) {
    if (details === undefined || member.computed === undefined || (member.kind === "field" && member.isStatic))
      continue;
    if (keyOf(details, member) === undefined) {
      const key = capture.text.slice(member.computed.start, member.computed.end);
      const isField = member.kind === "field";
      throw run.captureError(node, {
        what: `the class ${capture.fn.name}, whose ${isField ? "instance field" : "member"} [${key}] has a computed name`,
        hint: isField
          ? `Assign the field in the constructor instead (this[${key}] = ...), or give it a fixed name.`
          : "Give the member a fixed name, or do not replace it after the class is defined.",
      });
    }
    keys.set(member, `$volleyKey${keys.size}`);
  }
  return keys;
}

function keyOf({ members }: ClassDetails, member: ClassMember): PropertyKey | undefined {
  return members.find((found) => found.member === member)?.key;
}

type ExtrasOf = (node: GraphNode) => FunctionExtras | undefined;

/** A factory's inputs: values passed at once, values bound later, and the names that refer to the function itself. */
interface FactoryInputs {
  readonly early: readonly FactoryArgument[];
  readonly late: readonly FactoryArgument[];
  readonly selfNames: readonly string[];
}

export function describeFunction(
  run: CaptureRun,
  node: GraphNode,
  capture: FunctionCapture,
  extrasOf: ExtrasOf,
  writer: EnvelopeWriter,
): NodeDescription {
  if (capture.member !== undefined) {
    const { owner, key, which, isStatic } = capture.member;
    return { kind: NODE.member, numbers: [which, isStatic ? 1 : 0], slots: [owner, key] };
  }
  const extras = extrasOf(node);
  const inputs = factoryInputsOf(run, node, capture, extras);
  const slots = [...inputs.early, ...inputs.late].map(({ value }) => value);
  const shared = {
    ...(extras !== undefined && extras.special.length > 0 ? { special: extras.special } : {}),
    ...(extras?.prototype === undefined ? {} : { prototype: extras.prototype }),
    ...(extras?.closed === undefined ? {} : { closed: extras.closed }),
  };
  if (capture.nestedIn !== undefined) {
    const index = extrasOf(run.graph.node(capture.nestedIn))?.details?.nested.indexOf(node) ?? -1;
    return { kind: NODE.nested, numbers: [index, inputs.late.length], slots: [capture.nestedIn, ...slots], ...shared };
  }
  const template = writer.template(createTemplate(run, node, capture, extrasOf, inputs));
  const classId = capture.isClass || isInstantiated(run, capture.fn) ? run.options.classId(capture.fn) : -1;
  const details = extras?.details;
  if (details === undefined) return { kind: NODE.function, numbers: [template, classId], slots, ...shared };
  return {
    kind: NODE.class,
    numbers: [template, classId, details.staticPrivates.length],
    slots: [...slots, ...details.staticPrivates],
    ...shared,
  };
}

function factoryInputsOf(
  run: CaptureRun,
  node: GraphNode,
  capture: FunctionCapture,
  extras: FunctionExtras | undefined,
): FactoryInputs {
  const fixed = fixedValues(run, node, capture, extras);
  const fixedNames = new Set(fixed.map(({ name }) => name));
  const variables = capture.bindings.filter(({ name }) => !fixedNames.has(name));
  const isSelf = ({ value, isAssigned, isCell }: Binding): boolean => value === capture.fn && !isAssigned && !isCell;
  const isLate = ({ value }: Binding): boolean => isReferent(value) && run.graph.numberOf(value) >= node.number;
  return {
    early: [...variables.filter((binding) => !isSelf(binding) && !isLate(binding)), ...fixed],
    late: variables.filter((binding) => !isSelf(binding) && isLate(binding)),
    selfNames: variables.filter(isSelf).map(({ name }) => name),
  };
}

/** Whether a function is a class of the program itself, and not of a package that is copied. */
export function isOwnClass(run: CaptureRun, { fn, isClass, nestedIn, definedAt }: FunctionCapture): boolean {
  return (isClass || isInstantiated(run, fn)) && nestedIn === undefined && !isPackageFile(definedAt.file);
}

/** Detects an ES5-style class: a function whose prototype is captured. */
function isInstantiated(run: CaptureRun, fn: Function): boolean {
  const prototype: unknown = Object.getOwnPropertyDescriptor(fn, "prototype")?.value;
  return isReferent(prototype) && run.graph.has(prototype);
}

function createTemplate(
  run: CaptureRun,
  node: GraphNode,
  capture: FunctionCapture,
  extrasOf: ExtrasOf,
  inputs: FactoryInputs,
): Template {
  const extras = extrasOf(node);
  const details = extras?.details;
  const factorySource =
    details === undefined || extras === undefined
      ? functionFactory(requestOf(capture, inputs, capture.strict), run.options.rewritesSpread)
      : classFactory({
          ...requestOf(capture, inputs, true),
          outline: details.outline,
          computedKeys: computedKeys(run, node, capture, extras),
          nested: details.nested.map((inner) => nestedFactory(run, inner, extrasOf)),
        });
  const names = [...inputs.early, ...inputs.late].map(({ name }) => name);
  const late = inputs.late.length;
  const { info, parsed } = capture.analysis;
  const assignsNothing = parsed !== undefined && info.assignedNames.length === 0 && !info.usesEval;
  const kind = details === undefined ? "function" : "class";
  return factoryTemplate(factorySource, capture.definedAt, names, late, { kind, assignsNothing });
}

function nestedFactory(run: CaptureRun, node: GraphNode, extrasOf: ExtrasOf): string {
  const capture = node.fn;
  assert(capture !== undefined, "a node nested in a class is a function");
  return functionFactory(requestOf(capture, factoryInputsOf(run, node, capture, extrasOf(node)), false)).text;
}

function requestOf(capture: FunctionCapture, inputs: FactoryInputs, strict: boolean): FactoryRequest {
  const { analysis, text, fn, dropOwnName } = capture;
  return {
    analysis,
    text,
    name: nameOf(fn),
    strict,
    dropOwnName,
    early: inputs.early.map(({ name }) => name),
    late: inputs.late.map(({ name }) => name),
    selfNames: inputs.selfNames,
    cells: new Set(capture.bindings.filter(({ isCell }) => isCell).map(({ name }) => name)),
  };
}

function nameOf(fn: Function): string {
  const name: unknown = Object.getOwnPropertyDescriptor(fn, "name")?.value;
  return typeof name === "string" ? name : "";
}

/** Builds the template, deriving the position of the factory's first character from that of the function. */
function factoryTemplate(
  factorySource: FactorySource,
  definedAt: { readonly file: string; readonly line: number; readonly column: number },
  names: readonly string[],
  lateCount: number,
  attributes: Pick<Template, "kind" | "assignsNothing">,
): Template {
  // The factory keeps the function's position, so a debugger can use the source map of its file.
  const map = isInspectorOpen() ? scriptByUrl(definedAt.file)?.sourceMapURL : undefined;
  return {
    text: map ? `${factorySource.text}\n//# sourceMappingURL=${map}\n` : factorySource.text,
    file: definedAt.file,
    line: definedAt.line,
    column: definedAt.column - factorySource.bodyStart,
    names,
    lateCount,
    ...attributes,
  };
}
