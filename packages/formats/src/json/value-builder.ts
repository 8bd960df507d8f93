/** Generates the function that builds the planned parts of a JSON line from the tape, as `parseJson` would return them. */

import { type JsonPlan, JsonTape } from "volley/internal";
import { compileCached } from "../base/generated-code.js";

/** Returns the value that a slot describes. */
export type TapeBuilder = (tape: JsonTape, slot: number) => unknown;

export function valueBuilder(plan: JsonPlan): TapeBuilder {
  const functions: string[] = [];
  const codeOf = ({ fields, keys, item }: JsonPlan, slot: string): string => {
    if (fields === undefined && item === undefined) return `tape.value(${slot})`;
    let body: string;
    if (item !== undefined) body = listCode("return tape.value(slot);", `list.push(${codeOf(item, "item")});`);
    else {
      const parts = fields!.map(([name, field], at) => {
        const slot = fieldSlotCode(at);
        return { key: JSON.stringify(name), isPresent: `tape.has(${slot})`, value: codeOf(field, slot) };
      });
      const hasAll = keys === "same" ? [] : parts.map(({ isPresent }) => isPresent);
      // V8 allocates an object literal several times faster than it adds properties.
      body = `const first = tape.firstField(slot);
        if (first < 0) return tape.value(slot);
        if (${hasAll.join(" && ") || true}) return { ${parts.map(({ key, value }) => `${key}: ${value}`).join(", ")} };
        const object = {};
        ${hasAll.map((isPresent, at) => `if (${isPresent}) object[${parts[at]!.key}] = ${parts[at]!.value};`).join("\n")}
        return object;`;
    }
    const name = `build${functions.length}`;
    functions.push(`function ${name}(tape, slot) { ${body} }`);
    return `${name}(tape, ${slot})`;
  };
  const root = codeOf(plan, "slot");
  return compileCached<() => TapeBuilder>(`${functions.join("\n")} return (tape, slot) => ${root};`, "_")();
}

/** Returns code for the slot of a field, given that of the `first`. */
export function fieldSlotCode(field: number): string {
  return `first + ${JsonTape.slotsAfter(field)}`;
}

/** Returns the body of a function that runs `forItem` for the slot of each `item`, and returns the `list`. */
export function listCode(forOtherValue: string, forItem: string): string {
  return `const count = tape.itemCount(slot);
    if (count < 0) { ${forOtherValue} }
    const list = [];
    for (let at = 0, item = tape.firstItem(slot); at < count; at++, item = tape.nextItem(item)) { ${forItem} }
    return list;`;
}
