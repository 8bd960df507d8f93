/** Variable names and top-level declarations of a generated program. */

import type { Choices } from "./choices.ts";

/** Names that compiled stages use or might use, and ordinary names that recur in neighbouring functions. */
const CLASHING = [
  ..."t b p e x line value $s $v1 $v2 $v3 $b0 $b1 $i2 $f0 $k5 $row $writer $batch1 $fn3".split(" "),
  ..."undefined Symbol Promise Error Reflect".split(" "),
];
/** Generated code needs these globals, so they are only shadowed within one function. */
const GLOBALS = ["Object", "Array", "Math", "Number", "String", "Boolean"];

export class Names {
  readonly declarations: string[] = [];
  readonly #choices: Choices;
  readonly #topLevel = new Set<string>();
  #inFunction = new Set<string>();
  #count = 0;

  constructor(choices: Choices) {
    this.#choices = choices;
  }

  /** Later names may repeat the local names of earlier functions. */
  startFunction(...reserved: string[]): void {
    this.#inFunction = new Set(reserved);
  }

  unique(): string {
    return `n${this.#count++}`;
  }

  local(): string {
    return this.#name(this.#choices.oneIn(12) ? GLOBALS : CLASHING, new Set());
  }

  /** Declares a top-level variable that the current function captures. */
  capture(value: string, kind = "const"): string {
    const name = this.#name(CLASHING, this.#topLevel);
    this.#topLevel.add(name);
    this.declarations.push(`${kind} ${name} = ${value};`);
    return name;
  }

  /** Declares a top-level constant that no function shadows. */
  declare(value: string): string {
    const name = this.unique();
    this.declarations.push(`const ${name} = ${value};`);
    return name;
  }

  #name(pool: readonly string[], taken: ReadonlySet<string>): string {
    const name = this.#choices.pick(...pool);
    if (!this.#choices.favors("unusualNames") || this.#inFunction.has(name) || taken.has(name)) return this.unique();
    this.#inFunction.add(name);
    return name;
  }
}
