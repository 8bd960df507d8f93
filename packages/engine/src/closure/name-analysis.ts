/** The names of accessed members. */

import type { AnyNode } from "./syntax.js";

/** The key that `object[node]` surely means. */
export function literalKey(node: AnyNode): string | number | undefined {
  if (node.type !== "Literal") return undefined;
  const value = node["value"];
  return typeof value === "string" || typeof value === "number" ? value : undefined;
}

/** The name behind a dot: `#name` for a private one, which is another member than `name`. */
export function memberName(property: AnyNode): string {
  const name = property["name"] as string;
  return property.type === "PrivateIdentifier" ? `#${name}` : name;
}
