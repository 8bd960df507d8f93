/**
 * Tables whose log decides which files count. Their directories also hold deleted rows and uncommitted files, so reading
 * every file would give a wrong answer, and adding or replacing files would bypass the log.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { ListingStore } from "../file-store.js";
import { joinPath } from "./input-paths.js";

const LOG_TO_TABLE: Readonly<Record<string, string>> = {
  _delta_log: "a Delta Lake table",
  ".hoodie": "a Hudi table",
  _spark_metadata: "the output of a Spark streaming query",
};

/** `names` are the entries of the directory. Rejects with FILE_UNSUPPORTED if it has a log. */
export async function rejectLoggedInput(path: string, names: readonly string[], store: ListingStore): Promise<void> {
  const table = await describeTable(path, names, store);
  if (table === undefined) return;
  throw new VolleyError(
    "FILE_UNSUPPORTED",
    `${path} is ${table}. Only its log says which files are current, and Volley does not read that log. ` +
      "Export the table as plain files with the engine that wrote it",
    { details: { path } },
  );
}

/** Rejects with OUTPUT_EXISTS if the target of an append or overwrite has a log. */
export async function rejectLoggedTarget(path: string, store: ListingStore): Promise<void> {
  if ((await store.stat(path))?.kind !== "directory") return;
  // Another save may replace the directory at any moment, so this looks up names instead of listing it.
  const names: string[] = [];
  for (const name of [...Object.keys(LOG_TO_TABLE), "metadata"])
    if (await store.occupied(joinPath(path, name))) names.push(name);
  const table = await describeTable(path, names, store);
  if (table === undefined) return;
  const message = `cannot save to ${path}: it is ${table}, whose log Volley does not write. Save to another directory`;
  throw new VolleyError("OUTPUT_EXISTS", message, { details: { path } });
}

async function describeTable(path: string, names: readonly string[], store: ListingStore) {
  const log = names.find((name) => Object.hasOwn(LOG_TO_TABLE, name));
  if (log !== undefined) return LOG_TO_TABLE[log];
  const metadata = joinPath(path, "metadata");
  if (!names.includes("metadata") || (await store.stat(metadata))?.kind !== "directory") return undefined;
  return (await store.list(metadata)).some((name) => name.endsWith(".metadata.json")) ? "an Iceberg table" : undefined;
}
