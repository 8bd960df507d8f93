/** Warnings about closures that run without errors but probably not as intended. */

import { types } from "node:util";
import { isMutation } from "@volley/engine/analysis/function-analysis.js";
import type { NameUse } from "@volley/engine/analysis/name-use.js";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import type { UserPlace } from "@volley/engine/lib/errors.js";
import { isScratch } from "./functions/scratch-variables.js";
import type { GraphNode } from "./graph.js";
import { mapPosition } from "./inspector/source-position.js";
import { isNative } from "./values/unserializable.js";

export interface CaptureWarning {
  readonly variable: string;
  readonly place: UserPlace;
  readonly message: string;
}

/** Warns about functions passed to operators that mutate captured state, because the driver never sees the change. */
export function captureWarnings(nodes: readonly GraphNode[], options: CaptureOptions): CaptureWarning[] {
  const warnings: CaptureWarning[] = [];
  for (const node of nodes) {
    if (types.isSharedArrayBuffer(node.value)) warnings.push(...sharedMemoryWarning(node, options));
    const { fn, step } = node;
    if (fn === undefined || step.kind !== "root") continue;
    const { assignedNames, mutatedNames } = fn.analysis.info;
    const nameToBinding = new Map(fn.bindings.map((binding) => [binding.name, binding]));
    const assigned = new Set(assignedNames);
    for (const variable of new Set([...assignedNames, ...mutatedNames])) {
      const binding = nameToBinding.get(variable);
      if (binding === undefined) continue;
      if (!mutatedNames.includes(variable) && isScratch(fn.analysis, variable)) continue;
      if (!assigned.has(variable) && !binding.isCell) {
        const { value } = binding;
        // `acc.add(1)` looks like `counts.add(key)`, but adding to an accumulator is intended.
        const isHandle = typeof value === "object" && value !== null && options.handle(value) !== undefined;
        if (isHandle || !isChanged(value, fn.analysis.free?.names.get(variable) ?? [])) continue;
      }
      const { operator, ...site } = options.describe(step.index);
      const place =
        fn.definedAt.file === ""
          ? site
          : mapPosition(fn.definedAt.file, fn.definedAt.line + 1, fn.definedAt.column + 1);
      warnings.push({
        variable,
        place,
        message: `the function passed to ${operator} modifies \`${variable}\`, which is a copy, so the driver does not see the change; use longAccumulator or collectionAccumulator`,
      });
    }
  }
  return warnings;
}

export const SHARED_MEMORY_ADVICE =
  "Tasks get a copy, so neither the driver nor other tasks see what they write to it. Use an accumulator, or return the results as rows";

function sharedMemoryWarning(buffer: GraphNode, options: CaptureOptions): CaptureWarning[] {
  let variable: string | undefined;
  for (let node: GraphNode | undefined = buffer; node !== undefined; node = node.from) {
    if (node.step.kind === "variable") variable ??= node.step.name;
    if (node.step.kind !== "root") continue;
    const { operator, ...place } = options.describe(node.step.index);
    const where = variable === undefined ? "" : ` in \`${variable}\``;
    const message = `${operator} captures a SharedArrayBuffer${where}. ${SHARED_MEMORY_ADVICE}`;
    return [{ variable: "SharedArrayBuffer", place, message }];
  }
  return [];
}

function isChanged(value: unknown, uses: readonly NameUse[]): boolean {
  return uses.some((use) => isMutation(use) && (use.memberWritten === true || changesThis(value, String(use.member))));
}

/**
 * In many classes, `price.add(tax)` returns a new object. Only native methods and methods that write to `this` count as
 * mutating.
 */
function changesThis(value: unknown, name: string): boolean {
  const method = (value as Readonly<Record<string, unknown>> | undefined)?.[name];
  if (typeof method !== "function") return false;
  return isNative(method) || WRITES_TO_THIS.test(Function.prototype.toString.call(method));
}

const WRITES_TO_THIS =
  /\bthis\.[#\w.[\]]+\s*(?:[^\s\w=!<>()]*=(?![=>])|\+\+|--|\.(?:push|unshift|splice|set|add|delete)\()/;
