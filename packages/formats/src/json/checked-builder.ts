/**
 * Generates the function that checks a JSON line against a schema of simple checks, and builds only the parts that the job reads.
 * Precondition: the line is valid. For any other line it returns `SUSPECT`, and zod judges the parsed line.
 */

import type { UsedParts } from "volley/extend";
import { type JsonPlan, type JsonTape, partsOfField, partsOfItem } from "volley/internal";
import { converterTo, type NestedChecks, type StructType, type ValueType } from "volley/schema";
import { compileCached, keyCode } from "../base/generated-code.js";
import { shortDate } from "../read/ascii-values.js";
import { checksOnlyType, NO_CHECKS, typeTestCode, validityCode } from "../read/check-code.js";
import { WHOLE } from "./json-plans.js";
import { fieldSlotCode, listCode, type TapeBuilder } from "./value-builder.js";

export const SUSPECT = Symbol("suspect");

/** Returns the value of a `key=value` directory, given the line's own value for that key. */
export type DirectoryReader = (own: unknown) => unknown;

/** `checks` is undefined for a schema that only states the types of its fields. */
export function checkedBuilder(
  type: StructType,
  checks: NestedChecks | undefined,
  parts: UsedParts,
  keyToDirectory: ReadonlyMap<string, DirectoryReader>,
): { plan: JsonPlan; build: TapeBuilder } {
  const writer = new CheckWriter();
  const { plan, name } = writer.object(type, checks ?? NO_CHECKS, parts, keyToDirectory);
  const constants = writer.constants.map((_, at) => `const constant${at} = constants[${at}];`);
  const source = `${[...constants, ...writer.functions].join("\n")} return ${name};`;
  const create = compileCached<(...values: unknown[]) => TapeBuilder>(source, "constants, SUSPECT, dateAt");
  return { plan, build: create(writer.constants, SUSPECT, dateAt) };
}

function dateAt(tape: JsonTape, slot: number, isUsed: boolean): unknown {
  const date = tape.isPlainString(slot) && shortDate(tape.text, tape.startOf(slot), tape.endOf(slot), isUsed);
  return date || tape.value(slot);
}

class CheckWriter {
  readonly functions: string[] = [];
  readonly constants: unknown[] = [];

  /** Writes the function for an object. */
  object(
    { fields }: StructType,
    checks: NestedChecks,
    parts: UsedParts,
    keyToDirectory: ReadonlyMap<string, DirectoryReader> = new Map(),
  ): { plan: JsonPlan; name: string } {
    const isWhole = parts === "all" || (typeof parts === "object" && "item" in parts);
    const plans: [string, JsonPlan][] = [];
    const statements: string[] = [];
    const properties: string[] = [];
    for (const [at, { name, type }] of fields.entries()) {
      const value = `value${at}`;
      const slot = fieldSlotCode(at);
      const own = checks.fields?.get(name) ?? NO_CHECKS;
      const used = partsOfField(parts, name);
      const directory = keyToDirectory.get(name);
      const { plan, code } =
        directory === undefined
          ? this.#value(value, slot, type, own, used)
          : this.#scalar(value, `${this.#constant(directory)}(tape.value(${slot}))`, type, own);
      plans.push([name, plan]);
      statements.push(code);
      if (used === "unused") continue;
      const property = `${keyCode(name)}: ${value}`;
      // zod keeps an optional key that the line has, also if its null has become undefined.
      const isKept = type.isExact === true ? "false" : directory === undefined ? `tape.has(${slot})` : "true";
      const mayLack = type.isOptional === true && isWhole;
      properties.push(mayLack ? `...((${value} !== undefined || ${isKept}) && { ${property} })` : property);
    }
    for (const [key, directory] of keyToDirectory) {
      if (fields.some(({ name }) => name === key)) continue;
      statements.push(`${this.#constant(directory)}(tape.value(${fieldSlotCode(plans.length)}));`);
      plans.push([key, WHOLE]);
    }
    const name = this.#function(`const first = tape.firstField(slot);
      if (first < 0) return SUSPECT;
      ${statements.join("\n")}
      return { ${properties.join(", ")} };`);
    return { plan: { fields: plans }, name };
  }

  /** Returns statements that declare the variable `value`, or that return `SUSPECT`. */
  #value(value: string, slot: string, type: ValueType, checks: NestedChecks, parts: UsedParts) {
    if (type.kind === "struct" || type.kind === "list") {
      const { plan, name } =
        type.kind === "struct" ? this.object(type, checks, parts) : this.#list(type.item, checks, parts);
      const convert = this.#constant(converterTo(type, "json"));
      // Only null and a missing value are converted here, and the converter knows which of them the type allows.
      const allowed = [type.isNullable === true && "null", type.isOptional === true && "undefined"].filter(Boolean);
      const code = `let ${value} = ${name}(tape, ${slot});
        if (${value} === SUSPECT) {
          if (!tape.isNullOrMissing(${slot})) return SUSPECT;
          ${value} = ${convert}(tape.value(${slot}));
          if (${allowed.map((one) => `${value} !== ${one}`).join(" && ") || true}) return SUSPECT;
        }`;
      return { plan, code };
    }
    const needsValue = parts !== "unused" || !checksOnlyType(checks);
    let read = `tape.value(${slot})`;
    if (type.kind === "date") read = `dateAt(tape, ${slot}, ${needsValue})`;
    else if (type.kind === "string" && !needsValue) read = `tape.isPlainString(${slot}) ? "" : ${read}`;
    return this.#scalar(value, read, type, checks);
  }

  #scalar(value: string, read: string, type: ValueType, checks: NestedChecks): { plan: JsonPlan; code: string } {
    const code = `let ${value} = ${read};
      if (!(${typeTestCode(value, type)})) ${value} = ${this.#constant(converterTo(type, "json"))}(${value});
      if (!(${validityCode(value, type, checks)})) return SUSPECT;`;
    return { plan: WHOLE, code };
  }

  #list(item: ValueType, checks: NestedChecks, parts: UsedParts): { plan: JsonPlan; name: string } {
    const { plan, code } = this.#value("value", "item", item, checks.item ?? NO_CHECKS, partsOfItem(parts));
    const lengths = checks.lengths.map(({ operator, limit }) => `tape.itemCount(slot) ${operator} ${limit}`);
    const name = this.#function(`if (!(${lengths.join(" && ") || true})) return SUSPECT;
      ${listCode("return SUSPECT;", parts === "unused" ? code : `${code} list.push(value);`)}`);
    return { plan: { item: plan }, name };
  }

  #function(body: string): string {
    const name = `build${this.functions.length}`;
    this.functions.push(`function ${name}(tape, slot) { ${body} }`);
    return name;
  }

  #constant(value: unknown): string {
    return `constant${this.constants.push(value) - 1}`;
  }
}
