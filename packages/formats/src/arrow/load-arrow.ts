/** Loads `apache-arrow` on first use, so that the other formats do not pay for it. */

import { zstdDecompressSync } from "node:zlib";
import type * as ApacheArrow from "apache-arrow";
import type * as FileMetadata from "apache-arrow/ipc/metadata/file";
import { VolleyError } from "volley";
import { requirePeer } from "volley/extend";
import { decompressLz4Frame } from "./lz4-frame.js";

export type Arrow = typeof ApacheArrow;
/** Loads the ES module build, or returns undefined if the application is CommonJS. */
export type ImportArrow = () => Promise<Arrow> | undefined;
type ArrowWithFooter = Arrow & Pick<typeof FileMetadata, "Footer">;

let loaded: ArrowWithFooter | undefined;

/** Returns the CommonJS build. Its enums and predicates such as `DataType.isList` also work for other builds. */
export function loadArrow(): ArrowWithFooter {
  if (loaded !== undefined) return loaded;
  // `requirePeer` also copies the package to cluster hosts.
  const load = <T>(specifier: string) => requirePeer<T>(specifier, "Arrow", "apache-arrow");
  const { Footer } = load<typeof FileMetadata>("apache-arrow/ipc/metadata/file");
  loaded = { ...load<typeof ApacheArrow>("apache-arrow"), Footer };
  // pyarrow compresses Feather files by default, and apache-arrow comes without codecs.
  const { compressionRegistry: codecs, CompressionType } = loaded;
  // The copy is aligned for typed arrays, which the decoder's result may not be.
  const decodeZstd = (bytes: Uint8Array) => new Uint8Array(zstdDecompressSync(bytes));
  if (!codecs.get(CompressionType.ZSTD)) codecs.set(CompressionType.ZSTD, { decode: decodeZstd });
  if (!codecs.get(CompressionType.LZ4_FRAME)) codecs.set(CompressionType.LZ4_FRAME, { decode: decompressLz4Frame });
  return loaded;
}

/**
 * Returns the build that `schema` was created with. Without a schema, it is the ES module build if Volley was imported,
 * and the CommonJS build if Volley was required. The functions of one build (`tableToIPC`, `makeData`) do not recognize
 * the data types of the other, so a table must be made with the build that the application uses.
 */
export async function applicationArrow(schema: unknown, importArrow: ImportArrow): Promise<Arrow> {
  for (const load of [importArrow, loadArrow]) {
    const arrow = await load();
    if (arrow === undefined) continue;
    // Not `instanceof`, which is true for the schemas of every build.
    if (schema === undefined || Object.prototype.isPrototypeOf.call(arrow.Schema.prototype, schema as object))
      return arrow;
  }
  throw new VolleyError(
    "INVALID_ARGUMENT",
    Array.isArray((schema as ApacheArrow.Schema | null)?.fields)
      ? "toArrow: the schema is from another copy of apache-arrow than Volley's; install one version for both (see `npm ls apache-arrow`), and load both packages with import or both with require"
      : 'toArrow: schema must be a zod schema or a Schema of apache-arrow, such as new Schema([new Field("id", new Int32())])',
  );
}
