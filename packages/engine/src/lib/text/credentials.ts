/** Finds the credentials in a text, so that errors, logs, events and reports all leave out the same ones. */

import { withoutSecrets } from "../files/locations.js";

export const HIDDEN = "[hidden]";

/** The end of a name in lower case and without separators. A bare `key` is usually that of a pair or of a table. */
const CREDENTIAL_NAME =
  /(?:pass(?:word|wd|phrase)(?:hash)?|^pwd|secret|credentials?|authorization|cookie|(?:api|access|private|secret|account|signing|encryption)key|(?:api|access|auth|bearer|refresh|session)token)$/;
/** `pass` is a word of its own in `smtp_pass` and `dbPass`, but not in `bypass`. */
const PASS = /(?:^|[^a-z])pass$|Pass$|(?:^|[^A-Z])PASS$/;
/** The value of a bare `pass` that is a score or the number of a round. */
const SCORE = /^\d{1,3}(?:\.\d+)?$/;
/** A shorter `token` is probably a word of a text. */
const TOKEN_LENGTH_MIN = 16;

/** A name in JSON or in JavaScript notation. The JSON may itself be quoted, which escapes its quotes. */
const FIELD_NAME = /(?<![\w-])([\w-]{3,64})(?:\\*["'])?\s?:\s?(?=\\*["'`]|-?\d)/g;
/** A number, or a string, which a message may have cut off. */
const FIELD_VALUE = /-?\d[\d.]*|\\"(?:\\\\\\.|\\[^"]|[^\\\n])*(?:\\")?|(["'`])(?:\\.|(?!\1)[^\\\n])*\1?/y;

const URL_PATTERN = /(?<![a-z0-9+])[a-z][a-z0-9+]{0,15}:\/\/[^\s"`<>]+/gi;
/** Any other parameter of a query may be a key or a signature, and so may a longer value. */
const PLAIN_PARAMETER =
  /^(?:page|per_?page|page_?size|limit|offset|id|q|query|search|sort|order|lang|format|date|from|to)=[^#;=?]{0,15}$/i;
/**
 * The signature of an Azure SAS, and the secrets of connection strings. One in quotes, or in ODBC's braces, is hidden with
 * the rest of its line, because a message may have escaped it or cut it off.
 */
const ASSIGNED_SECRET = /\b(sig|AccountKey|SharedAccessKey|password|pass|pwd)=(\\*["'{].*|[^\s&;"'`]+)/gi;
/** PostgreSQL's detail for a violated constraint, as in `Key (tenant, api_key)=(7, abc) already exists.` */
const KEY_VALUES = /\b(key \((.{1,500}?)\) ?= ?)\((.*\)|.*)/gi;

/** `text` is the field's value, if that is a string or a number. */
export function isCredential(name: string, text = ""): boolean {
  const letters = name.toLowerCase().replace(/[^a-z]/g, "");
  if (letters.endsWith("pass")) return PASS.test(name) && !isScore(name, text);
  return CREDENTIAL_NAME.test(letters) || (letters.endsWith("token") && text.length >= TOKEN_LENGTH_MIN);
}

function isScore(name: string, text: string): boolean {
  return name.toLowerCase() === "pass" && SCORE.test(text);
}

/**
 * Hides the credentials of the records, keys, URLs and connection strings that a text quotes. Shorten the text only
 * afterwards, because a password is not recognized in half of a URL.
 *
 * @example hideCredentials('{"id":1,"password":"x"}') // '{"id":1,"password":[hidden]}'
 */
export function hideCredentials(text: string): string {
  const hideKey = (all: string, key: string, names: string, values: string) =>
    names.split(/\W+/).some((name) => isCredential(name, values)) ? `${key}(${HIDDEN})` : all;
  return hideInAddresses(hideFields(text).replace(KEY_VALUES, hideKey));
}

/** The part of `hideCredentials` for URLs and connection strings, which also suits names. */
export function hideInAddresses(given: string): string {
  const text = given.includes("://") ? given.replace(URL_PATTERN, hideInUrl) : given;
  const hideValue = (all: string, name: string, value: string) => (isScore(name, value) ? all : `${name}=${HIDDEN}`);
  return text.includes("=") ? text.replace(ASSIGNED_SECRET, hideValue) : text;
}

/** Keeps the fragment, which links to the documentation have, and a question mark that is part of a glob. */
function hideInUrl(url: string): string {
  const withoutUser = url.includes("@") ? withoutSecrets(url) : url;
  return withoutUser.replace(/^(https?:[^?]*|[^?]*(?=\?.*=))\?([^']*[^'\\])/i, (_, address: string, query: string) => {
    const parameters = query.split("&");
    const shown = parameters.filter((parameter) => PLAIN_PARAMETER.test(parameter));
    return `${address}?${(shown.length < parameters.length ? [...shown, HIDDEN] : shown).join("&")}`;
  });
}

function hideFields(text: string): string {
  let result = "";
  let copied = 0;
  for (const field of text.matchAll(FIELD_NAME)) {
    const start = field.index + field[0].length;
    // An unquoted name and a number are also the place of an error, as in `at readSecret:12`.
    if (field.index < copied || /^[\w-]+:\d/.test(text.slice(field.index, start + 1))) continue;
    FIELD_VALUE.lastIndex = start;
    const [value] = FIELD_VALUE.exec(text) ?? [];
    if (value === undefined || !isCredential(field[1] as string, value.replace(/^\\?["'`]|\\?["'`]$/g, ""))) continue;
    result += text.slice(copied, start) + HIDDEN;
    copied = start + value.length;
  }
  return result + text.slice(copied);
}
