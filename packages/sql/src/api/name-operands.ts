/** Where PySpark's functions take a string as the name of a column. Everywhere else, it is text. */

import type { SparkFunctionName } from "../spark/function-table.js";
import { words } from "../spark/text/tokens.js";

const EVERY_OPERAND =
  words(`array array_except array_intersect array_repeat array_union arrays_overlap arrays_zip add_months
  atan2 coalesce concat corr count_distinct covar_pop covar_samp date_add date_sub datediff div endswith get greatest hypot ifnull
  least left levenshtein log ltrim make_date make_timestamp map map_concat map_from_arrays max_by min_by months_between nanvl
  nullif overlay pmod pow repeat right round rtrim sequence slice split_part substring trim try_divide try_element_at`);

const OTHER_OPERANDS: Partial<Record<SparkFunctionName, (index: number) => boolean>> = {
  concat_ws: (index) => index > 0,
  date_trunc: (index) => index === 1,
  extract: (index) => index === 1,
  format_string: (index) => index > 0,
  locate: (index) => index === 1,
  raise_error: () => false,
  split: (index) => index !== 1,
};

/** By default, only the first operand may be a name. */
export function takesName(name: SparkFunctionName, index: number): boolean {
  return EVERY_OPERAND.has(name) || (OTHER_OPERANDS[name]?.(index) ?? index === 0);
}
