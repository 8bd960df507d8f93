import { createHash } from "node:crypto";
import { parentsFirst, type StatefulNode } from "./stream-plan.js";

/**
 * Hashes the sources of an operator, and the text of the user's functions from there up to its own. It only has to tell like
 * operators of one query apart, so it may change from one run to the next.
 */
export function fingerprintOf(operator: StatefulNode): string {
  const parts = parentsFirst(operator).flatMap((node) =>
    node.kind === "source" ? [node.source.kind, ...node.source.locations] : (node.functions ?? []).map(String),
  );
  return createHash("sha256").update(parts.join("\0").replace(/\s+/g, "")).digest("hex").slice(0, 16);
}
