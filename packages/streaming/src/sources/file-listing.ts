/** Lists the files of a `fileSource`. */

import { lstat, realpath, stat } from "node:fs/promises";
import {
  type EncodingOptions,
  type FileFormat,
  type ReadJsonOptions,
  type ReadRecordsOptions,
  type VolleyContext,
  VolleyError,
} from "volley";
import { fileSystem, type InputFile } from "volley/extend";
import { canonicalEncoding, singleByteDecoder, supportedCodecOf, systemPath } from "volley/internal";
import { inodeNumber } from "./file-identity.js";
import { locationOf, type ReaderContext } from "./source.js";

export interface FileSettings {
  readonly path: string;
  readonly maxFiles: number;
  readonly ignoreMissingFiles: boolean;
  readonly grownFiles: "reread" | "ignore" | undefined;
  /** Undefined for lines of text. */
  readonly format: FileFormat | undefined;
  readonly readerOptions: ReadRecordsOptions<unknown> & EncodingOptions;
}

/** Whether each record is made of whole lines, whose bytes can be read without those before them. */
export function readsLines({ format, readerOptions }: FileSettings): boolean {
  const { multiLine, rowsAt, encoding = "utf-8" } = readerOptions as ReadJsonOptions<unknown>;
  const canonical = canonicalEncoding(encoding) ?? encoding;
  if (canonical !== "utf-8" && singleByteDecoder(canonical) === undefined) return false;
  return format === undefined || format === "csv" || (format === "json" && multiLine !== true && rowsAt === undefined);
}

/** Returns the files sorted by path. */
export async function listDirectory(
  context: VolleyContext,
  { path, format, readerOptions }: FileSettings,
  mayBeMissing: boolean,
  onSkipped?: (path: string) => void,
): Promise<InputFile[]> {
  try {
    const files = await fileSystem(context).listFiles(path, {
      subdirectories: format === undefined ? "skip" : "onlyPartitions",
      includeHidden: readerOptions.includeHidden,
      isStream: true,
      onSkipped,
    });
    return await withoutLinks(files);
  } catch (error) {
    if (mayBeMissing && VolleyError.is(error, "FILE_NOT_FOUND")) return [];
    throw error;
  }
}

/** Leaves out the symbolic links whose targets are listed, such as the `current.log` of pino-roll. */
async function withoutLinks(files: readonly InputFile[]): Promise<InputFile[]> {
  const describe = async (file: InputFile) => {
    const path = systemPath(file.path);
    // A file that has gone since the listing is left to the next one.
    const [own, target] = await Promise.all([lstat(path), realpath(path)]).catch(() => []);
    return { file, isLink: own?.isSymbolicLink() === true, target };
  };
  const links = new Set<InputFile>();
  for (const [inode, alike] of Map.groupBy(files, (file) => inodeNumber(file))) {
    if (inode === undefined || alike.length === 1) continue;
    const described = await Promise.all(alike.map(describe));
    const listed = new Set(described.flatMap(({ isLink, target }) => (isLink ? [] : target)));
    for (const { file, isLink, target } of described) if (isLink && listed.has(target)) links.add(file);
  }
  return files.filter((file) => !links.has(file));
}

/** Returns the local files that the source does not match, in the directories of its pattern or of its only file. */
export async function listOutside(context: VolleyContext, settings: FileSettings): Promise<InputFile[]> {
  const location = locationOf(settings.path);
  if (location.includes("://") || (await stat(location).catch(() => undefined))?.isDirectory()) return [];
  const options = { subdirectories: "skip", raw: true, isUnchecked: true, isStream: true } as const;
  const beside = await fileSystem(context)
    .listFiles(location.replace(/[^/\\]*$/, "*"), options)
    // A query needs no permission for the files that it does not read.
    .catch((error: unknown) => (VolleyError.is(error) ? [] : Promise.reject(error)));
  const matched = new Set((await listDirectory(context, settings, true)).map(({ path }) => path));
  return beside
    .filter(({ path }) => !matched.has(path))
    .map((file) => ({ ...file, codec: supportedCodecOf(file.path) }));
}

/** Fails the query for the unread lines of a file from `listOutside`, unless its options do without them. */
export function refuseLinesOutside({ warn }: ReaderContext, settings: FileSettings, { path }: InputFile): void {
  if (settings.grownFiles === "ignore") return;
  warn(
    "STREAM_FILE_GROWN",
    `cannot read the last lines of a file that has become ${path}, because ${settings.path} does not match that name. Restart ` +
      `with ${settings.path}*, or rename the file so that it matches. To do without those lines, pass grownFiles: "ignore"`,
  );
}

/** `textFile` takes an existing path literally, unless it contains an asterisk. */
export function escapeWildcards(path: string): string {
  return path.includes("*") ? path.replace(/[*?[\]{},\\]/g, "\\$&") : path;
}
