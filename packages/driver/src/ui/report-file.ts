/** Writes HTML reports and CPU profiles to files or to an object store. */

import { accessSync, constants, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isCloudUrl } from "@volley/engine/lib/files/locations.js";
import { absolutePath } from "@volley/storage/listing/input-paths.js";
import { Stores } from "@volley/storage/stores.js";
import { toCpuProfile } from "../observe/cpu-profile.js";
import type { EventLog } from "../observe/event-log.js";
import type { Uploader } from "../observe/uploader.js";
import { writeStderr } from "../observe/write-stderr.js";
import { ApplicationView } from "./model/application-view.js";
import { renderReport } from "./report.js";

/** A report can contain records and source code, so only its owner may read it. */
const MODE = 0o600;

export async function writeReport(view: ApplicationView, path: string): Promise<void> {
  if (!isCloudUrl(path)) {
    mkdirSync(dirname(path), { recursive: true });
    return writeFileSync(path, renderReport(view), { mode: MODE });
  }
  await Stores.onDriver({})
    .storeOf(path)
    .write(absolutePath(path), Buffer.from(renderReport(view)));
}

/** The options that name files, with the function that renders each. */
const RENDERERS = {
  reportFile: renderReport,
  profileFile: (view: ApplicationView) => toCpuProfile(view.profile()),
};

/**
 * Writes the files when the application ends or the process exits, as it does after an unhandled job failure.
 * `uploader` is required if one of them is in an object store. Rejects with INVALID_OPTION if a file cannot be created.
 */
export async function writeFilesAtEnd(
  events: EventLog,
  options: Record<keyof typeof RENDERERS, string | undefined>,
  uploader: Uploader | undefined,
): Promise<void> {
  const view = new ApplicationView();
  const files = (["reportFile", "profileFile"] as const).flatMap((option) => {
    const file = options[option];
    if (file === undefined) return [];
    const path = isCloudUrl(file) ? absolutePath(file) : resolve(file);
    return [{ option, path, render: () => Buffer.from(RENDERERS[option](view)) }];
  });
  for (const { option, path, render } of files) {
    if (isCloudUrl(path)) await uploader!.create(option, path, render());
    else requireWritable(option, path);
  }
  const write = () => {
    process.off("exit", writeAtExit);
    for (const { option, path, render } of files) {
      try {
        if (isCloudUrl(path)) uploader!.update(path, render);
        else writeFileSync(path, render(), { mode: MODE });
      } catch (error) {
        writeStderr(`volley: error: cannot write the ${option}: ${(error as Error).message}\n`);
      }
    }
  };
  const writeAtExit = () => {
    write();
    uploader?.flushSync();
  };
  events.subscribe((event) => {
    view.add(event);
    if (event.kind === "applicationStart") process.on("exit", writeAtExit);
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
