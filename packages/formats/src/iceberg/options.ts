/** Checks the catalog of an Iceberg table, after `checkFormatOptions` has checked the other options. */

import { type IcebergCatalog, type IcebergOptions, VolleyError } from "volley";
import { checkOptions, type OptionRule } from "volley/extend";
import { isRecord } from "volley/schema";

const isHeaderValue = (value: unknown) => typeof value === "string" && /^[ -~]+$/.test(value);

const TEXT: OptionRule = [(value) => typeof value === "string" && value !== "", "a non-empty string"];
const HTTP_URL: OptionRule = [
  (value) => typeof value === "string" && /^https?:\/\/[^/@?#]+(\/[^?#]*)?$/i.test(value) && URL.canParse(value),
  "an http:// or https:// URL without a user or a query",
];

/** Returns a copy of the options. Throws INVALID_ARGUMENT unless they are valid. */
export function checkedIcebergOptions(options: IcebergOptions, method: string): IcebergOptions {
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
