/** A place of a stage program where vectors come to be (`task/vector-scratch.ts`), while the program is being written. */

import type { CodeWriter } from "./code-writer.js";
import { type Need, needText } from "./vector-needs.js";

export interface Scratch {
  readonly name: string;
  /** A function `(source, arrow) => vector` for `source.map(arrow)`. */
  readonly map: string | undefined;
  /** A function `(source) => vector` for a loop that does the same; it gives undefined where `map` must be called. */
  readonly like: string | undefined;
  /** The user function that makes the vectors; undefined where they are read from a column. */
  readonly fn: string | undefined;
  /** The helpers by which it does. */
  readonly helpers: readonly string[];
  /** Somebody may keep a row's vector beyond the row: each needs an array of its own. */
  escapes: boolean;
  /** Rows are made ahead of who reads their vectors. */
  isAhead?: true;
  /** The writer in which rows wait with their vectors until their batch is full. */
  writer: string | undefined;
  /** What must be true, when the task runs, of what the user function `fn` has captured. */
  readonly needs: { readonly fn: string; readonly needs: readonly Need[] }[];
}

/** The names under which a function's text asks for a place: `$map0` for `x.map(...)`, `$scratch0` for `new Float64Array(...)`. */
export function isMapName(name: string): boolean {
  return name.startsWith("$map");
}

/** Stands for the dot of `math.scaled` in such a name. */
export const MEMBER_MARK = "$member$";

/** `$lend0scaled` is for the helper `scaled`. */
export function helperIn(name: string): string | undefined {
  return /^\$lend\d+(.+)$/.exec(name)?.[1];
}

/** What such a name stands for. */
export function placeText(scratch: Scratch, name: string): string {
  return isMapName(name) ? (scratch.map as string) : scratch.name + (helperIn(name) ?? "");
}

/** Declares it, and its function where vectors are made by `map`. */
export function writeScratch(out: CodeWriter, scratch: Scratch): void {
  const { name, map, like, escapes } = scratch;
  out.line(`const ${name} = ${scratchText(scratch)};`);
  for (const helper of scratch.helpers)
    out.line(
      `const ${name}${helper} = t.lending(${scratch.fn}, ${JSON.stringify(helper.replace(MEMBER_MARK, "."))}, ${name});`,
    );
  if (like !== undefined) out.line(`const ${like} = (source) => ${escapes ? "undefined" : `${name}.like(source)`};`);
  if (map === undefined) return;
  if (escapes) return out.line(`const ${map} = (source, f) => source.map(f);`);
  writeMap(out, map, name);
}

/** Declares the function `map`, which puts its results into what the scratch of this name gives. */
export function writeMap(out: CodeWriter, map: string, name: string): void {
  out.block(
    `const ${map} = (source, f) =>`,
    () => {
      out.line(`const target = ${name}.like(source);`);
      out.line("if (target === undefined) return source.map(f);");
      out.block("for (let at = 0, end = source.length; at < end; at++)", () => {
        out.line("const v = source[at];");
        out.line(`if (v === undefined && !(at in source)) ${name}.gap(target, at);`);
        out.line("else target[at] = f(v, at);");
      });
      out.line("return target;");
    },
    "};",
  );
}

/** Its vectors wait in `writer`, if a function makes them. */
export function letWait(scratch: Scratch, writer: string): void {
  if (scratch.fn === undefined) scratch.escapes = true;
  else scratch.writer = writer;
}

/** The expression that makes it. */
function scratchText({ escapes, isAhead, writer, needs }: Scratch): string {
  if (escapes) return "t.vectorScratch(false)";
  const texts = needs.map(({ fn, needs: list }) => `[${fn}, ${JSON.stringify(list.map(needText))}]`);
  const list = texts.length > 0 ? `, [${[...new Set(texts)].join(", ")}]` : "";
  if (isAhead) return `t.vectorViews([${texts.join(", ")}])`;
  return writer === undefined ? `t.vectorScratch(true${list})` : `t.waitingVectors(() => ${writer}${list})`;
}
