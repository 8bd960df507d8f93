/** Repeats Node's type stripping, which is quicker than asking the debugger for its result. */

import { stripTypeScriptTypes } from "node:module";

/** Returns undefined unless Node strips the types in this thread. Other loaders, such as tsx, switch source maps on. */
export function strippedByNode(source: string | undefined): string | undefined {
  const { moduleLoadList, emitWarning } = process as NodeJS.Process & { moduleLoadList: string[] };
  if (source === undefined || process.sourceMapsEnabled || !moduleLoadList.some((name) => name.includes("/amaro/")))
    return undefined;
  // The function warns that it is experimental, which is no concern of the script's.
  process.emitWarning = () => undefined;
  try {
    return stripTypeScriptTypes(source);
  } catch {
    // The file has syntax that only another loader compiles, or was edited after it had been loaded.
    return undefined;
  } finally {
    process.emitWarning = emitWarning;
  }
}
