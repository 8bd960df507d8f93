import { VolleyError } from "../../lib/errors.js";

/** Says of a ROW_NOT_TRANSFERABLE error that its value is inside `outer`. With `.user`, `row.save` becomes `row.user.save`. */
export function insidePath(outer: string, error: unknown): unknown {
  if (outer === "" || !VolleyError.is(error, "ROW_NOT_TRANSFERABLE")) return error;
  const inner = error.details.path ?? "";
  const path = shorten(outer + inner);
  const message = error.message.replace(placeOf(inner), "");
  return new VolleyError("ROW_NOT_TRANSFERABLE", message + placeOf(path), { details: { ...error.details, path } });
}

function placeOf(path: string): string {
  return ` (at row${path})`;
}

function shorten(path: string): string {
  return path.length <= 200 ? path : `${path.slice(0, 100)}…${path.slice(-100)}`;
}
