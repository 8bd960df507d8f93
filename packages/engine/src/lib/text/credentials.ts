/** Recognizes the fields of a record that hold credentials, so that messages can leave their values out. */

export const HIDDEN = "[hidden]";

/** The end of a name in lower case and without separators. A bare `key` is usually that of a pair or of a table. */
const CREDENTIAL_NAME =
  /(?:pass(?:word|wd|phrase)(?:hash)?|^pwd|secret|credentials?|authorization|cookie|(?:api|access|private|secret|account|signing|encryption)key|(?:api|access|auth|bearer|refresh|session)token)$/;
/** A shorter `token` is probably a word of a text. */
const TOKEN_LENGTH_MIN = 16;

/** A name in JSON or in JavaScript notation. The JSON may itself be quoted, which escapes its quotes. */
const FIELD_NAME = /(?<![\w-])([\w-]{3,64})(?:\\*["'])?\s?:\s?(?=\\*["'`]|-?\d)/g;
/** A number, or a string, which a message may have cut off. */
const FIELD_VALUE = /-?\d[\d.]*|\\"(?:\\\\\\.|\\[^"]|[^\\\n])*(?:\\")?|(["'`])(?:\\.|(?!\1)[^\\\n])*\1?/y;

/** `text` is the field's value, if that is a string. */
export function isCredential(name: string, text = ""): boolean {
  const letters = name.toLowerCase().replace(/[^a-z]/g, "");
  return CREDENTIAL_NAME.test(letters) || (letters.endsWith("token") && text.length >= TOKEN_LENGTH_MIN);
}

/**
 * Hides the credentials of the records that a text quotes.
 *
 * @example hideCredentials('{"id":1,"password":"x"}') // '{"id":1,"password":[hidden]}'
 */
export function hideCredentials(text: string): string {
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
