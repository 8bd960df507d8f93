/** Tells a Delta table from a directory in which one can be created, and both from a directory of other files. */

import { VolleyError } from "volley";
import { fileSystem } from "volley/extend";
import { accessOf, LOG_DIRECTORY, type TableAccess } from "./table-log.js";
import { listRecentLog, type StateDetail } from "./table-state.js";
import type { DeltaCall } from "./transaction-types.js";

/** Files that hold no data. A drop that was killed may have left its old log in a directory `.dropped-*`. */
const IGNORED = /^\.(DS_Store|gitignore|gitkeep|keep|dropped-[0-9a-f]{16}.*)$/;
/** The names that a save gives to the entries of a table's directory. */
const MAY_BE_OF_SAVE = /^(_temporary$|_delta_log$|part-)|=/;

const isOfVersion = (name: string) => /^\d{20}\./.test(name);

export async function isDeltaTable(call: DeltaCall): Promise<boolean> {
  try {
    return (await listRecentLog(accessOf(call), "metadata")).some(isOfVersion);
  } catch (error) {
    // The path is that of a local file.
    if (VolleyError.is(error, "FILE_NOT_FOUND")) return false;
    throw error;
  }
}

/**
 * Returns the recent names in the table's log or, if `mayCreate` is set and there is no table yet, undefined.
 *
 * @throws OUTPUT_EXISTS if a new table would hide other files, and a later vacuum delete them
 */
export async function listLogOfTarget(
  table: TableAccess,
  detail: StateDetail,
  mayCreate: boolean,
): Promise<string[] | undefined> {
  // The files may be those of a save that ends at this moment, so they count only if they are found twice.
  for (let other: string | undefined, rounds = 0; ; rounds++) {
    const listed = await listRecentLog(table, detail);
    if (!mayCreate || listed.some(isOfVersion)) return listed;
    if (rounds === 2)
      throw new VolleyError(
        "OUTPUT_EXISTS",
        `cannot create a Delta table in ${table.path}: it has files, such as ${other}, but no log. Save to an empty directory`,
        { details: { path: table.path } },
      );
    other = await findOtherFile(table);
    if (other === undefined) return undefined;
  }
}

/** The files of a first save that is still running, or was killed, do not count. */
async function findOtherFile({ context, path }: TableAccess): Promise<string | undefined> {
  const files = fileSystem(context);
  const directory = files.directory(path);
  const names = (await directory.list()).filter((name) => !IGNORED.test(name));
  // This spares the listing of a large tree.
  const other = names.find((name) => !MAY_BE_OF_SAVE.test(name));
  if (other !== undefined || names.length === 0) return other;
  return (await files.listTableFiles(directory)).find(
    ({ name, saveActiveMs }) =>
      saveActiveMs === undefined && !IGNORED.test(name) && !name.startsWith(`${LOG_DIRECTORY}/`),
  )?.name;
}
