/** Checks the options that `icebergTable` and `session.read.iceberg` have in common. */

import { type IcebergCatalog, type IcebergOptions, VolleyError } from "volley";
import { checkOptions, isRecord, type OptionRule } from "volley/extend";
import { DELTA_LOG_OPTIONS } from "../delta/options.js";

const isHeaderValue = (value: unknown) => typeof value === "string" && /^[ -~]+$/.test(value);
const isSnapshotId = (value: unknown) =>
  typeof value === "string" ? /^-?\d+$/.test(value) : typeof value === "bigint" || Number.isSafeInteger(value);

const TEXT: OptionRule = [(value) => typeof value === "string" && value !== "", "a non-empty string"];
const HTTP_URL: OptionRule = [
  (value) => typeof value === "string" && /^https?:\/\/[^/@?#]+(\/[^?#]*)?$/i.test(value) && URL.canParse(value),
  "an http:// or https:// URL without a user or a query",
];

export const ICEBERG_OPTIONS = ["catalog", "snapshotId", "allowedRoots"];

/** Returns a copy of the options. Throws INVALID_ARGUMENT unless they are valid. */
export function checkedIcebergOptions(options: IcebergOptions, method: string): IcebergOptions {
  checkOptions(options, method, {
    catalog: undefined,
    snapshotId: [isSnapshotId, "a bigint or a string of digits, because a number loses digits above 2^53"],
    allowedRoots: DELTA_LOG_OPTIONS.allowedRoots,
  });
  const { catalog, snapshotId, allowedRoots } = options;
  if (catalog !== undefined) checkCatalog(catalog, `${method}: catalog`);
  return { catalog: structuredClone(catalog), snapshotId, allowedRoots: allowedRoots?.map(String) };
}

function checkCatalog(catalog: IcebergCatalog, subject: string): void {
  const isHeader = ([name, value]: [string, unknown]) => /^[\w-]+$/.test(name) && isHeaderValue(value);
  checkOptions(
    catalog,
    subject,
    {
      uri: HTTP_URL,
      warehouse: TEXT,
      prefix: TEXT,
      token: [isHeaderValue, "a non-empty line of ASCII text"],
      credential: TEXT,
      scope: TEXT,
      oauth2ServerUri: HTTP_URL,
      sigv4: [(value) => typeof value === "boolean" || isRecord(value), "true, false or { region, service }"],
      headers: [(value) => isRecord(value) && Object.entries(value).every(isHeader), "an object of ASCII strings"],
    },
    { required: ["uri"], hidesValues: true },
  );
  const { token, credential, sigv4 } = catalog;
  if (typeof sigv4 === "object") checkOptions(sigv4, `${subject}.sigv4`, { region: TEXT, service: TEXT });
  if ([token, credential, sigv4].filter(Boolean).length > 1)
    throw new VolleyError("INVALID_ARGUMENT", `${subject} takes only one of token, credential and sigv4`);
}
