/** Decides whether a table can be read. See "Protocol Evolution" and "Table Features" in Delta's PROTOCOL.md. */

import { unsupportedFile } from "../read/random-access.js";

export interface Protocol {
  readonly minReaderVersion: number;
  readonly readerFeatures?: readonly string[] | null;
  readonly minWriterVersion?: number | null;
  readonly writerFeatures?: readonly string[] | null;
}

const READER_VERSION_MAX = 3;
const READER_FEATURES = [
  "columnMapping",
  "deletionVectors",
  "timestampNtz",
  "typeWidening",
  "v2Checkpoint",
  "vacuumProtocolCheck",
  "variantShredding",
  "variantType",
];
/** The names that tables got before these features were final. */
const PREVIEW_FEATURES = ["typeWidening-preview", "variantShredding-preview", "variantType-preview"];

/** Throws FILE_UNSUPPORTED if the table needs a reader version or a feature that is not implemented. */
export function requireReadable(table: string, { minReaderVersion, readerFeatures }: Protocol): void {
  if (!(minReaderVersion <= READER_VERSION_MAX))
    throw unsupportedFile(
      table,
      `it needs version ${minReaderVersion} of the Delta reader protocol, and Volley has version 3`,
    );
  const unknown = (readerFeatures ?? []).filter((name) => ![...READER_FEATURES, ...PREVIEW_FEATURES].includes(name));
  if (unknown.length === 0) return;
  throw unsupportedFile(
    table,
    `it needs the Delta reader feature ${unknown.join(" and ")}, and Volley has only ${READER_FEATURES.join(", ")}. ` +
      "Remove the feature with ALTER TABLE ... DROP FEATURE, or copy the table with the engine that wrote it",
  );
}

/** What each writer version adds, from 2 to 6. Those protocols have no list of features. */
const LEGACY_FEATURES = [
  ["appendOnly", "invariants"],
  ["checkConstraints"],
  ["changeDataFeed", "generatedColumns"],
  ["columnMapping"],
  ["identityColumns"],
];

/** Returns a feature that the protocol `old` lists, and that a table with the protocol `current` no longer has. */
export function droppedFeature(old: Protocol, current: Protocol): string | undefined {
  const listed = ({ readerFeatures, writerFeatures }: Protocol) => [
    ...(readerFeatures ?? []),
    ...(writerFeatures ?? []),
  ];
  const implied = current.writerFeatures ? [] : LEGACY_FEATURES.slice(0, (current.minWriterVersion ?? 1) - 1).flat();
  const kept = [...listed(current), ...implied, ...(mapsColumns(current) ? ["columnMapping"] : [])];
  return listed(old).find((feature) => !kept.includes(feature));
}

/**
 * Whether writers honor the property `delta.columnMapping.mode`. Some versions of Delta list the feature only for writers
 * when they upgrade a protocol.
 */
export function mapsColumns({ minReaderVersion, minWriterVersion, readerFeatures, writerFeatures }: Protocol): boolean {
  if (minReaderVersion === 2 || minWriterVersion === 5 || minWriterVersion === 6) return true;
  return [...(readerFeatures ?? []), ...(writerFeatures ?? [])].includes("columnMapping");
}
