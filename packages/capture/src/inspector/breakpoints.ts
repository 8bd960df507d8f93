/**
 * Breakpoints that stop the function calls made during a capture. V8 takes 1-2 ms to set and remove one, and closures
 * from the same source location (such as the counters returned by `makeCounter()`) can share it, so breakpoints are
 * kept until the capture ends.
 */

export interface ScriptLocation {
  readonly scriptId: string;
  /** Zero-based. V8 locates a function at its parameter list. */
  readonly line: number;
  readonly column: number;
}

export interface BreakpointHost {
  post(method: string, params: object): unknown;
  idOf(fn: Function): string;
}

interface Entry {
  readonly condition: string;
  readonly ids: string[];
}

export class Breakpoints {
  readonly #host: BreakpointHost;
  readonly #entries = new Map<string, Entry>();

  constructor(host: BreakpointHost) {
    this.#host = host;
  }

  /**
   * Sets a breakpoint at the function's entry, and another after the source text `until`. Replaces any previous
   * condition, because V8 allows only one breakpoint per location.
   */
  atEntry(fn: Function, position: ScriptLocation, until: string | undefined, condition: string): void {
    const key = `${position.scriptId}:${position.line}:${position.column}`;
    const existing = this.#entries.get(key);
    if (existing?.condition === condition) return;
    if (existing !== undefined) this.#remove(existing);
    const entry: Entry = { condition, ids: [] };
    this.#entries.set(key, entry);
    entry.ids.push(this.#set("Debugger.setBreakpointOnFunctionCall", { objectId: this.#host.idOf(fn) }, condition));
    if (until !== undefined) entry.ids.push(this.#setAfter(position, until, condition));
  }

  /** Sets a breakpoint at the end of `until`, the source text that starts at the function's parameter list. */
  #setAfter({ scriptId, line, column }: ScriptLocation, until: string, condition: string): string {
    const lines = until.split(/\r\n|[\n\r\u2028\u2029]/);
    const columnNumber = (lines.length === 1 ? column : 0) + (lines.at(-1) as string).length;
    const location = { scriptId, lineNumber: line + lines.length - 1, columnNumber };
    return this.#set("Debugger.setBreakpoint", { location }, condition);
  }

  /** Removes the breakpoints set by `atEntry`. */
  clear(): void {
    for (const entry of this.#entries.values()) this.#remove(entry);
    this.forget();
  }

  /** Drops the entries without removing the breakpoints, for when the Debugger domain has been disabled. */
  forget(): void {
    this.#entries.clear();
  }

  #remove({ ids }: Entry): void {
    for (const breakpointId of ids) this.#host.post("Debugger.removeBreakpoint", { breakpointId });
  }

  #set(method: string, params: object, condition: string): string {
    return (this.#host.post(method, { ...params, condition }) as { breakpointId: string }).breakpointId;
  }
}
