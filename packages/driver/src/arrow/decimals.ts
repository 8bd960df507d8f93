/** Exact conversion between decimal text and Arrow's decimals, which are scaled integers stored as 32-bit words. */

const DECIMAL = /^([+-]?)(?=\.?\d)(\d*)\.?(\d*)(?:e([+-]?\d{1,3}))?$/i;

/** Returns `text` times 10^scale, or undefined if that is not an integer with at most `precision` digits. */
export function parseDecimal(text: string, precision: number, scale: number): bigint | undefined {
  const match = DECIMAL.exec(text);
  if (match === null) return undefined;
  const [, sign, whole, fraction = "", exponent = "0"] = match;
  const shift = scale + Number(exponent) - fraction.length;
  const digits = BigInt(`${whole}${fraction}`) * 10n ** BigInt(Math.max(shift, 0));
  const divisor = 10n ** BigInt(Math.max(-shift, 0));
  if (digits % divisor !== 0n || digits / divisor >= 10n ** BigInt(precision)) return undefined;
  return sign === "-" ? -digits / divisor : digits / divisor;
}

/** Stores the integer in little-endian two's complement. */
export function writeDecimal(unscaled: bigint, words: Uint32Array): void {
  for (let i = 0; i < words.length; i++) words[i] = Number(BigInt.asUintN(32, unscaled >> BigInt(32 * i)));
}

export function formatDecimal(words: Uint32Array, scale: number): string {
  const bits = words.reduceRight((high, word) => (high << 32n) | BigInt(word), 0n);
  const unscaled = BigInt.asIntN(32 * words.length, bits);
  if (scale <= 0) return String(unscaled * 10n ** BigInt(-scale));
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, "0");
  return `${unscaled < 0n ? "-" : ""}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}
