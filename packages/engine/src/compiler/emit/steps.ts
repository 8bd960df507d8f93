/** Emits the steps of a pipeline. A filter or an unnest step nests the code of all later steps inside its own. */

import { hasSideEffects } from "../../analysis/effects.js";
import type { Use } from "../../analysis/uses.js";
import { type Expression, type Variable, variable } from "../ir/expression.js";
import type { CallStep, CopyStep, Owner, Step } from "../ir/pipeline.js";
import { codeOf, conditionOf, SCAN } from "./expressions.js";
import { type FunctionBuilder, ROW_RUN } from "./function-builder.js";
import { prunedValue } from "./pruned-value.js";

/** Writes the steps, and then calls `emitSink` at the point that each surviving row reaches. */
export function emitSteps(fn: FunctionBuilder, steps: readonly Step[], emitSink: () => void): void {
  const [step, ...rest] = steps;
  if (step === undefined) return emitSink();
  const next = () => emitSteps(fn, rest, emitSink);
  switch (step.kind) {
    case "filter":
      return fn.w.block(`if (${conditionOf(step.condition)})`, next);
    case "unnest":
      return emitUnnest(fn, step, next);
    case "custom":
      return step.fragments.row(step.row, (row) => {
        fn.local(step.result.name, codeOf(row));
        next();
      });
    case "let":
      fn.local(step.result.name, codeOf(step.value));
      break;
    case "call":
      emitCall(fn, step);
      break;
    case "copy":
      emitCopy(fn, step);
      break;
    case "prune":
      fn.local(step.result.name, prunedValue(step.row.name, step.use));
      break;
    case "unpair":
      emitUnpair(fn, step.owner, step.row, step.key, step.value);
      break;
    case "decode":
      fn.beforeRows.add(`const $readRow = ${SCAN.batch}.rowReader();`);
      fn.w.line(`${step.row.name} = $readRow(${SCAN.index});`);
      fn.completeRecords.delete(step.row.name);
      break;
  }
  next();
}

/** Writes a call of a user function. Each call has its own call site, which lets V8 inline the function there. */
export function emitCall(
  fn: FunctionBuilder,
  { owner, binding, args, result, record, callee }: Omit<CallStep, "kind" | "callee"> & Partial<CallStep>,
): void {
  fn.w.line(fn.site(owner, record));
  const name = fn.local(result.name);
  const call = `${name} = ${fn.binding(owner, binding)}(${args.map(codeOf).join(", ")});`;
  fn.w.line(callee === undefined || hasSideEffects(callee) ? fn.forRow(owner, call) : call);
  fn.w.line(`if (typeof ${name} === "object" && typeof ${name}?.then === "function") t.checks.noPromise(${name});`);
}

/** Writes a copy. The usual row, in which only primitives escape, does not reach the copier. */
function emitCopy(fn: FunctionBuilder, { parts }: CopyStep): void {
  for (const { value, result } of parts) fn.local(result.name, value.name);
  const uses = fn.let("uses", JSON.stringify(parts.map(({ use }) => use)));
  const shared = parts.map(({ value }) => {
    const isUnshared = fn.variableToIsUnshared.get(value.name);
    return isUnshared === undefined
      ? value.name
      : fn.local(fn.fresh("shared"), `${isUnshared} ? undefined : ${value.name}`);
  });
  fn.w.block(`if (${parts.map(({ use }, at) => mayShare(shared[at] as string, use)).join(" || ")})`, () => {
    const copies = fn.fresh("copies");
    fn.w.line(`const ${copies} = t.rows.copyParts([${shared.join(", ")}], ${uses});`);
    const assign = ({ value, result }: CopyStep["parts"][number], at: number) =>
      `${result.name} = ${copies}[${at}]${shared[at] === value.name ? "" : ` ?? ${value.name}`};`;
    fn.w.line(parts.map(assign).join(" "));
  });
}

/** Returns code that is true if the use of a value may let an object escape. */
function mayShare(code: string, use: Use): string {
  if (use.kind === "unused" || use.kind === "tested") return "false";
  if (use.kind === "object") {
    const fields = Object.entries(use.fields).map(([name, part]) => mayShare(`${code}[${JSON.stringify(name)}]`, part));
    const tests = [`Object.getPrototypeOf(${code}) !== Object.prototype`, ...fields.filter((test) => test !== "false")];
    return `(typeof ${code} === "object" && ${code} !== null && (${tests.join(" || ")}))`;
  }
  if (use.kind !== "array") return `typeof ${code} === "object"`;
  const elements = use.elements.map((element, at) => mayShare(`${code}[${at}]`, element));
  return `(${[`!Array.isArray(${code})`, ...elements.filter((test) => test !== "false")].join(" || ")})`;
}

export function emitUnpair(fn: FunctionBuilder, owner: Owner, row: Variable, key: Variable, value: Variable): void {
  fn.w.line(fn.site(owner, row));
  fn.w.line(`if (!Array.isArray(${row.name}) || ${row.name}.length !== 2) t.checks.notAPair(${row.name});`);
  const complete = fn.completeRecords.get(row.name);
  for (const [index, { name }] of [key, value].entries()) {
    fn.local(name, `${row.name}[${index}]`);
    if (complete !== undefined) fn.completeRecords.set(name, { kind: "property", of: complete, key: index });
  }
}

/**
 * Writes a loop over an iterable that a user function returned. Arrays are read by index and everything else through
 * its iterator, with one copy of the loop body. An iterator that is left early is closed, as `for...of` does.
 */
export function emitUnnest(
  fn: FunctionBuilder,
  { owner, source, result, record }: { owner: Owner; source: Variable; result: Variable; record: Expression },
  body: () => void,
): void {
  const { w } = fn;
  const all = source.name;
  const [iterator, step, isOpen] = ["iterator", "step", "isOpen"].map((prefix) => fn.local(fn.fresh(prefix)));
  const index = fn.fresh("i");
  const readElement = () => {
    w.line(`if (${index} >= ${all}.length) break;`);
    fn.local(result.name, `${all}[${index}]`);
  };
  const readIterator = () => {
    w.line(fn.site(owner, record));
    w.line(`${isOpen} = false; ${fn.forRow(owner, `${step} = ${iterator}.next();`)} if (${step}.done) break;`);
    w.line(`${result.name} = ${step}.value; ${isOpen} = true;`);
  };
  if (fn.showsIterables) w.line(`${ROW_RUN}.iterable = ${all};`);
  const isPlainArray = `Array.isArray(${all}) && ${all}[Symbol.iterator] === t.rows.arrayIterator`;
  w.line(`${iterator} = ${isPlainArray} ? undefined : t.checks.iterable(${all})[Symbol.iterator]();`);
  w.block(
    "try",
    () =>
      fn.loop(`for (let ${index} = 0; ; ${index}++)`, () => {
        w.branch(`${iterator} === undefined`, readElement, readIterator);
        body();
      }),
    `} catch (error) { if (${isOpen}) { ${isOpen} = false; t.checks.abandon(${iterator}); } throw error; } finally {`,
  );
  w.indented(() => w.line(`if (${isOpen}) { ${fn.site(owner, record)} ${iterator}.return?.(); }`));
  w.line("}");
}

/** Returns a new variable. The step that assigns it declares it. */
export function newVariable(fn: FunctionBuilder): Variable {
  return variable(fn.fresh("v"));
}
