/** Chooses a file's compression codec by the extension of its name, as Hadoop does. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { FileSplit } from "@volley/engine/runtime/task/task-io.js";

const EXTENSION_TO_CODEC: ReadonlyMap<string, FileSplit["codec"]> = new Map([
  ["gz", "gzip"],
  ["gzip", "gzip"],
  ["bgz", "gzip"],
  ["deflate", "deflate"],
  ["zst", "zstd"],
  ["zstd", "zstd"],
  ["bz2", "bzip2"],
  ["bzip2", "bzip2"],
  ["br", "brotli"],
]);

/** Some of these, such as Hadoop's snappy and lz4 files, have no signature: only the name identifies them. */
const UNSUPPORTED_EXTENSIONS = new Set(
  "snappy sz lz4 lzo lzo_deflate lzf xz lzma zip 7z rar tar tgz tbz2 txz".split(" "),
);

/** Returns undefined for an uncompressed file. Throws FILE_UNSUPPORTED for a format that Volley cannot decompress. */
export function codecOf(path: string): FileSplit["codec"] {
  const extension = extensionOf(path);
  if (!UNSUPPORTED_EXTENSIONS.has(extension)) return EXTENSION_TO_CODEC.get(extension);
  throw new VolleyError(
    "FILE_UNSUPPORTED",
    `cannot read ${path}: the .${extension} format is not supported. Decompress the file, convert it to gzip or ` +
      "bzip2, or read its bytes with binaryFiles",
    { details: { path } },
  );
}

/** @internal Like `codecOf`, but returns undefined for a format that Volley cannot decompress. */
export function supportedCodecOf(path: string): FileSplit["codec"] {
  return EXTENSION_TO_CODEC.get(extensionOf(path));
}

/** Throws FILE_UNSUPPORTED if the name is that of a compressed file. */
export function requireUncompressed(path: string): void {
  const extension = extensionOf(path);
  if (!UNSUPPORTED_EXTENSIONS.has(extension) && !EXTENSION_TO_CODEC.has(extension)) return;
  throw new VolleyError(
    "FILE_UNSUPPORTED",
    `cannot read ${path}: this source does not read compressed (.${extension}) files. Decompress the file first`,
    { details: { path } },
  );
}

function extensionOf(path: string): string {
  return /[^/]\.([^./]*)$/.exec(path)?.[1]?.toLowerCase() ?? "";
}
