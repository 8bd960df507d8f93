import * as aggregate from "./functions/aggregate.js";
import * as callback from "./functions/callback.js";
import * as date from "./functions/date.js";
import * as general from "./functions/general.js";
import * as nested from "./functions/nested.js";
import * as number from "./functions/number.js";
import * as string from "./functions/string.js";
import * as window from "./functions/window.js";

/** These have the names of all calls that return a column. */
export const COLUMN_MAKERS = [
  general.CaseWhen.prototype,
  aggregate,
  callback,
  date,
  general,
  nested,
  number,
  string,
  window,
];
