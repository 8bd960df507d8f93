/** Writes bigints as JSON numbers with all their digits. `JSON.rawJSON` can do that only from Node 21 on. */

/**
 * Returns the JSON text that `stringify` creates. It must replace each bigint with the result of `placeholderOf`, and is
 * called again if a string of the data looks like a placeholder.
 */
export function withExactIntegers(stringify: (placeholderOf: (value: bigint) => number | string) => string): string {
  for (let marker = "bigint:"; ; marker += marker) {
    let placeholders = 0;
    const text = stringify((value) => {
      if (Number.isSafeInteger(Number(value))) return Number(value);
      placeholders++;
      return `${marker}${value}`;
    });
    if (placeholders === 0) return text;
    let found = 0;
    const exact = text.replace(new RegExp(`"${marker}(-?\\d+)"`, "g"), (_, digits: string) => {
      found++;
      return digits;
    });
    if (found <= placeholders) return exact;
  }
}
