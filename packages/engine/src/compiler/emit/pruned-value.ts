/** Emits the copy of a value that has only the parts which a later stage reads. */

import type { Use } from "../../analysis/uses.js";

/**
 * Returns code for a value that no code with this use can tell from the one in the variable `name`.
 *
 * The value stays as it is unless it has the shape that the use expects. That keeps the getters of class instances
 * working. It also stays if a part that is needed whole is an object other than a Date, because that object may refer
 * to the rest: in `{ home: place, work: place }`, a change through `home` must show in `work.city`.
 */
export function prunedValue(name: string, use: Use): string {
  const conditions: string[] = [];
  const copy = copyOf(name, use, conditions);
  return conditions.length === 0 ? copy : `(${conditions.join(" && ")} ? ${copy} : ${name})`;
}

/** Returns code for the copy, and appends the conditions under which it is valid. */
function copyOf(code: string, use: Use, conditions: string[]): string {
  if (use.kind === "unused") return "undefined";
  if (use.kind === "tested") return `(typeof ${code} === "object" && ${code} !== null ? true : ${code})`;
  const isPrimitive = `typeof ${code} !== "object" || ${code} === null`;
  if (use.kind === "escapes" || use.kind === "vector") {
    conditions.push(`(${isPrimitive} || Object.getPrototypeOf(${code})?.constructor === Date)`);
    return code;
  }
  const own = [`Object.getPrototypeOf(${code}) === ${use.kind === "array" ? "Array" : "Object"}.prototype`];
  if (use.kind === "array" && use.isPair === true) own.push(`${code}.length === 2`);
  const field = ([name, part]: [string, Use]) =>
    `${JSON.stringify(name)}: ${copyOf(`${code}[${JSON.stringify(name)}]`, part, own)}`;
  const literal =
    use.kind === "array"
      ? `[${use.elements.map((part, at) => copyOf(`${code}[${at}]`, part, own)).join(", ")}]`
      : `{ ${Object.entries(use.fields).map(field).join(", ")} }`;
  conditions.push(`(${isPrimitive} || (${own.join(" && ")}))`);
  return `(${isPrimitive} ? ${code} : ${literal})`;
}
