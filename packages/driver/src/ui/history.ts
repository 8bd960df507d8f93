/**
 * The entry points of `volley history` and `volley report`. Every module that the command imports is evaluated when
 * `volley` is imported, so this one loads the rest of the UI on first use.
 */

import { statSync } from "node:fs";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isCloudUrl } from "@volley/engine/lib/files/locations.js";
import { EVENT_LOG_VERSION } from "../observe/event-log-version.js";
import type { HistoryOptions, UiServer } from "./server.js";

/**
 * Serves the event logs in a directory, which can be in an object store. Rejects with INVALID_ARGUMENT if there is no
 * such local directory, and with the store's error if it cannot be listed.
 */
export async function serveHistory(directory: string, options: HistoryOptions): Promise<UiServer> {
  if (!isCloudUrl(directory) && !statSync(directory, { throwIfNoEntry: false })?.isDirectory()) {
    const hint = "pass the directory that the application used as eventLogDir or VOLLEY_EVENT_LOG_DIR";
    throw new VolleyError("INVALID_ARGUMENT", `${directory} is not a directory; ${hint}`);
  }
  const [{ startHistoryUi }, { LogDirectory }] = await Promise.all([
    import("./server.js"),
    import("./log-directory.js"),
  ]);
  const logs = new LogDirectory(directory);
  if (isCloudUrl(directory)) await logs.list();
  return startHistoryUi(logs, options);
}

/**
 * Writes the report of an event log, or of the newest log if `source` is a directory. Returns the notices about the log.
 * Rejects with INVALID_ARGUMENT if there is no log or the report cannot be written, and with FILE_UNSUPPORTED after
 * writing it if the log has a newer format.
 */
export async function reportOfLog(source: string, output: string): Promise<readonly string[]> {
  const [{ LogDirectory, readApplication }, { writeReport }, { partsOfLog }] = await Promise.all([
    import("./log-directory.js"),
    import("./report-file.js"),
    import("../observe/read-event-log.js"),
  ]);
  const readNewest = async (logs = new LogDirectory(source)) => logs.view((await logs.list())[0]?.file);
  try {
    const isDirectory = isCloudUrl(source) ? !source.endsWith(".jsonl") : statSync(source).isDirectory();
    const view = await (isDirectory ? readNewest() : readApplication(await partsOfLog(source)));
    if (view === undefined) throw new VolleyError("INVALID_ARGUMENT", `${source} contains no event log (*.jsonl)`);
    await writeReport(view, output);
    const { application, notices } = view.overview();
    if (application !== undefined && application.version > EVENT_LOG_VERSION) {
      const problem = `the event log has format version ${application.version}, but this release of Volley reads version ${EVENT_LOG_VERSION}`;
      const advice = `${output} may be incomplete or wrong. Use the newer release that wrote the log`;
      throw new VolleyError("FILE_UNSUPPORTED", `${problem}, so ${advice}`);
    }
    return notices;
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).syscall === undefined) throw cause;
    throw new VolleyError("INVALID_ARGUMENT", `cannot create the report: ${(cause as Error).message}`, { cause });
  }
}
