/** Rewrites the tokens of constructs that DuckDB has under another spelling. */

import { is, splitAtCommas, type Token, words } from "./tokens.js";

const word = (text: string): Token => ({ kind: "word", text, children: [], start: 0, end: 0 });
const COMMA: Token = { ...word(","), kind: "symbol" };

/** In `GROUP BY a, b GROUPING SETS (...)`, the list only repeats the keys of the sets. */
export function withoutRepeatedKeys(tokens: readonly Token[]): Token[] {
  const kept: Token[] = [];
  for (const [index, token] of tokens.entries()) {
    if (is(token, "grouping") && is(tokens[index + 1], "sets") && !is(kept.at(-1), ",")) {
      const by = kept.findLastIndex((other) => is(other, "by"));
      if (is(kept[by - 1], "group")) kept.length = by + 1;
    }
    kept.push(token);
  }
  return kept;
}

/**
 * Turns the final `DISTRIBUTE BY a SORT BY b` of a query, or one of the two, or `CLUSTER BY`, into `ORDER BY a, b`. As in
 * Spark, the rows of each key are then together and sorted.
 */
export function withFinalOrder(tokens: readonly Token[]): Token[] {
  const startOf = (...names: string[]) =>
    tokens.findIndex((token, index) => is(token, ...names) && is(tokens[index + 1], "by"));
  const first = startOf("distribute", "sort", "cluster");
  const sort = startOf("sort");
  if (first < 0) return [...tokens];
  const ordered = tokens.with(first, word("ORDER"));
  return sort > first ? ordered.toSpliced(sort, 2, COMMA) : ordered;
}

/** Returns the function and the operands of `trim([BOTH | LEADING | TRAILING] [characters] FROM text)`. */
export function trimCall(tokens: readonly Token[]): [name: string, operands: Token[][]] {
  const from = tokens.findIndex((token) => is(token, "from"));
  if (from < 0) return ["trim", splitAtCommas(tokens)];
  const [side] = tokens;
  const characters = tokens.slice(is(side, "both", "leading", "trailing") ? 1 : 0, from);
  const text = tokens.slice(from + 1);
  const operands = characters.length === 0 ? [text] : [characters, text];
  if (is(side, "leading")) return ["ltrim", operands];
  return [is(side, "trailing") ? "rtrim" : "trim", operands];
}

/** The words that DuckDB reserves, and that Spark reads as names where an operand is expected. */
const RESERVED = words(`analyse analyze anti any array asc asof asymmetric at authorization binary both check collate
  collation column columns concurrently constraint create cross default deferrable desc describe do end fetch for foreign
  freeze full generated glob group initially inner into isnull lambda leading left limit map natural notnull offset only
  order outer overlaps pivot pivot_longer pivot_wider placing positional primary qualify references returning right semi
  show similar some struct summarize symmetric table tablesample to trailing tuple unique unpack unpivot variadic verbose
  window`);
const FOLLOWS_OPERAND = words(`as from is in not and or between like ilike rlike div when then else end asc desc nulls
  where group having order limit`);

/** Whether the first token is such a name. `before` is the keyword or symbol that precedes it, or "" at the start. */
export function isReservedName([token, next]: readonly Token[], before: string | undefined): boolean {
  if (!RESERVED.has(token?.text.toLowerCase() ?? "") || next?.kind === "(" || is(next, "by")) return false;
  // After an operand, it can only be an alias.
  if (before === undefined) return is(token, "offset", "limit") && (next === undefined || is(next, ",", "from"));
  // A clause or a statement may also begin in these places.
  if (before === "" || before === "*" || is(token, "table"))
    return next === undefined || next.kind === "symbol" || next.kind === "[" || is(next, ...FOLLOWS_OPERAND);
  return before !== "all" && before !== "lateral view";
}
