/** What the tests of `durable` share. It does not import vitest, because tasks capture a `CallLog`. */

import { appendFileSync, readFileSync, writeFileSync } from "node:fs";

/** Records calls in any process. An accumulator would also have those of earlier runs. */
export class CallLog {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
    writeFileSync(path, "");
  }

  add(name = ""): void {
    appendFileSync(this.path, `${name}\n`);
  }

  get value(): number {
    return this.#lines().length;
  }

  /** Returns the distinct names since the last call, sorted. */
  take(): string[] {
    const names = [...new Set(this.#lines())].sort();
    writeFileSync(this.path, "");
    return names;
  }

  #lines(): string[] {
    return readFileSync(this.path, "utf8").split("\n").slice(0, -1);
  }
}
