/** Writes HTML reports and CPU profiles to files. */

import { accessSync, constants, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { toCpuProfile } from "../observe/cpu-profile.js";
import type { EventLog } from "../observe/event-log.js";
import { writeStderr } from "../observe/write-stderr.js";
import { ApplicationView } from "./model/application-view.js";
import { renderReport } from "./report.js";

/** A report can contain records and source code, so only its owner may read it. */
export function writeReport(view: ApplicationView, path: string): void {
  writeFileSync(path, renderReport(view), { mode: 0o600 });
}

/** The options that name files, with the function that writes each. */
const WRITERS = {
  reportFile: writeReport,
  profileFile: (view: ApplicationView, path: string) =>
    writeFileSync(path, toCpuProfile(view.profile()), { mode: 0o600 }),
};

/**
 * Writes the files when the application ends or the process exits, as it does after an unhandled job failure.
 *
 * @throws VolleyError INVALID_OPTION if a file cannot be created.
 */
export function writeFilesAtEnd(events: EventLog, options: Record<keyof typeof WRITERS, string | undefined>): void {
  const files = (["reportFile", "profileFile"] as const).flatMap((option) => {
    const file = options[option];
    return file === undefined ? [] : [{ option, path: resolve(file) }];
  });
  for (const { option, path } of files) requireWritable(option, path);
  const view = new ApplicationView();
  const write = () => {
    process.off("exit", write);
    for (const { option, path } of files) {
      try {
        WRITERS[option](view, path);
      } catch (error) {
        writeStderr(`volley: error: cannot write the ${option}: ${(error as Error).message}\n`);
      }
    }
  };
  events.subscribe((event) => {
    view.add(event);
    if (event.kind === "applicationStart") process.on("exit", write);
    if (event.kind === "applicationEnd") write();
  });
}

function requireWritable(option: string, path: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    accessSync(dirname(path), constants.W_OK);
  } catch (cause) {
    throw new VolleyError("INVALID_OPTION", `${option}: cannot write ${path}: ${(cause as Error).message}`, { cause });
  }
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory())
    throw new VolleyError("INVALID_OPTION", `${option}: ${path} is a directory; name a file in it`);
}
