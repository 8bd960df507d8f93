/**
 * Writes a function's body in place of its call: parameters and captured names as constants of a block, the result in variables. Where
 * a captured name may change while the task runs, a second branch calls the function and takes its result apart.
 */

import { bindPattern, isElement } from "./bind-pattern.js";
import type { Result } from "./body-text.js";
import { usedPaths, withTuplesBuilt } from "./built-tuples.js";
import { LOOPS } from "./callback-loops.js";
import { type CodeWriter, mentions } from "./code-writer.js";
import { type ElementKey, type Path, stepsText } from "./column-reads.js";
import type { Reach } from "./field-reads.js";
import type { InlineFunction } from "./inline-function.js";
import { DIVIDEND, REMAINDER } from "./large-remainders.js";
import { elementsOf, type Field, namesOf, type Pattern, type Question } from "./param-pattern.js";
import type { PipelineDraft } from "./pipeline-draft.js";
import { partAt, partOf, type RowRef, recordText, tupleRef, valueRef } from "./row-ref.js";
import { placeText, type Scratch } from "./scratch.js";
import type { ValueType } from "./value-type.js";
import { type Given, vectorArguments } from "./vector-arguments.js";
import { loopLines, type VectorLoop } from "./vector-loop.js";

/** A call of a user function. */
export interface Call {
  readonly name: string;
  readonly args: readonly RowRef[];
}

/** A variable that takes part of a result: its text at each exit, and the way to it in the result's literals. */
export interface Part {
  readonly name: string;
  readonly texts: readonly string[];
  readonly path: Path;
  /** Where it takes a new vector: the place of that, and the loops that make it, by exit. */
  readonly made?: { readonly scratch: Scratch; readonly loops: readonly (VectorLoop | undefined)[] } | undefined;
}

/** `name`: the function that the body is from. `call`: the call that it stands for, where that is another one. */
export function emitInline(
  draft: PipelineDraft,
  w: CodeWriter,
  name: string,
  inline: InlineFunction,
  args: readonly RowRef[],
  readsOf: Reach["readsOf"],
  call: Call = { name, args },
  takesApart = false,
): RowRef {
  if (inline.openNames.length > 0)
    return emitInline(draft, w, name, opened(inline, args, readsOf), args, readsOf, call, takesApart);
  const built = builtArguments(draft, w, inline, args);
  if (built !== args)
    return emitInline(draft, w, name, inline, built, readsOf, { name: call.name, args: built }, takesApart);
  const local = () => draft.local("v");
  const parts: Part[] = [];
  const vectors = vectorArguments(name, inline, args);
  const scratches = inline.scratches.map((use) => draft.scratch(name, use));
  const made = resultRef(local, inline, inline.result, args, [], parts, vectors, scratches, takesApart);
  const again = `t.rowAgain(${[call.name, ...call.args.map(recordText)].join(", ")})`;
  const result = made.kind === "object" ? { ...made, again } : made;
  // A result made of parameters and literals alone needs no code at all.
  const isExpression = inline.pieces.every((piece) => piece === "");
  if (isExpression && parts.length === 0) return result;
  // Of a function that another one calls only a task knows whether it stays the same.
  const guard = inline.guard || name !== call.name;
  const constants = guard || inline.captures.length > 0 ? constantsOf(draft, name, inline) : undefined;
  const label = inline.endsAtExit && inline.pieces.length === 2 ? "" : draft.fresh("fn");
  const body = () => {
    const texts = [...inline.pieces, ...parts.flatMap((part) => part.texts)];
    const params = inline.params.map((param, index) => readOf(param, texts, args[index] as RowRef));
    writeNames(draft, w, { ...inline, params }, constants, args, vectors);
    for (const [index, { names }] of inline.scratches.entries())
      for (const own of names) w.line(`const ${own} = ${placeText(scratches[index] as Scratch, own)};`);
    for (const [index, names] of inline.spreads.entries())
      w.line(`const $spread${index} = ${draft.constant(`t.spreadCopier(${JSON.stringify(names)})`)};`);
    writeBody(draft, w, inline, parts, label);
  };
  if (!guard) w.block(label === "" ? "" : `${label}:`, body);
  else {
    w.branch(
      `${constants} !== undefined`,
      () => (label === "" ? body() : w.block(`${label}:`, body)),
      () => {
        const whole = draft.fresh("r");
        w.line(`const ${whole} = ${call.name}(${call.args.map(recordText).join(", ")});`);
        for (const { name: variable, path } of parts) w.line(`${variable} = ${whole}${stepsText(path)};`);
      },
    );
  }
  return result;
}

/** The arguments with those arrays in variables that the body gets, where it gives some name as it is; the same list where there are none. */
export function builtArguments(
  draft: PipelineDraft,
  w: CodeWriter,
  inline: InlineFunction,
  args: readonly RowRef[],
): readonly RowRef[] {
  if (!givesName(inline.result)) return args;
  const assign = (text: string) => {
    const name = draft.local("v");
    w.line(`${name} = ${text};`);
    return valueRef(name);
  };
  const isUsed = (name: string) => mentions(ownTexts(inline), name);
  const built = args.map((row, index) => withTuplesBuilt(row, usedPaths(inline.params[index], isUsed), assign));
  return built.every((row, index) => row === args[index]) ? args : built;
}

function givesName(result: Result): boolean {
  return result.kind === "value" ? result.name !== undefined : result.items.some(givesName);
}

/** What the body captures, and its parameters. */
export function writeNames(
  draft: PipelineDraft,
  w: CodeWriter,
  inline: InlineFunction,
  constants: string | undefined,
  args: readonly RowRef[],
  given: Given,
): void {
  if (inline.hasRemainders) w.line(`let ${DIVIDEND}; const ${REMAINDER} = ${draft.constant("t.remainder")};`);
  if (inline.hasLoops) w.line(`const ${LOOPS} = ${draft.constant("t.vectorLoops")};`);
  for (const [index, capture] of inline.captures.entries())
    w.line(`const ${capture} = ${draft.constant(`${constants}?.[${index}]`)};`);
  for (const [index, param] of inline.params.entries())
    bindPattern(draft, w, param, args[index] as RowRef, keywordOf(inline, param), given);
}

export function constantsOf(draft: PipelineDraft, name: string, inline: InlineFunction): string {
  return draft.constants(name, inline.captures, inline.mustBeStrict);
}

function keywordOf(inline: InlineFunction, param: Pattern): "let" | "const" {
  return namesOf(param).some((name) => inline.assigned.has(name)) ? "let" : "const";
}

/** The body's own text, with what each exit gives put into variables. */
function writeBody(
  draft: PipelineDraft,
  w: CodeWriter,
  inline: InlineFunction,
  parts: readonly Part[],
  label: string,
): void {
  const { pieces } = inline;
  const last = pieces.length - 2;
  let text = "";
  for (const [index, piece] of pieces.entries()) {
    text += piece;
    if (index > last) break;
    const isEnd = index === last && inline.endsAtExit;
    const given = parts.flatMap((part) => givenLines(draft, part, index));
    const indentation = /[ \t]*$/.exec(text)?.[0] ?? "";
    text += isEnd ? given.join(`\n${indentation}`) : `{ ${[...given, `break ${label};`].join(" ")} }`;
  }
  for (const line of outdented(text)) w.line(line);
}

/** What puts into a part's variable what the exit gives. */
function givenLines(draft: PipelineDraft, { name, texts, made }: Part, exit: number): readonly string[] {
  const loop = made?.loops[exit];
  if (made?.scratch.like === undefined || loop === undefined) return [`${name} = (${texts[exit]});`];
  return loopLines(loop, name, made.scratch, (prefix) => draft.fresh(prefix));
}

/** Lines without the indentation that all but the first have in common; tabs are two spaces. */
export function outdented(text: string): readonly string[] {
  const lines = text
    .split(/\r?\n/)
    .map((line) => line.trimEnd().replace(/^[ \t]+/, (indentation) => indentation.replaceAll("\t", "  ")));
  const filled = lines.filter((line) => line !== "");
  const rest = filled.slice(lines[0] === "" ? 0 : 1);
  const depth = Math.min(...rest.map((line) => line.length - line.trimStart().length));
  return filled.map((line) => line.slice(Math.min(depth, line.length - line.trimStart().length)));
}

/**
 * Where the result will be: parameters and literals as they are, the rest in variables, to which `local` gives names. `takesApart`: the properties of an object
 * literal too.
 */
export function resultRef(
  local: () => string,
  inline: InlineFunction,
  result: Result,
  args: readonly RowRef[],
  path: Path,
  parts: Part[],
  given: Given,
  scratches: readonly Scratch[],
  takesApart = false,
): RowRef {
  const inner = (item: Result, key: ElementKey): RowRef =>
    resultRef(local, inline, item, args, [...path, key], parts, given, scratches, takesApart);
  if (result.kind === "tuple") return tupleRef(...result.items.map(inner));
  if (result.kind === "object") {
    const { names, items, whole } = result;
    if (!takesApart) return resultRef(local, inline, whole, args, path, parts, given, scratches);
    const use = { readsParts: false, gives: false, readsLate: false };
    return {
      kind: "object",
      names,
      items: items.map((item, index) => inner(item, names[index] as string)),
      text: local(),
      use,
    };
  }
  const type = result.typeOf((of) => nameType(inline, args, of));
  if (result.isLiteral) return valueRef(result.texts[0] as string, type);
  const { name: exit } = result;
  if (exit !== undefined && !inline.assigned.has(exit) && !inline.declared.has(exit)) {
    for (const [index, param] of [...inline.params, ...inline.written].entries()) {
      const forwarded = given.get(exit) ?? find(param, args[index % inline.params.length] as RowRef, exit);
      if (forwarded?.kind === "line" && typeof forwarded.part === "number") {
        // Where the body reads it too there is a string already.
        if (!mentions(ownTexts(inline), exit))
          return takesApart ? { ...forwarded, text: forwarded.text ?? local() } : forwarded;
      } else if (forwarded !== undefined && !(takesApart && forwarded.kind === "line")) return forwarded;
    }
  }
  const name = local();
  const scratch = result.scratch === undefined ? undefined : scratches[result.scratch];
  const made = scratch === undefined ? undefined : { scratch, loops: result.loops };
  parts.push({ name, texts: result.texts, path, made });
  if (scratch !== undefined) return { kind: "vector", text: name, scratch };
  if (result.holds.length === 0) return valueRef(name, type);
  return { kind: "holder", text: name, scratches: result.holds.map((held) => scratches[held] as Scratch) };
}

/** All of the body but what it gives as it is. */
function ownTexts({ pieces, result }: InlineFunction): readonly string[] {
  return [...pieces, ...madeTexts(result)];
}

function madeTexts(result: Result): readonly string[] {
  if (result.kind !== "value") return result.items.flatMap(madeTexts);
  return result.name === undefined ? result.texts : [];
}

/** The names of fields that stand in some text: of the others nothing is made. */
function readOf(pattern: Pattern, texts: readonly string[], row: RowRef): Pattern {
  if (row.kind !== "line" && (row.kind !== "columns" || pattern.kind !== "fields")) return pattern;
  const isRead = ({ key, pattern: item }: Field) => {
    if (item.kind !== "name" || mentions(texts, item.name)) return true;
    if (row.kind === "columns") row.reads.pass([...row.path, key]);
    return false;
  };
  if (pattern.kind === "fields") return { ...pattern, fields: pattern.fields.filter(isRead) };
  if (pattern.kind !== "array") return pattern;
  return {
    ...pattern,
    items: pattern.items.map((item, key) => (item !== undefined && isRead({ key, pattern: item }) ? item : undefined)),
  };
}

/** What is known of a name in the body: of parameters that are rows in variables. */
function nameType(inline: InlineFunction, args: readonly RowRef[], name: string): ValueType | undefined {
  if (inline.assigned.has(name) || inline.declared.has(name)) return undefined;
  for (const [index, param] of inline.params.entries()) {
    const found = find(param, args[index] as RowRef, name);
    if (found !== undefined) return found.kind === "value" ? found.type : undefined;
  }
  return undefined;
}

/** What a name of a parameter's pattern stands for, if that lies in a variable already. */
function find(pattern: Pattern, row: RowRef, name: string): RowRef | undefined {
  if (pattern.kind === "name") return pattern.name === name ? row : undefined;
  for (const { key, pattern: item } of elementsOf(pattern) ?? []) {
    const element = partOf(row, key);
    const found = element === undefined ? undefined : find(item, element, name);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The function with the fields of its parameters as parameters of their own, where they can be had one by one. */
export function opened(inline: InlineFunction, args: readonly RowRef[], readsOf: Reach["readsOf"]): InlineFunction {
  return {
    ...inline.open((name) => {
      const row = find(
        { kind: "fields", fields: inline.params.map((pattern, key) => ({ key, pattern })) },
        tupleRef(...args),
        name,
      );
      // What is given of a line that is cut may have to be made.
      if (row === undefined || (row.kind === "line" && inline.givenNames.has(name))) return undefined;
      return {
        opens: (path, key) => partAt(row, [...path, key]) !== undefined,
        answers: (path, question) => answers(partAt(row, path), question),
        readsOf,
      };
    }),
    openNames: [],
  };
}

/** How it is asked this where it lies, if it can be. */
function answers(row: RowRef | undefined, question: Question): Question | undefined {
  if (isElement(row)) return "numberBy" in question ? { ...question, isLate: true } : question;
  const isText = row?.kind === "line" ? typeof row.part === "number" : "is" in question && row?.kind === "text";
  return isText ? question : undefined;
}
