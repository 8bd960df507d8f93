/** A value that an error quotes, if it is how R, pandas, spreadsheets or databases write a missing value. */
const MISSING_VALUE = /(?:has the value|convert string) (["'])(NA|N\/A|n\/a|#N\/A|NULL|null|None|nan|\\\\?N|[-?.])\1/;

/**
 * Returns a line that suggests `nullValue` if an error message is about a value such as "NA", and otherwise "".
 *
 * @example nullValueHint('field "delay" has the value "NA": expected a number')
 */
export function nullValueHint(message: string): string {
  const value = MISSING_VALUE.exec(message)?.[2]?.replace(/^\\+/, "\\");
  if (value === undefined) return "";
  return `\nIf it stands for a missing value in a CSV file, set the option nullValue: ${JSON.stringify(value)}, and allow null in the schema.`;
}
