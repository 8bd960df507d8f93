import { VolleyError } from "volley";

const MAX_SHOWN_LENGTH = 200;

/** Makes a syntax error in translated text quote the text that the user wrote. */
export function withWrittenText(error: unknown, written: string): unknown {
  if (!VolleyError.is(error, "SQL_PARSE")) return error;
  const [, near] = /at or near "(.*?)"(?: in line|$)/s.exec(error.message) ?? [];
  const text = written.replace(/\s+/g, " ").trim();
  const isWritten = near !== undefined && text.toLowerCase().includes(near.toLowerCase());
  const shown = text.length > MAX_SHOWN_LENGTH ? `${text.slice(0, MAX_SHOWN_LENGTH)}...` : text;
  const place = isWritten ? ` at or near "${near}"` : "";
  return new VolleyError(
    "SQL_PARSE",
    `syntax error${place}, or syntax outside the supported subset of Spark's SQL, in: ${shown}`,
  );
}
