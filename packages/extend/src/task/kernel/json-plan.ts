/** The parts of JSON lines that a reader wants, and their form in the kernel's memory. */

import * as layout from "./layout.js";

/** A value that is not of the expected shape is wanted whole, and so is one whose plan has neither `fields` nor `item`. */
export interface JsonPlan {
  readonly fields?: readonly (readonly [name: string, plan: JsonPlan])[];
  /** By default, an object may have other keys. With "only" it may not, and with "same" it must have all, in their order. */
  readonly keys?: "only" | "same";
  readonly item?: JsonPlan;
}

const NODE_KINDS = { some: layout.SOME_FIELDS, only: layout.ONLY_FIELDS, same: layout.SAME_FIELDS };
/** The kernel compares keys 16 bytes at a time, also the last one. */
const PADDING_BYTES = 16;

/** Returns the bytes that belong at the address `PLAN`, and the address of the root's node. */
export function encodePlan(plan: JsonPlan): { bytes: Uint8Array; root: number } {
  const pieces: Uint8Array[] = [];
  let free = layout.PLAN;
  const add = (bytes: Uint8Array): number => {
    const address = free;
    pieces.push(bytes);
    free += bytes.length;
    return address;
  };
  const addWords = (words: readonly number[]) => add(new Uint8Array(Int32Array.from(words).buffer));
  const addNode = ({ fields, keys, item }: JsonPlan): number => {
    if (item !== undefined) return addWords([layout.ITEMS, addNode(item)]);
    if (fields === undefined) return 0;
    const encodedKeys = fields.map(([name]) => keyBytes(name));
    const sorted = [...encodedKeys.keys()].sort(
      (a, b) => encodedKeys[a]!.length - encodedKeys[b]!.length || encodedKeys[a]!.compare(encodedKeys[b]!),
    );
    const keyWords = fields.flatMap(([, child], field) => {
      const words = new Array<number>(layout.KEY_WORDS);
      words[layout.KEY_LENGTH] = encodedKeys[field]!.length;
      words[layout.KEY_TEXT] = add(encodedKeys[field]!);
      words[layout.KEY_NODE] = addNode(child);
      words[layout.KEY_SORTED] = sorted[field]!;
      return words;
    });
    return addWords([NODE_KINDS[keys ?? "some"], fields.length, ...keyWords]);
  };
  const root = addNode(plan);
  return { bytes: Buffer.concat(pieces, free - layout.PLAN + PADDING_BYTES), root };
}

/** A line can only escape a lone surrogate, so such a name gets a byte that valid UTF-8 never has. */
function keyBytes(name: string): Buffer {
  return name.isWellFormed() ? Buffer.from(name) : Buffer.of(0xff);
}
