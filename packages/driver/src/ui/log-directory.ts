/** Reads the event logs of finished applications. The files are untrusted input. */

import { BoundedMap } from "@volley/engine/lib/bounded-map.js";
import { mapBounded } from "@volley/storage/bounded-concurrency.js";
import { partsOf } from "../observe/event-log-parts.js";
import { type LogFile, logFilesIn } from "../observe/log-files.js";
import { eventsOf } from "../observe/read-event-log.js";
import { ApplicationView } from "./model/application-view.js";
import type { LogSummary } from "./page-data.js";

const CACHED_VIEWS_MAX = 8;
/** `applicationStart` is among the first lines of a log. */
const HEAD_LINES = 10;
const CONCURRENT_READS = 16;

export async function readApplication(parts: readonly LogFile[]): Promise<ApplicationView> {
  const view = new ApplicationView();
  for await (const event of eventsOf(parts)) {
    if (event === undefined) view.skipLine();
    else view.add(event);
  }
  return view;
}

export class LogDirectory {
  readonly #listFiles: () => Promise<LogFile[]>;
  readonly #views = new BoundedMap<string, { readonly version: string; readonly view: Promise<ApplicationView> }>(
    CACHED_VIEWS_MAX,
  );
  /** By file name. Reading the start of a log costs a request in an object store. */
  readonly #starts = new Map<string, Awaited<ReturnType<typeof startOf>>>();

  /** `path` can be the URL of a directory in an object store. */
  constructor(path: string) {
    this.#listFiles = logFilesIn(path);
  }

  /** Lists the logs, newest first. */
  async list(): Promise<LogSummary[]> {
    const files = await this.#listFiles();
    const logs = await mapBounded(files.filter(isLog), CONCURRENT_READS, async (first) => {
      const { bytes, modifiedMs } = totalOf(partsOf(first.name, files));
      const start = this.#starts.get(first.name) ?? (await startOf(first));
      this.#starts.set(first.name, start);
      return { file: first.name, bytes, appName: start?.appName, startMs: start?.timeMs ?? modifiedMs };
    });
    return logs.sort((a, b) => b.startMs - a.startMs);
  }

  /** Returns undefined unless `file` is the name of a listed log. A log that has grown is read again. */
  async view(file: unknown): Promise<ApplicationView | undefined> {
    const files = await this.#listFiles();
    const name = files.filter(isLog).find((each) => each.name === file)?.name;
    if (name === undefined) return undefined;
    const parts = partsOf(name, files);
    // The size alone is not enough, because rotation also deletes parts.
    const version = JSON.stringify(totalOf(parts));
    let cached = this.#views.get(name);
    if (cached?.version !== version) {
      cached = { version, view: readApplication(parts) };
      // The caller reports a failure, and the next request tries again.
      cached.view.catch(() => this.#views.delete(name));
      this.#views.set(name, cached);
    }
    return cached.view;
  }
}

function isLog({ name }: LogFile): boolean {
  return name.endsWith(".jsonl");
}

/** Returns the total size of a log's parts, and the time of its last change. */
function totalOf(parts: readonly LogFile[]): { bytes: number; modifiedMs: number } {
  return {
    bytes: parts.reduce((sum, { size }) => sum + size, 0),
    modifiedMs: parts.reduce((latest, { modifiedMs }) => Math.max(latest, modifiedMs), 0),
  };
}

/** Returns undefined for a file that cannot be read, such as another user's, so that the other logs are still listed. */
async function startOf(file: LogFile) {
  let lines = 0;
  try {
    for await (const event of eventsOf([file])) {
      if (event?.kind === "applicationStart") return event;
      if (++lines === HEAD_LINES) break;
    }
  } catch (error) {
    if (!["EACCES", "UNAUTHORIZED"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
  return undefined;
}
