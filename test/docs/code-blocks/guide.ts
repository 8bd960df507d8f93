/** Reads the code blocks of the pages in docs/. "Testing the guide" in docs/internals/HACKING.md describes the conventions. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { ROOT } from "../../../scripts/workspace.mjs";

/** A fenced code block. */
export interface Block {
  /** The path of the page, relative to the repository. */
  readonly page: string;
  /** The line of the opening fence, from 1. */
  readonly line: number;
  readonly language: string;
  /** The words after the language: `setup=s3` is `{ setup: "s3" }`, and `output` is `{ output: "" }`. */
  readonly marks: Readonly<Record<string, string>>;
  readonly text: string;
}

/** Consecutive code blocks of a page that run together. */
export interface Program {
  /** The page and the line of the first block, as in `docs/guide/caching.md:5`. */
  readonly name: string;
  readonly page: string;
  /** The name of the entry in `SETUPS` that runs the program. */
  readonly setup: string | undefined;
  /** The code, with every line at the same line number as in the page, so that errors point there. */
  source: string;
  /** The lines that the page says the program prints. */
  readonly stated: string[];
}

/** The pages whose programs run in every run of CI. */
export const FAST_PAGES = ["docs/guide/caching.md", "docs/guide/from-spark.md", "docs/guide/tuning.md"];

const FENCED_BLOCK = /^( *)```(\S*)([^\n]*)\n(.*?)^\1```$/gms;
const CODE_LANGUAGE = /^([cm]?[jt]s|[jt]sx|javascript|typescript)$/;
const STARTS_PROGRAM = /^import [^;]* from "volley(\/testing)?";/m;
/** The comment after a call of `console.log`, and the comment lines directly below the call. */
const STATED_OUTPUT = /console\.log\(.*?[;,](?: \/\/ (.*))?$((?:\n *\/\/ .*)*)/gm;

export function guideBlocks(): Block[] {
  const pages = globSync("docs/**/*.md", { cwd: ROOT, ignore: ["docs/{api,node_modules}"] }).sort();
  return pages.flatMap((page) => blocksOf(page, readFileSync(join(ROOT, page), "utf8")));
}

export function blocksOf(page: string, markdown: string): Block[] {
  return Array.from(
    markdown.matchAll(FENCED_BLOCK),
    ({ 1: indent, 2: language = "", 3: info = "", 4: text = "", index }) => ({
      page,
      line: markdown.slice(0, index).split("\n").length,
      language,
      marks: Object.fromEntries(Array.from(info.matchAll(/(\w+)=?(\S*)/g), (match) => match.slice(1))),
      text: text.replaceAll(new RegExp(`^${indent}`, "gm"), ""),
    }),
  );
}

export function programsOf(blocks: readonly Block[]): Program[] {
  const programs: Program[] = [];
  for (const { page, line, language, marks, text } of blocks) {
    let program = programs.at(-1)?.page === page ? programs.at(-1) : undefined;
    if ("output" in marks) {
      if (program === undefined) throw new Error(`${page}:${line}: an output block must follow a program`);
      program.stated.push(text);
    }
    if (!CODE_LANGUAGE.test(language) || "excerpt" in marks) continue;
    if (program === undefined || "setup" in marks || STARTS_PROGRAM.test(text)) {
      program = { name: `${page}:${line}`, page, setup: marks.setup, source: "", stated: [] };
      programs.push(program);
    }
    program.source += "\n".repeat(line + 1 - program.source.split("\n").length) + text;
    for (const [, trailing = "", below = ""] of text.matchAll(STATED_OUTPUT))
      program.stated.push(trailing + below.replaceAll(/^ *\/\/ /gm, ""));
  }
  return programs;
}

/** Whether the output is the stated one. Line breaks and runs of spaces count as one space, and `...` matches any text. */
export function matchesStated(output: string, stated: readonly string[]): boolean {
  const collapse = (text: string) => text.replaceAll(/\s+/g, " ").trim();
  const literals = collapse(stated.join("\n")).split("...");
  const pattern = literals.map((literal) => literal.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&")).join(".*");
  return new RegExp(`^${pattern}$`).test(collapse(output));
}
