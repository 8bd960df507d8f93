/** Collects indented source code, line by line. */
export class CodeWriter {
  #lines: string[] = [];
  #depth = 0;

  line(code: string): void {
    this.#lines.push(`${"  ".repeat(this.#depth)}${code}`);
  }

  /** Writes `head {`, the body, and `}` or another tail. */
  block(head: string, body: () => void, tail = "}"): void {
    this.line(`${head} {`);
    this.indented(body);
    this.line(tail);
  }

  /** Writes `if (condition) { ... } else { ... }`. */
  branch(condition: string, consequent: () => void, alternative: () => void): void {
    this.block(`if (${condition})`, consequent, "} else {");
    this.indented(alternative);
    this.line("}");
  }

  indented(body: () => void): void {
    this.#depth++;
    body();
    this.#depth--;
  }

  /** Runs `write` and returns the lines that it wrote instead of keeping them. */
  capture(write: () => void): readonly string[] {
    const lines = this.#lines;
    const depth = this.#depth;
    this.#lines = [];
    this.#depth = 0;
    try {
      write();
      return this.#lines;
    } finally {
      this.#lines = lines;
      this.#depth = depth;
    }
  }

  /** Writes lines that `capture` returned, at the current indentation. */
  paste(lines: readonly string[]): void {
    for (const line of lines) this.line(line);
  }

  toString(): string {
    return this.#lines.join("\n");
  }
}
