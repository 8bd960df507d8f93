/**
 * Finds a table's metadata, and decides which files it may name.
 *
 * Each writer of a table controls its metadata, including `location`. The driver's own access is therefore limited
 * to the table in whose `metadata` directory the user has found the metadata file, or that the catalog names, and to
 * `allowedRoots`. No symbolic link is followed out of these.
 */

import { isAbsolute, resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import { type IcebergCatalog, type IcebergOptions, type VolleyContext, VolleyError } from "volley";
import { type FileSystem, fileSystem, type InputFile } from "volley/extend";
import { isCloudUrl, joinPath, pathOfFileUrl, type VendedAccess, withoutSecrets } from "volley/internal";
import { parseJson } from "volley/schema";
import { decoding, unsupportedFile } from "../read/random-access.js";
import { type LoadedTable, RestCatalog } from "./rest-catalog.js";
import { locationOf } from "./table-metadata.js";

/** Metadata files with many snapshots reach some tens of megabytes. */
const METADATA_BYTES_MAX = 500 << 20;
const METADATA_NAME = /\.metadata\.json(\.gz)?$/;
const HINT_NAME = "version-hint.text";
const HINT_BYTES_MAX = 1024;

export interface OpenTable {
  /** The name of the table, or the path of its metadata file. */
  readonly name: string;
  /** The parsed JSON. */
  readonly metadata: unknown;
  /** Returns the files that the metadata names, with their sizes if it has them. */
  describe(files: readonly { readonly path: string; readonly size?: number | undefined }[]): Promise<InputFile[]>;
}

export function openTable(
  context: VolleyContext,
  table: string,
  { catalog, allowedRoots = [] }: IcebergOptions,
  signal: AbortSignal | undefined,
): Promise<OpenTable> {
  const roots = allowedRoots.map(String);
  return catalog === undefined
    ? openFile(fileSystem(context), table, roots)
    : openInCatalog(context, catalog, table, roots, signal);
}

async function openFile(files: FileSystem, location: string, allowedRoots: readonly string[]): Promise<OpenTable> {
  const given = files.directory(location).path;
  const isFile = /\.json(\.gz)?$/.test(given);
  const path = isFile ? given : await findByHint(files, location);
  const root = tableDirectory(path);
  // A file in any other directory, such as that of downloads, must not open everything next to it.
  const roots = /[/\\]metadata[/\\][^/\\]*$/.test(path) ? [root, ...allowedRoots] : allowedRoots;
  const [file] = await files.describeFiles([path], roots === allowedRoots ? [path] : roots);
  const bytes = await files.readRange(file!, 0, file!.size);
  const metadata = decoding(path, () => {
    const isCompressed = bytes[0] === 0x1f && bytes[1] === 0x8b;
    return parseJson(
      new TextDecoder().decode(isCompressed ? gunzipSync(bytes, { maxOutputLength: METADATA_BYTES_MAX }) : bytes),
    );
  });
  // A table that has been copied still names its files by its old location.
  const old = plainLocation(decoding(path, () => locationOf(metadata)));
  const allowed = [root, ...allowedRoots.map((each) => files.directory(each).path)];
  const isMoved = !allowed.some((directory) => isWithin(old, directory));
  const move = (each: string) => (isMoved && isWithin(each, old) ? root + each.slice(old.length) : each);
  return { name: path, metadata, describe: describer(path, files, roots, move) };
}

/** Without a catalog, only a table that has a version hint says which metadata file is current. */
async function findByHint(files: FileSystem, location: string): Promise<string> {
  const directory = files.directory(location);
  const listed = await directory.list("metadata");
  const names = listed.filter((name) => METADATA_NAME.test(name));
  if (names.length === 0)
    throw new VolleyError(
      "FILE_NOT_FOUND",
      `there is no Iceberg table at ${directory.path}. Pass the path of a metadata file, or a table's name and the option catalog`,
    );
  const hint = listed.includes(HINT_NAME) ? await readHint(files, directory.path) : "";
  const named = (stem: string) => names.find((name) => name.replace(/(\.gz)?\.metadata\.json(\.gz)?$/, "") === stem);
  let name = named(`v${hint}`) ?? (hint === "" ? undefined : named(hint));
  // The hint is written after the commit, so it may be behind.
  for (let next = Number(hint) + 1; name !== undefined && named(`v${next}`) !== undefined; next++)
    name = named(`v${next}`);
  if (name !== undefined) return `${directory.path}/metadata/${name}`;
  const last = names.toSorted((a, b) => a.localeCompare(b, "en", { numeric: true })).at(-1);
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `only the catalog of the Iceberg table ${directory.path} knows which metadata file is current. ` +
      `Pass the table's name and the option catalog, or the path of a file such as ${directory.path}/metadata/${last}`,
  );
}

async function readHint(files: FileSystem, table: string): Promise<string> {
  const [file] = await files.describeFiles([`${table}/metadata/${HINT_NAME}`], [table]);
  return new TextDecoder().decode(await files.readRange(file!, 0, HINT_BYTES_MAX)).trim();
}

async function openInCatalog(
  context: VolleyContext,
  options: IcebergCatalog,
  name: string,
  allowedRoots: readonly string[],
  signal: AbortSignal | undefined,
): Promise<OpenTable> {
  const catalog = RestCatalog.of(context, options);
  const loaded = await catalog.loadTable(name, signal);
  const { metadata, metadataLocation, credentials } = loaded;
  const location = plainLocation(decoding(name, () => locationOf(metadata)));
  const directory = metadataLocation === undefined ? "" : tableDirectory(plainLocation(metadataLocation));
  // A server must not choose which of the driver's local files are read, unless they are in the warehouse that the user named.
  const warehouse = plainLocation(options.warehouse ?? "");
  const isTrusted =
    isCloudUrl(directory) ||
    (isAbsolute(warehouse) && isAbsolute(directory) && isWithin(plainLocation(resolve(directory)), warehouse));
  if (isTrusted && !isCloudUrl(directory)) {
    // Only the check for a link that leads out of the warehouse matters here. A directory cannot be described.
    await fileSystem(context)
      .describeFiles([directory], [warehouse, ...allowedRoots])
      .catch((error: unknown) => {
        if (VolleyError.is(error, "PATH_NOT_ALLOWED")) throw error;
      });
  }

  const own = [directory, location].filter(isCloudUrl);
  const prefixes = credentials.map(({ prefix }) => plainLocation(prefix));
  const vendedFor = [
    ...own,
    ...prefixes.filter((prefix) => [...own, ...allowedRoots.map(plainLocation)].some((each) => isWithin(prefix, each))),
    ...allowedRoots.map(plainLocation).filter((root) => prefixes.some((prefix) => isWithin(root, prefix))),
  ];
  const access = [...new Set(vendedFor.filter(isCloudUrl))].map(
    (each): VendedAccess => ({
      directory: each,
      key: JSON.stringify([options, name]),
      properties: propertiesFor(loaded, each),
      renew: async () => propertiesFor(await catalog.loadTable(name), each),
    }),
  );
  const files = fileSystem(context).withVendedAccess(access);
  return { name, metadata, describe: describer(name, files, [...(isTrusted ? [directory] : []), ...allowedRoots]) };
}

/** The credentials with the longest matching prefix apply. */
function propertiesFor({ config, credentials }: LoadedTable, directory: string): VendedAccess["properties"] {
  const [best] = credentials
    .filter(({ prefix }) => `${directory}/`.startsWith(withUsualScheme(prefix)))
    .sort((a, b) => b.prefix.length - a.prefix.length);
  return { ...config, ...best?.config };
}

function describer(
  name: string,
  files: Pick<FileSystem, "describeFiles">,
  roots: readonly string[],
  move = (path: string) => path,
): OpenTable["describe"] {
  return async (named) => {
    const paths = named.map(({ path }) => move(plainLocation(path)));
    const other = paths.find((path) => /^[a-z][a-z\d+.-]+:/i.test(path) && !isCloudUrl(path));
    if (other !== undefined)
      throw unsupportedFile(
        name,
        `its metadata refers to ${withoutSecrets(other)}, which is in an unsupported kind of storage`,
      );
    const sizes = named.map(({ size = 0 }) => (Number.isSafeInteger(size) && size > 0 ? size : undefined));
    try {
      return await files.describeFiles(paths, roots, sizes);
    } catch (cause) {
      if (!VolleyError.is(cause) || !["FILE_NOT_FOUND", "PATH_NOT_ALLOWED"].includes(cause.code)) throw cause;
      const advice =
        cause.code === "PATH_NOT_ALLOWED"
          ? "If you trust the table, list the directories of its files in the option allowedRoots"
          : "The files of a snapshot are deleted when it expires";
      const problem = cause.message.replace(/ $/, " the directories that Volley may read");
      throw new VolleyError(cause.code, `the Iceberg table ${name} cannot be read: ${problem}. ${advice}`, {
        cause,
        details: cause.details,
      });
    }
  };
}

/** Metadata files are usually in the subdirectory `metadata` of their table. */
function tableDirectory(metadataPath: string): string {
  return metadataPath.replace(/([/\\]metadata)?[/\\][^/\\]*$/, "");
}

/** Returns a path or a URL in one spelling, without a trailing slash. Iceberg's locations have no percent escapes. */
function plainLocation(location: string): string {
  const plain = withUsualScheme(location).replace(/^file:(\/\/(localhost(?=\/))?)?/i, "");
  return (plain.includes("://") ? plain : joinPath(pathOfFileUrl("", plain)!)).replace(/(?<=[^/])\/+$/, "");
}

function withUsualScheme(location: string): string {
  return location.replace(/^s3[an]:/i, "s3:").replace(/^abfs:/i, "abfss:");
}

/** It only compares text. `describeFiles` enforces the roots. */
function isWithin(location: string, directory: string): boolean {
  return `${location}/`.startsWith(`${directory}/`);
}
