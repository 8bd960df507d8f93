/** What the text of a function leaves open about its vectors, for a task to find out (`task/needs-met.ts`). */

import type { NeedText } from "../task/needs-met.js";

/** What must hold of a captured name, or of the vector itself. */
export type Need =
  /** A number. */
  | { readonly kind: "number"; readonly name: string }
  /** One of the language's own arrays or typed arrays. */
  | { readonly kind: "vector"; readonly name: string }
  /** A function that itself only reads its parameter. `vectors`: for each argument what must hold for it to be a vector, or null. */
  | {
      readonly kind: "reader";
      readonly name: string;
      readonly param: number;
      readonly vectors: readonly (readonly Need[] | null)[];
    }
  /** Of a helper: its caller gives one of the language's own vectors for this parameter. */
  | { readonly kind: "argument"; readonly name: string; readonly param: number }
  /** The global of this name. */
  | { readonly kind: "global"; readonly name: string }
  /** The vector is a plain array: of typed ones the text might reach the memory. */
  | { readonly kind: "plain" };

export function needText(need: Need): NeedText {
  switch (need.kind) {
    case "plain":
      return [need.kind];
    case "argument":
      return [need.kind, need.name, need.param];
    case "reader":
      return [need.kind, need.name, need.param, need.vectors.map((needs) => needs?.map(needText) ?? null)];
    default:
      return [need.kind, need.name];
  }
}
