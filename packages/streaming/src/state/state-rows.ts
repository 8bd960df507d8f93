/** Presents stored entries as users know them. It needs only the operator's signature, which a checkpoint has. */

import { deserialize } from "volley/extend";
import { type Entry, isLive } from "./entry.js";

/** A row of an operator's state, as `readState` returns it. */
export interface StateRow<K = unknown, V = unknown> {
  /** The key of the group, of the join, or of the duplicates. */
  key: K;
  /** The total, the custom state, or the row that a join has buffered. It is undefined for `dropDuplicates`. */
  value: V;
  /** The window or session of a total. */
  window?: { start: number; end: number };
  /** The input of a join that the row came from. */
  side?: "left" | "right";
}

export function stateRowsOf(signature: string, entry: Entry): StateRow[] {
  if (!isLive(entry)) return [];
  const { key, value } = entry;
  switch (signature.split("(", 1)[0]) {
    case "window": {
      const [groupKey, start] = key as [unknown, number];
      return [{ key: groupKey, window: { start, end: entry.eventTimer }, value }];
    }
    case "sessionWindow":
      return (value as { start: number; end: number; value: unknown }[]).map(({ value, ...window }) => {
        return { key, window, value };
      });
    case "join":
      return (value as [unknown[]])[0].map((row) => ({ key, side: entry.side === 0 ? "left" : "right", value: row }));
    case "flatMapGroupsWithState": {
      const [bytes] = value as [Uint8Array | undefined];
      return [{ key, value: bytes && deserialize(bytes) }];
    }
    case "dropDuplicates":
    case "dropDuplicatesWithinWatermark":
      return [{ key, value: undefined }];
    default:
      return [{ key, value }];
  }
}
