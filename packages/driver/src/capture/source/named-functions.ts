/** Finds named function expressions in a source without parsing all of it, because bundles are large. */

import { parseExpressionAt } from "acorn";

/** Whether the function that starts at `offset` is a declaration, judging by the preceding text. */
export function isDeclaredAt(source: string, offset: number): boolean {
  const before = source.slice(Math.max(0, offset - 200), offset).trimEnd();
  return (
    before === "" ||
    (/[;{}]$|\*\/$|\b(export|default|else|do)$|[)\w"'`\]]$/.test(before) &&
      !/\b(return|typeof|await|yield|new|in|of|case|void|delete|throw)$/.test(before))
  );
}

export class NamedFunctions {
  readonly #source: string;
  readonly #nameToStarts = new Map<string, number[]>();
  readonly #ends = new Map<number, number>();

  constructor(source: string) {
    this.#source = source;
    for (const { index, 1: name } of source.matchAll(/\bfunction\b[\s*]*([\w$]+)\s*\(/g)) {
      if (isDeclaredAt(source, index)) continue;
      const starts = this.#nameToStarts.get(name as string);
      if (starts === undefined) this.#nameToStarts.set(name as string, [index]);
      else starts.push(index);
    }
  }

  /** Whether a function expression with this name encloses `offset`. */
  encloses(name: string, offset: number): boolean {
    return (this.#nameToStarts.get(name) ?? []).some((start) => start < offset && this.#endOf(start) > offset);
  }

  #endOf(start: number): number {
    const known = this.#ends.get(start);
    if (known !== undefined) return known;
    const end = endOfExpression(this.#source, start);
    this.#ends.set(start, end);
    return end;
  }
}

/** Returns `offset` itself if the match is not really a function, for example a word in a string. */
function endOfExpression(source: string, offset: number): number {
  try {
    return parseExpressionAt(source, offset, {
      ecmaVersion: "latest",
      allowSuperOutsideMethod: true,
      checkPrivateFields: false,
    }).end;
  } catch (error) {
    if (error instanceof SyntaxError) return offset;
    throw error;
  }
}
