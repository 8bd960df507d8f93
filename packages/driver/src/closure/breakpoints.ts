/**
 * The places at which calls end that a capture makes. V8 takes a millisecond or two to set one and to take it away, and functions of one place in the source (the
 * counters that `makeCounter()` gives) have it in common: so they stay until the capture is over.
 */

export interface ScriptPlace {
  readonly scriptId: string;
  /** 0-based, where V8 puts the function: at its parameters. */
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

  /** Where a function begins, and as far behind its parameters as `until` is long. One condition at a time: V8 wants no second breakpoint at a place. */
  atEntry(fn: Function, place: ScriptPlace, until: string | undefined, condition: string): void {
    const key = `${place.scriptId}:${place.line}:${place.column}`;
    const standing = this.#entries.get(key);
    if (standing?.condition === condition) return;
    if (standing !== undefined) this.#remove(standing);
    const entry: Entry = { condition, ids: [] };
    this.#entries.set(key, entry);
    entry.ids.push(this.#set("Debugger.setBreakpointOnFunctionCall", { objectId: this.#host.idOf(fn) }, condition));
    if (until !== undefined) entry.ids.push(this.#behind(place, until, condition));
  }

  /** As far behind a function's parameters as `until` is long. */
  #behind({ scriptId, line, column }: ScriptPlace, until: string, condition: string): string {
    const lines = until.split(/\r\n|[\n\r\u2028\u2029]/);
    const columnNumber = (lines.length === 1 ? column : 0) + (lines.at(-1) as string).length;
    const location = { scriptId, lineNumber: line + lines.length - 1, columnNumber };
    return this.#set("Debugger.setBreakpoint", { location }, condition);
  }

  /** Takes away what `atEntry` has set. */
  clear(): void {
    for (const entry of this.#entries.values()) this.#remove(entry);
    this.forget();
  }

  /** They are gone with the debugger's domain. */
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
