/** The JavaScript that the hooks of `volley run` have compiled, by URL. Asking the debugger for it takes a tenth of a second. */

/** The hooks are a program of their own, so the table is global. */
const SOURCES = Symbol.for("volley.sources");

const holder = globalThis as { [SOURCES]?: Map<string, string> };

export function keepHooksSource(url: string, source: string): void {
  holder[SOURCES] ??= new Map();
  holder[SOURCES].set(url, source);
}

export function hooksSource(url: string): string | undefined {
  return holder[SOURCES]?.get(url);
}
