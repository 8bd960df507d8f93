/** Answers questions about the source code of a module or a function. Nothing is run, and the answers share one parse. */

import { analyzeFunction } from "@volley/engine/analysis/function-analysis.js";
import { nameOf } from "@volley/engine/analysis/member-names.js";
import { nodesOf } from "@volley/engine/analysis/syntax.js";
import type { AnyNode } from "acorn";
import { type Answer, answerOf } from "./answer.js";
import { type EnvironmentValue, findEnvironmentReads } from "./environment-reads.js";
import { type ImportTable, importTable } from "./import-table.js";
import { loadAt, resolvedAt, stringOf } from "./module-loads.js";
import { Outline } from "./outline.js";
import { ScriptVariables } from "./script-variables.js";
import { parseModule, SyntaxTree } from "./syntax-tree.js";

export const COMPUTED_MODULES = "the modules whose names the code computes";
const MAY_NAME_FUNCTION = /\bfunction(?=[\s*]+([^\s(/]+))/g;
const UNREADABLE = { some: [], unknown: "source code that it cannot parse" } as const;

/** A function, and those of its captured variables that can lead to `process.env`. A module has none. */
export interface CodeInScope {
  readonly code: SourceCode;
  readonly captured?: readonly (readonly [name: string, value: EnvironmentValue])[];
}

const textToModule = new Map<string, SourceCode>();

export class SourceCode {
  readonly text: string;
  readonly #parse: (text: string) => SyntaxTree | undefined;
  /** The tree of a bundle takes hundreds of megabytes. A weak reference keeps it at least until the capture has ended. */
  #tree: WeakRef<SyntaxTree> | "unreadable" | undefined;
  #importTable: ImportTable | undefined;
  #variables: ScriptVariables | undefined;
  #outline: Outline | undefined;
  #possibleFunctionNames: ReadonlySet<string | undefined> | undefined;

  /** For a file that the program has loaded. Its text and its answers are kept for the life of the process. */
  static ofLoadedModule(text: string): SourceCode {
    const code = textToModule.get(text) ?? SourceCode.ofModule(text);
    textToModule.set(text, code);
    return code;
  }

  /** `text` is JavaScript, TypeScript or JSX. */
  static ofModule(text: string): SourceCode {
    return new SourceCode(text, parseModule);
  }

  /** `text` is the result of `toString`. The stage compiler shares its tree. */
  static ofFunction(text: string): SourceCode {
    return new SourceCode(text, () => {
      const { parsed } = analyzeFunction(text);
      return parsed && new SyntaxTree(parsed.node, text);
    });
  }

  private constructor(text: string, parse: (text: string) => SyntaxTree | undefined) {
    this.text = text;
    this.#parse = parse;
  }

  /** Undefined if the text cannot be parsed. This takes a second for a large bundle. */
  get tree(): SyntaxTree | undefined {
    if (this.#tree === "unreadable") return undefined;
    const tree = this.#tree?.deref() ?? this.#parse(this.text);
    this.#tree = tree === undefined ? "unreadable" : new WeakRef(tree);
    return tree;
  }

  /** Returns what `find` returns for each node, in the order of the source. */
  collect<T>(find: (node: AnyNode, tree: SyntaxTree) => T | undefined): Answer<T> {
    const { tree } = this;
    if (tree === undefined) return UNREADABLE;
    const found: [start: number, item: T][] = [];
    for (const node of nodesOf(tree.root)) {
      const item = find(node, tree);
      if (item !== undefined) found.push([node.start, item]);
    }
    return { all: found.sort(([a], [b]) => a - b).map(([, item]) => item) };
  }

  /** The specifiers of the modules that the code imports, requires or resolves. */
  imports(): Answer<string> {
    const loads = this.collect((node, tree) => loadAt(node, tree) ?? resolvedAt(node, tree));
    if (!("all" in loads)) return UNREADABLE;
    const specifiers = loads.all.map((load) => (typeof load === "string" ? load : load.specifier));
    const known = specifiers.filter((specifier) => specifier !== undefined);
    return answerOf(known, known.length < specifiers.length ? COMPUTED_MODULES : undefined);
  }

  /** The paths of the files beside a module that it names, in `join(__dirname, "x")` or `new URL("x", import.meta.url)`. */
  assets(): Answer<string> {
    return this.collect((node) => {
      if (node.type !== "CallExpression" && node.type !== "NewExpression") return undefined;
      const [first, last] = node.arguments.slice(-2);
      if (nameOf(first) === "__dirname") return stringOf(last);
      const isOwnUrl =
        last?.type === "MemberExpression" && last.object.type === "MetaProperty" && nameOf(last) === "url";
      return isOwnUrl && nameOf(node.callee) === "URL" ? stringOf(first) : undefined;
    });
  }

  /** The names that the code uses and does not declare. */
  freeNames(): Answer<string> {
    const references = this.tree?.scopes.globalScope?.through;
    return references === undefined ? UNREADABLE : { all: references.map(({ identifier }) => identifier.name) };
  }

  /**
   * The environment variables that some functions or modules read, which may pass `process.env` to each other. `properties`
   * are those of captured objects that can lead to it.
   */
  static environmentReads(sources: readonly CodeInScope[], properties: CodeInScope["captured"] = []): Answer<string> {
    const holders = [...properties, ...sources.flatMap(({ captured = [] }) => captured)];
    const names = ["env", ...holders.filter(([, value]) => value === "env").map(([name]) => name)];
    const relevant = sources.filter(({ code }) => names.some((name) => code.text.includes(name)));
    const parsed = relevant.flatMap(({ code: { tree }, captured = [] }) => (tree ? { tree, captured } : []));
    const reads = findEnvironmentReads(parsed, properties);
    return parsed.length < relevant.length && "all" in reads ? answerOf(reads.all, UNREADABLE.unknown) : reads;
  }

  get importTable(): ImportTable {
    this.#importTable ??= importTable(/import|require/.test(this.text) ? this.tree : undefined);
    return this.#importTable;
  }

  get variables(): ScriptVariables {
    this.#variables ??= new ScriptVariables(this.tree);
    return this.#variables;
  }

  /** Undefined if the text cannot be parsed. */
  get outline(): Outline | undefined {
    if (this.#outline !== undefined) return this.#outline;
    const { tree } = this;
    this.#outline = tree && new Outline(tree);
    return this.#outline;
  }

  /** False if no function expression with this name encloses the offset. Most names need no parse. */
  mayBeInFunctionExpression(name: string, offset: number): boolean {
    this.#possibleFunctionNames ??= new Set(Array.from(this.text.matchAll(MAY_NAME_FUNCTION), (match) => match[1]));
    return this.#possibleFunctionNames.has(name) && this.outline?.isInFunctionExpression(name, offset) !== false;
  }
}
