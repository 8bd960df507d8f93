import { type FileMetaData, parquetMetadata, type RowGroup } from "hyparquet";
import { type InputFile, readFileRange } from "volley/extend";
import {
  damagedFile,
  decoding,
  hasMagic,
  openRandomAccess,
  type RandomAccess,
  unsupportedFile,
} from "../read/random-access.js";
import { thriftLength } from "./thrift-length.js";

const MAGIC = "PAR1";
const ENCRYPTED_MAGIC = "PARE";
/** A file ends with the length of its metadata and the magic number. */
const TRAILER_BYTES = 8;
/** Most footers are smaller than this, and are then fetched with one request. */
const TAIL_BYTES = 64 << 10;

/** In a name such as `df.parquet.gzip`, the extension often describes only the compression of the pages. */
export function openParquet(file: InputFile): RandomAccess {
  const isPlain = file.codec !== undefined && hasMagic(readFileRange(file, 0, MAGIC.length), MAGIC);
  return openRandomAccess(isPlain ? { ...file, codec: undefined } : file);
}

/** Throws FILE_DAMAGED if the file is truncated or is not a Parquet file. */
export function readFooter(input: RandomAccess): FileMetaData {
  const { path, size } = input;
  if (size < MAGIC.length + TRAILER_BYTES) throw damagedFile(path, `${size} bytes are too few for a Parquet file`);
  const tail = input.read(Math.max(0, size - TAIL_BYTES), Math.min(size, TAIL_BYTES));
  const trailer = tail.subarray(-TRAILER_BYTES);
  if (hasMagic(trailer.subarray(4), ENCRYPTED_MAGIC)) throw unsupportedFile(path, "it is an encrypted Parquet file");
  if (!hasMagic(trailer.subarray(4), MAGIC)) {
    const isParquet = hasMagic(input.read(0, MAGIC.length), MAGIC);
    throw damagedFile(path, isParquet ? "its Parquet footer is missing" : "it is not a Parquet file");
  }
  const footerBytes = Buffer.from(trailer).readUInt32LE() + TRAILER_BYTES;
  const footer = footerBytes <= tail.length ? tail : input.read(size - footerBytes, footerBytes);
  return decoding(path, () => {
    if (thriftLength(footer.subarray(-footerBytes)) === undefined) throw new Error("its footer is incomplete");
    const metadata = parquetMetadata(footer.buffer as ArrayBuffer, { geoparquet: false });
    const isValid = ({ num_rows: rows, columns }: RowGroup) =>
      rows >= 0 && columns.every(({ meta_data: chunk }) => chunk === undefined || Array.isArray(chunk.path_in_schema));
    if (metadata.row_groups.every(isValid)) return metadata;
    throw new Error("a row group has invalid metadata");
  });
}
