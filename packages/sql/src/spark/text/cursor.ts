/** Reads the tokens of a statement in order. Whatever a parser leaves unread is an error, so no clause can be ignored. */

import { VolleyError } from "volley";
import { withoutSecrets } from "volley/internal";
import { is, type Token } from "./tokens.js";

/** This many words are enough to name a clause in an error. */
const NAMED_WORDS_MAX = 3;

export function unsupportedStatement(construct: string, advice = "docs/guide/warehouse.md lists what is"): VolleyError {
  return new VolleyError("SQL_UNSUPPORTED", `${construct} is not supported; ${advice}`);
}

export class Cursor {
  readonly #source: string;
  readonly #tokens: Token[];
  #position = 0;

  constructor(source: string, tokens: readonly Token[]) {
    this.#source = source;
    this.#tokens = [...tokens];
  }

  get next(): Token | undefined {
    return this.#tokens[this.#position];
  }

  /** Whether one of the phrases follows. A phrase has keywords or symbols in lower case, with spaces between them. */
  sees(...phrases: string[]): boolean {
    return phrases.some((phrase) => phrase.split(" ").every((word, at) => is(this.#tokens[this.#position + at], word)));
  }

  /** Like `sees`, and reads the phrase. */
  accept(...phrases: string[]): boolean {
    const found = phrases.find((phrase) => this.sees(phrase));
    this.#position += found?.split(" ").length ?? 0;
    return found !== undefined;
  }

  expect(phrase: string): void {
    if (!this.accept(phrase)) throw this.#expected(phrase.toUpperCase());
  }

  /** Reads the `>` that ends a type, which may be half of the token `>>`. */
  closeType(): void {
    const token = this.next;
    if (token !== undefined && is(token, ">>")) this.#tokens[this.#position] = { ...token, text: ">" };
    else this.expect(">");
  }

  take(description: string, ...kinds: Token["kind"][]): Token {
    const token = this.next;
    if (token === undefined || !kinds.includes(token.kind)) throw this.#expected(description);
    this.#position++;
    return token;
  }

  identifier(): string {
    return this.take("a name", "word", "name").text;
  }

  string(): string {
    return this.take("a string", "string").text;
  }

  number(): number {
    return Number(this.take("a number", "number").text);
  }

  name(): string[] {
    if (this.next?.kind === "string")
      throw unsupportedStatement("A path", "give it a name with the session's option tables");
    if (this.sees("identifier") && this.#tokens[this.#position + 1]?.kind === "(") throw this.unsupported();
    return this.list(() => this.identifier(), ".");
  }

  list<T>(readItem: (cursor: Cursor) => T, separator = ","): T[] {
    const items = [readItem(this)];
    while (this.accept(separator)) items.push(readItem(this));
    return items;
  }

  inBrackets<T>(read: (cursor: Cursor) => T): T {
    const inner = new Cursor(this.#source, this.take("(", "(").children);
    const result = read(inner);
    inner.end();
    return result;
  }

  listInBrackets<T>(readItem: (cursor: Cursor) => T): T[] {
    return this.inBrackets((inner) => inner.list(readItem));
  }

  /** Returns the text up to the end, or up to one of the phrases outside brackets and CASE. */
  textUntil(...phrases: string[]): string {
    const first = this.next;
    let last: Token | undefined;
    for (let depth = 0; this.next !== undefined; this.#position++) {
      if (!is(last, ".")) {
        if (depth === 0 && this.sees(...phrases)) break;
        if (this.sees("case")) depth++;
        if (this.sees("end") && depth > 0) depth--;
      }
      last = this.next;
    }
    if (first === undefined || last === undefined) throw this.#expected("an expression or a query");
    return this.#source.slice(first.start, last.end);
  }

  end(): void {
    if (this.next !== undefined) throw this.unsupported();
  }

  /** Returns the error that names the following words. `before` are those that have been read. */
  unsupported(before = ""): VolleyError {
    if (this.next?.kind !== "word") return this.#expected("a keyword");
    const following = this.#tokens.slice(this.#position, this.#position + NAMED_WORDS_MAX);
    const end = following.findIndex(({ kind }) => kind !== "word");
    const words = following.slice(0, end < 0 ? undefined : end).map(({ text }) => text.toUpperCase());
    return unsupportedStatement([before, ...words].join(" ").trim());
  }

  #expected(what: string): VolleyError {
    const place = this.next === undefined ? "at its end" : `in place of ${withoutSecrets(this.next.text)}`;
    return new VolleyError("SQL_PARSE", `the statement needs ${what} ${place}`);
  }
}
