/** Recognizes from its first bytes a file that would decode to garbage, without an error, if it were read as text. */

import { VolleyError } from "../../lib/errors.js";

interface Signature {
  readonly format: string;
  /** The bytes, in hexadecimal. Each is long or unusual enough that no text file begins with it. */
  readonly hex: RegExp;
  /** The file name extension under which Volley decompresses the format. */
  readonly extension?: string;
}

const SIGNATURES: readonly Signature[] = [
  { format: "gzip", hex: /^1f8b08[01]/, extension: ".gz" },
  { format: "bzip2", hex: /^425a683[1-9](314159265359|177245385090)/, extension: ".bz2" },
  { format: "zstd", hex: /^(28b52ffd|5.2a4d18)/, extension: ".zst" },
  { format: "xz", hex: /^fd377a585a00/ },
  { format: "lzma", hex: /^5d0000..0[0-4]ffffffff/ },
  { format: "lzip", hex: /^4c5a495001/ },
  { format: "lz4", hex: /^(04224d18|02214c18)/ },
  { format: "lzo", hex: /^894c5a4f00/ },
  { format: "snappy", hex: /^(ff060000734e61507059|82534e4150505900)/ },
  { format: "Unix compress", hex: /^1f9d(8[9a-f]|90)/ },
  { format: "zip", hex: /^504b(0304|0506|0708)/ },
  { format: "7z", hex: /^377abcaf271c/ },
  { format: "rar", hex: /^526172211a07/ },
  { format: "tar", hex: /^.{514}7573746172(00|202000)/ },
  { format: "Parquet", hex: /^5041523115/ },
  { format: "Avro", hex: /^4f626a01/ },
  { format: "Arrow", hex: /^4152524f57310000/ },
  { format: "Hadoop SequenceFile", hex: /^53455106/ },
  { format: "UTF-32", hex: /^(0000feff|fffe0000)/ },
];
/** Too short to rule out text in other encodings, but not valid as UTF-8 text. */
const ZLIB: Signature = { format: "zlib", hex: /^78(01|9c|da[^89ab])/, extension: ".deflate" };
/** The tar signature is the furthest from the start. */
export const SIGNATURE_BYTES = 265;

/** Checks the start of a file's (decompressed) content. Throws FILE_UNSUPPORTED for a known binary format. */
export function requireText(firstBytes: Uint8Array, path: string, encoding: string): void {
  const hex = Buffer.from(firstBytes.subarray(0, SIGNATURE_BYTES)).toString("hex");
  const found = (encoding === "utf-8" ? [...SIGNATURES, ZLIB] : SIGNATURES).find((each) => each.hex.test(hex));
  if (found === undefined) return;
  const advice =
    found.extension === undefined
      ? "extract or convert it first"
      : `a file is decompressed (once) only if its name ends in ${found.extension}; rename or decompress it`;
  throw new VolleyError(
    "FILE_UNSUPPORTED",
    `${path} contains ${found.format} data, which cannot be read as text: ${advice}, or read it with binaryFiles`,
    { details: { path } },
  );
}
