/** Splits Spark's SQL into tokens, nested by their brackets. Comments are dropped, and strings and names are decoded. */

import { VolleyError } from "volley";
import { NESTING_MAX, nestedTooDeeply } from "../../base/limits.js";
import { VALUE_MARK } from "../templates.js";

export interface Token {
  /** A "word" is a keyword or a name, and a "name" was in backticks. A "value" is interpolated, and a "parameter" is `:name`. */
  readonly kind: "word" | "name" | "string" | "number" | "symbol" | "value" | "parameter" | "(" | "[";
  /** The decoded text. For a value, it is the index. */
  readonly text: string;
  /** The tokens between the brackets. */
  readonly children: Token[];
  /** Its place in text that has no interpolated values. A bracket ends after its closing one. */
  readonly start: number;
  end: number;
}

const WORD = String.raw`[\p{L}_][\p{L}\p{N}_]*`;
const TOKEN = new RegExp(
  [
    String.raw`(?<space>\s+|--(?:\\\n|[^\r\n])*)`,
    `(?<raw>[rR](?:'[^']*'|"[^"]*"))`,
    String.raw`(?<string>'(?:\\[^]|''|[^'\\])*'|"(?:\\[^]|""|[^"\\])*")`,
    "(?<name>`(?:``|[^`])*`)",
    String.raw`(?<number>(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?\w*)`,
    `(?<word>${WORD})`,
    String.raw`${VALUE_MARK}(?<value>\d+)${VALUE_MARK}`,
    `:(?<parameter>${WORD})`,
    String.raw`(?<symbol>/\*|<=>|<<|>>|[<>=!]=|<>|\|\||::|->|=>|[^])`,
  ].join("|"),
  "uy",
);
const ESCAPE = /\\(?:u([\da-fA-F]{4})|U([\da-fA-F]{8})|([01][0-7]{2})|([\s\S]))|''|""/g;
/** The backslash stays before `%` and `_`, for LIKE. Before any other character it is dropped. */
const ESCAPED: Readonly<Record<string, string>> = {
  0: "\0",
  b: "\b",
  n: "\n",
  r: "\r",
  t: "\t",
  Z: "\x1a",
  "%": "\\%",
  _: "\\_",
};

/** `parts` is the text around the interpolated values. Throws SQL_PARSE, or INVALID_ARGUMENT for a value inside quotes. */
export function tokenize(parts: readonly string[]): Token[] {
  if (parts.some((part) => part.includes(VALUE_MARK))) throw syntaxError("a NUL character; use a parameter");
  const source = parts
    .map((part, index) => (index === 0 ? part : `${VALUE_MARK}${index - 1}${VALUE_MARK}${part}`))
    .join("");
  const root: Token = { kind: "(", text: "", children: [], start: 0, end: source.length };
  const open = [root];
  for (const { kind, text, start, end } of scan(source)) {
    const parent = open.at(-1) as Token;
    if (text === ")" || text === "]") {
      if (parent === root || (parent.kind === "(") !== (text === ")")) throw syntaxError(`an unmatched ${text}`);
      parent.end = end;
      open.pop();
      continue;
    }
    const token = { ...decode(kind, text), children: [], start, end };
    const previous = parent.children.at(-1);
    // Adjacent strings are one string.
    if (token.kind === "string" && previous?.kind === "string")
      parent.children.splice(-1, 1, { ...previous, end, text: previous.text + token.text });
    else parent.children.push(token);
    if (token.kind === "(" || token.kind === "[") open.push(token);
    if (open.length > NESTING_MAX + 1) throw nestedTooDeeply("the text", "Move a part of it into a view");
  }
  if (open.length > 1) throw syntaxError(`an unmatched ${open.at(-1)?.kind}`);
  return root.children;
}

/** Yields the undecoded tokens, without spaces and comments. */
function* scan(source: string) {
  for (let position = 0; position < source.length;) {
    TOKEN.lastIndex = position;
    const match = TOKEN.exec(source) as RegExpExecArray;
    const [kind, text] = Object.entries(match.groups ?? {}).find(([, found]) => found !== undefined) as [
      string,
      string,
    ];
    position = text === "/*" ? endOfComment(source, position) : TOKEN.lastIndex;
    if (kind !== "space" && text !== "/*") yield { kind, text, start: match.index, end: position };
  }
}

/** Splits a script at its semicolons. Lines count from 1. */
export function* splitStatements(script: string): Generator<{ text: string; line: number }> {
  let first: number | undefined;
  const upTo = (end?: number) => ({ text: script.slice(first, end), line: lineAt(script, first ?? 0) });
  for (const { text, start } of scan(script)) {
    if (text !== ";") first ??= start;
    else if (first !== undefined) {
      yield upTo(start);
      first = undefined;
    }
  }
  if (first !== undefined) yield upTo();
}

function lineAt(source: string, position: number): number {
  return source.slice(0, position).split("\n").length;
}

/** Returns the tokens at every depth. */
export function allTokens(tokens: readonly Token[]): Token[] {
  return tokens.flatMap((token) => [token, ...allTokens(token.children)]);
}

function decode(kind: string, text: string): Pick<Token, "kind" | "text"> {
  if (text === "(" || text === "[") return { kind: text, text };
  if (/^['"`]$/.test(text)) throw syntaxError(`an unmatched ${text}`);
  if (text.includes(VALUE_MARK))
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `a value inside quotes would be ignored, because values never become text. Write concat('%', \${term}, '%')`,
    );
  if (kind === "raw") return { kind: "string", text: text.slice(2, -1) };
  if (kind === "name") return { kind, text: text.slice(1, -1).replaceAll("``", "`") };
  if (kind !== "string") return { kind: kind as Token["kind"], text };
  const quote = text.charAt(0);
  const decoded = text
    .slice(1, -1)
    .replace(ESCAPE, (all, short?: string, long?: string, octal?: string, other?: string) => {
      const hex = short ?? long;
      if (hex !== undefined) return String.fromCodePoint(Number.parseInt(hex, 16));
      if (octal !== undefined) return String.fromCodePoint(Number.parseInt(octal, 8));
      if (other !== undefined) return ESCAPED[other] ?? other;
      return all.startsWith(quote) ? quote : all;
    });
  return { kind, text: decoded };
}

/** Comments nest. */
function endOfComment(source: string, start: number): number {
  let depth = 0;
  for (const { 0: mark, index } of source.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === "/*" ? 1 : -1;
    if (depth === 0) return start + index + mark.length;
  }
  throw syntaxError(`an unmatched /* in line ${lineAt(source, start)}`);
}

function syntaxError(problem: string): VolleyError {
  return new VolleyError("SQL_PARSE", `the text has ${problem}`);
}

/** Whether a token is one of these keywords or symbols, which are in lower case. */
export function is(token: Token | undefined, ...strings: string[]): boolean {
  return (token?.kind === "word" || token?.kind === "symbol") && strings.includes(token.text.toLowerCase());
}

export function splitAtCommas(tokens: readonly Token[]): Token[][] {
  const items: Token[][] = tokens.length === 0 ? [] : [[]];
  for (const token of tokens) {
    if (is(token, ",")) items.push([]);
    else items.at(-1)?.push(token);
  }
  return items;
}

export const words = (text: string) => new Set(text.split(/\s+/));
