/**
 * Refuses `a && b` outside a callback. A column is an object, so that would be just `b`. JavaScript offers no way to
 * intercept the operator, so the call that builds a column is looked up in the source of the script.
 */

import { VolleyError } from "volley";
import { CallSite, withCallSite } from "volley/extend";
import { testedCallAt } from "volley/internal";
import * as aggregate from "./functions/aggregate.js";
import * as callback from "./functions/callback.js";
import * as date from "./functions/date.js";
import * as general from "./functions/general.js";
import * as nested from "./functions/nested.js";
import * as number from "./functions/number.js";
import * as string from "./functions/string.js";
import * as window from "./functions/window.js";
import { NO_OPERATORS } from "./unused-columns.js";

/** These have the names of all calls that return a column. Another name at the position means that the code was compiled. */
const OWNERS = [general.CaseWhen.prototype, aggregate, callback, date, general, nested, number, string, window];

/** @throws INVALID_ARGUMENT if the script tests the result of the running call, or the constant that holds it */
export function refuseTestedColumn(): void {
  const site = new CallSite("a column");
  const { name = "", operator } = testedCallAt(site.place) ?? {};
  if (!OWNERS.some((owner) => name in owner)) return;
  const advice = operator === "??" ? "For a default, write coalesce(a, b)" : NO_OPERATORS;
  const message = `${operator} tests the column that ${name} returns, and not its values. ${advice}`;
  throw withCallSite(new VolleyError("INVALID_ARGUMENT", message), site);
}
