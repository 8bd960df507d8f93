/** Decides whether a table can be read. See "Protocol Evolution" and "Table Features" in Delta's PROTOCOL.md. */

import type { VolleyError } from "volley";
import { unsupportedFile } from "../read/random-access.js";

export interface Protocol {
  readonly minReaderVersion: number;
  readonly readerFeatures?: readonly string[] | null;
}

const READER_VERSION_MAX = 3;
const READER_FEATURES = ["columnMapping", "deletionVectors", "timestampNtz"];

/** Throws FILE_UNSUPPORTED if the table needs a reader version or a feature that is not implemented. */
export function requireReadable(table: string, { minReaderVersion, readerFeatures }: Protocol): void {
  if (!(minReaderVersion <= READER_VERSION_MAX))
    throw unsupportedFile(
      table,
      `it needs version ${minReaderVersion} of the Delta reader protocol, and Volley has version 3`,
    );
  const unknown = (readerFeatures ?? []).filter((feature) => !READER_FEATURES.includes(feature));
  if (unknown.length > 0) throw unsupportedFeatures(table, unknown);
}

export function unsupportedFeatures(table: string, features: readonly string[]): VolleyError {
  return unsupportedFile(
    table,
    `it needs the Delta reader feature ${features.join(" and ")}, and Volley has only ${READER_FEATURES.join(", ")}. ` +
      "Remove the feature with ALTER TABLE ... DROP FEATURE, or copy the table with the engine that wrote it",
  );
}
