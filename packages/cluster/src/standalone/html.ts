/**
 * HTML templating that escapes every value that is not already `Html`, because names, errors and rows come from user
 * code and data.
 */

/** Markup that is safe to insert into a page unescaped. Only `html` creates it. */
export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type HtmlValue = string | number | Html | undefined | readonly HtmlValue[];

const ESCAPES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/**
 * Escapes values for element content and quoted attributes. `undefined` renders as nothing, and arrays are
 * concatenated.
 */
export function html(parts: TemplateStringsArray, ...values: readonly HtmlValue[]): Html {
  let text = parts[0]!;
  for (const [index, value] of values.entries()) text += renderValue(value) + parts[index + 1];
  return new Html(text);
}

function renderValue(value: HtmlValue): string {
  if (value === undefined) return "";
  if (value instanceof Html) return value.text;
  if (typeof value === "object") return value.map(renderValue).join("");
  return String(value).replaceAll(/[&<>"']/g, (char) => ESCAPES[char]!);
}
