/**
 * Hadoop's glob syntax: `*` matches any characters, `?` one character, `[ab]` and `[a-z]` a character in a set, `[!a]`
 * and `[^a]` one not in the set, and `{a,b}` alternatives, which may be nested or contain slashes. `\` escapes the next
 * character. These wildcards match within one path segment; glob-walk.ts adds `**`.
 *
 * Matching uses a single backtracking point instead of a regular expression, so even a pattern such as `*a*a*a*b` takes
 * at most O(pattern length * name length).
 */

import { VolleyError } from "@volley/engine/lib/errors.js";

/** `{a,b}{a,b}...` doubles with each group. A pattern that exceeds this limit is a mistake or an attack. */
const ALTERNATIVES_MAX = 10_000;

interface CharacterSet {
  readonly negated: boolean;
  /** Pairs of first and last code point. */
  readonly ranges: readonly (readonly [number, number])[];
}

type Token = number | "*" | "?" | CharacterSet;

/** One path segment of a pattern. `text` is set if the segment has no wildcards. */
export interface NamePattern {
  readonly text: string | undefined;
  /** True if the pattern starts with a literal `_` or `.`, and so explicitly asks for hidden names. */
  readonly includesHidden: boolean;
  matches(name: string): boolean;
}

/** True when a path would be read as a pattern. */
export function isGlob(path: string): boolean {
  return /[*?[\]{}\\]/.test(path);
}

/** Expands braces into a list of brace-free patterns, in the order written. */
export function expandBraces(pattern: string): string[] {
  let budget = ALTERNATIVES_MAX;
  const expand = (text: string): string[] => {
    const group = firstGroup(text, pattern);
    if (group === undefined) return [text];
    const head = text.slice(0, group.start);
    const tails = expand(text.slice(group.end));
    const heads = group.options.flatMap((option) => expand(option));
    budget -= heads.length * tails.length;
    if (budget < 0) throw invalid(pattern, `its braces expand to more than ${ALTERNATIVES_MAX} patterns`);
    return heads.flatMap((option) => tails.map((tail) => head + option + tail));
  };
  return [...new Set(expand(pattern))];
}

interface Group {
  readonly start: number;
  readonly end: number;
  readonly options: readonly string[];
}

function firstGroup(text: string, pattern: string): Group | undefined {
  let depth = 0;
  let start = 0;
  let optionStart = 0;
  const options: string[] = [];
  for (let index = 0; index < text.length; index++) {
    const character = text[index];
    if (character === "\\") index++;
    else if (character === "[") index = setEnd(text, index) ?? index;
    else if (character === "{" && depth++ === 0) {
      start = index;
      optionStart = index + 1;
    } else if (depth === 1 && (character === "," || character === "}")) {
      options.push(text.slice(optionStart, index));
      optionStart = index + 1;
      if (character === "}") return { start, end: index + 1, options };
    } else if (character === "}" && depth > 1) depth--;
  }
  if (depth > 0) throw invalid(pattern, "a { is not closed");
  return undefined;
}

/** Returns the index of the `]` that closes the set at `start`. A leading `]` is a member of the set. */
function setEnd(text: string, start: number): number | undefined {
  let index = start + 1;
  if (text[index] === "!" || text[index] === "^") index++;
  for (let first = true; index < text.length; index++, first = false) {
    if (text[index] === "\\") index++;
    else if (text[index] === "]" && !first) return index;
  }
  return undefined;
}

/** Compiles the pattern for one path segment. Braces must already be expanded. */
export function namePattern(pattern: string): NamePattern {
  const tokens = tokenize(pattern);
  const includesHidden = tokens[0] === 0x5f || tokens[0] === 0x2e;
  if (tokens.every((token) => typeof token === "number")) {
    const text = String.fromCodePoint(...tokens);
    return { text, includesHidden, matches: (name) => name === text };
  }
  return { text: undefined, includesHidden, matches: (name) => matchTokens(tokens, codePoints(name)) };
}

function codePoints(text: string): number[] {
  return Array.from(text, (character) => character.codePointAt(0) as number);
}

function tokenize(pattern: string): Token[] {
  const tokens: Token[] = [];
  for (let index = 0; index < pattern.length;) {
    const point = pattern.codePointAt(index) as number;
    const character = String.fromCodePoint(point);
    if (character === "\\") {
      const escaped = pattern.codePointAt(index + 1);
      if (escaped === undefined) throw invalid(pattern, "a \\ at the end has nothing to escape");
      tokens.push(escaped);
      index += 1 + String.fromCodePoint(escaped).length;
    } else if (character === "[") {
      const end = setEnd(pattern, index);
      if (end === undefined) throw invalid(pattern, "a [ is not closed");
      tokens.push(characterSet(pattern.slice(index + 1, end), pattern));
      index = end + 1;
    } else {
      if (character === "*") {
        if (tokens.at(-1) !== "*") tokens.push("*");
      } else tokens.push(character === "?" ? "?" : point);
      index += character.length;
    }
  }
  return tokens;
}

function characterSet(inside: string, pattern: string): CharacterSet {
  const negated = inside.startsWith("!") || inside.startsWith("^");
  const members: { readonly point: number; readonly plain: boolean }[] = [];
  const points = codePoints(negated ? inside.slice(1) : inside);
  for (let index = 0; index < points.length; index++) {
    const escaped = points[index] === 0x5c && index + 1 < points.length;
    if (escaped) index++;
    members.push({ point: points[index]!, plain: !escaped });
  }
  const ranges: (readonly [number, number])[] = [];
  for (let index = 0; index < members.length; index++) {
    const first = members[index]?.point as number;
    const dash = members[index + 1];
    const last = members[index + 2];
    if (dash !== undefined && last !== undefined && dash.point === 0x2d && dash.plain) {
      if (last.point < first) throw invalid(pattern, "a range in [ ] runs backwards");
      ranges.push([first, last.point]);
      index += 2;
    } else ranges.push([first, first]);
  }
  return { negated, ranges };
}

function matchTokens(tokens: readonly Token[], name: readonly number[]): boolean {
  let at = 0;
  let position = 0;
  // The backtracking point: the token after the last star, and where that star's match currently ends in the name.
  let afterStar = -1;
  let runEnd = 0;
  while (position < name.length) {
    const token = tokens[at];
    if (token === "*") {
      afterStar = ++at;
      runEnd = position;
    } else if (token !== undefined && matchOne(token, name[position]!)) {
      at++;
      position++;
    } else if (afterStar >= 0) {
      at = afterStar;
      position = ++runEnd;
    } else return false;
  }
  while (tokens[at] === "*") at++;
  return at === tokens.length;
}

function matchOne(token: Exclude<Token, "*">, point: number): boolean {
  if (typeof token === "number") return token === point;
  if (token === "?") return true;
  return token.ranges.some(([first, last]) => first <= point && point <= last) !== token.negated;
}

function invalid(pattern: string, why: string): VolleyError {
  return new VolleyError("INVALID_ARGUMENT", `the pattern ${JSON.stringify(pattern)} is not valid: ${why}`);
}
