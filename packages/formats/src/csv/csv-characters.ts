import { VolleyError } from "volley";
import { showValue } from "volley/internal";

/** The text of null, or several. @internal */
export type NullValue = string | readonly string[];

interface CsvCharacters<N> {
  readonly sep: string;
  readonly quote: string;
  readonly escape: string;
  readonly nullValue: N | string;
}

/** @internal */
export function nullTexts(nullValue: NullValue): readonly string[] {
  return typeof nullValue === "string" ? [nullValue] : nullValue;
}

/**
 * Fills in the defaults of the options that structure a CSV file, whose single values `checkFormatOptions` has accepted.
 *
 * @throws INVALID_ARGUMENT if they do not fit together
 * @internal
 */
export function csvCharacters<N extends NullValue = string>(
  options: { readonly [name in keyof CsvCharacters<N>]?: CsvCharacters<N>[name] | undefined } & {
    nullValue?: N | undefined;
  },
  method: string,
): CsvCharacters<N> {
  const { sep = ",", quote = '"', nullValue = "" } = options;
  const characters = { sep, quote, nullValue, escape: options.escape ?? quote };
  const invalid = (name: keyof typeof characters, expected: string) =>
    new VolleyError("INVALID_ARGUMENT", `${method}: ${name} must be ${expected}, not ${showValue(characters[name])}`);
  const hasQuote = (value: string) => quote !== "" && value.includes(quote);
  if (sep === "" || hasQuote(sep)) throw invalid("sep", "a character other than the quote");
  if (nullTexts(nullValue).some((text) => text.includes(sep) || hasQuote(text)))
    throw invalid("nullValue", "a string without separators, quotes and line breaks");
  if (characters.escape === sep) throw invalid("escape", "one ASCII character other than the separator");
  return characters;
}

/** Whether the name of a file says that tabs separate its fields. */
export function isTabSeparated({ path }: { readonly path: string }): boolean {
  return /\.tsv(\.(b?gz|gzip|deflate|zstd?|bz2|bzip2))?$/i.test(path);
}
