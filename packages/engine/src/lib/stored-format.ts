import { VolleyError } from "./errors.js";

/** Throws FILE_UNSUPPORTED if what is stored has a later format than `known`. What has no number has the first format. */
export function requireKnownFormat(subject: string, format: unknown, known: number): void {
  if (Number(format) > known)
    throw new VolleyError("FILE_UNSUPPORTED", `${subject} was written by a newer version of Volley. Upgrade Volley`);
}
