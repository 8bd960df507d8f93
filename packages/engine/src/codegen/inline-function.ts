/**
 * A user's function whose body is put in place of its call. What is gained: `([k, v]) => [v, k]` between two operators builds no array,
 * since the elements stay in variables, and of rows that lie in columns only those are decoded that the body reads.
 *
 * Only what provably means the same in another place is put there (`movable-code.ts`): no `this`, no assignment but to names of its own.
 * A body of statements gives its result wherever it returns; each of these exits puts it into the same variables. What the function
 * captures is read once a task, when it cannot change; where it may, the emitted code calls the function instead (`guard`).
 */

import { analyzeFunction, type FunctionAnalysis } from "../closure/facts.js";
import type { ParsedFunction } from "../closure/parse-function.js";
import type { AnyNode, FunctionNode } from "../closure/syntax.js";
import type { Edit } from "../closure/text-edit.js";
import { type BodyText, bodyText, givenNames, givesFunction, yieldText } from "./body-text.js";
import { callbackLoops } from "./callback-loops.js";
import { FieldEdits, type FieldUse, fieldUses, type Reach } from "./field-reads.js";
import { type FreshVectors, freshVectors, type ScratchUse } from "./fresh-vectors.js";
import { helperCalls, keptByMakers } from "./helper-calls.js";
import { largeRemainders } from "./large-remainders.js";
import {
  isMovableFunction,
  isSteady,
  LITERAL_NAMES,
  movableBody,
  outermostNames,
  STRICT_WORDS,
} from "./movable-code.js";
import { namesOf, type Pattern, patternOf, withPattern } from "./param-pattern.js";
import { type SpreadLiterals, spreadLiterals } from "./spread-literals.js";
import { editedCut } from "./text-cut.js";
import { tunedCut } from "./tuned-cut.js";
import { vectorFields, vectorNames } from "./vector-names.js";
import type { Need } from "./vector-needs.js";
import { VectorReads } from "./vector-reads.js";

/** Longer bodies are called. Up to here a body in place costs half of a call that builds a row of three columns, and no more to compile. */
const BODY_LENGTH_MAX = 4000;

const GLOBAL_NAMES = new Set([
  "Math",
  "Number",
  "String",
  "Boolean",
  "Array",
  "Object",
  "JSON",
  "BigInt",
  "Date",
  "Map",
  "Set",
  "parseInt",
  "parseFloat",
  "isNaN",
  "isFinite",
  "Symbol",
  "RegExp",
  "Float64Array",
  "Int32Array",
  "Uint8Array",
]);

export interface InlineFunction extends BodyText {
  readonly params: readonly Pattern[];
  /** The same as the user wrote them: what the body gives as it is has the names that stand there. */
  readonly written: readonly Pattern[];
  /** Names of parameters that the body assigns to. */
  readonly assigned: ReadonlySet<string>;
  /** Names that the body binds itself: they may hide a parameter. */
  readonly declared: ReadonlySet<string>;
  /** Free names, to be constants around the body. */
  readonly captures: readonly string[];
  /** It may be called instead: a captured name may turn out not to be constant, or the function not to be strict code. */
  readonly guard: boolean;
  /** It means the same only if it is strict code. */
  readonly mustBeStrict: boolean;
  /** Characters of the body. */
  readonly length: number;
  /** Names of parameters and of their elements that stand for vectors, as far as the body only reads them, and what must hold for that. */
  readonly vectors: ReadonlyMap<string, readonly Need[]>;
  /** Places for vectors that the body makes. */
  readonly scratches: readonly ScratchUse[];
  /** Of the properties that `$spread0`, `$spread1`, ... in the text add to an object. */
  readonly spreads: readonly (readonly string[])[];
  /** Whether the text may need the names of `large-remainders.ts`. */
  readonly hasRemainders: boolean;
  /** The same of `callback-loops.ts`. */
  readonly hasLoops: boolean;
  /** Names of parameters and of their elements that the body uses by their fields only, or gives as they are (`givenNames`). */
  readonly openNames: readonly string[];
  readonly givenNames: ReadonlySet<string>;
  /** The same with the fields of some of these names as parameters of their own: of those for which `reachOf` gives how deep they can be read. */
  open(reachOf: (name: string) => Reach | undefined): InlineFunction;
}

const NO_SPREADS: SpreadLiterals = { edits: [], names: [] };
const NO_VECTORS: FreshVectors = { edits: [], scratches: [], exitToScratch: new Map() };

/** What is known beside a function's text. */
interface Known {
  /** Free names of helpers that make the vector which they give. */
  readonly makers: readonly string[];
  /** Names of parameters, or of their elements, that stand for the language's own vectors. */
  readonly vectors: readonly string[];
}

/** How to put a function in place of its call; undefined when it must be called. */
export const inlineFunction = keptByMakers((text, makers) => inlineText(text, false, { makers, vectors: [] }));

/** The same of a text that is no function's own. */
export function inlineText(text: string, isGenerator = false, known?: Known): InlineFunction | undefined {
  const analysis = analyzeFunction(text);
  const { facts, parsed, free } = analysis;
  if (parsed === undefined || free === undefined) return undefined;
  if (!isMovableFunction(facts) || facts.isGenerator !== isGenerator) return undefined;
  if (free.dynamicImports.length > 0 || free.importMetas.length > 0 || free.privateNames.size > 0 || free.usesOwnName)
    return undefined;
  const node = parsed.node as FunctionNode;
  if (node.body.end - node.body.start > BODY_LENGTH_MAX) return undefined;
  const code = movableBody(node.body, isGenerator);
  if (code === undefined || givesFunction(node)) return undefined;
  const params = node.params.map((param) => patternOf(param, parsed));
  if (!params.every((param) => param !== undefined)) return undefined;
  const captures = facts.freeNames.filter((name) => !LITERAL_NAMES.has(name));
  // A parameter's default may take a name from outside that the body binds: in place both would stand in one block.
  const outermost = outermostNames(node.body);
  if (captures.some((name) => STRICT_WORDS.has(name) || outermost.has(name))) return undefined;
  const isKept = (name: string) => isSteady(code, name);
  const sure = new Map(known?.vectors.filter(isKept).map((name) => [name, []]));
  const reads = new VectorReads(node, facts.freeNames, undefined, sure);
  const makers = known?.makers.filter((maker) => isKept(maker.split(".")[0] as string)) ?? [];
  const fresh = isGenerator ? NO_VECTORS : freshVectors(reads, node, parsed, facts.freeNames, makers);
  const spreads = isGenerator ? NO_SPREADS : spreadLiterals(node.body, parsed);
  const textOf = (edits: readonly Edit[]) =>
    textWith([...fresh.edits, ...spreads.edits, ...edits], parsed, isGenerator, fresh);
  const given = isGenerator ? new Map<string, readonly AnyNode[]>() : givenNames(node);
  const names = (params as Pattern[]).flatMap(namesOf);
  // Where the body binds a name again its text does not tell which of both is meant.
  const nameToUses = usesByFields(
    analysis,
    names.filter((name) => !code.declared.has(name)),
    given,
  );
  const whole = textOf([]);
  if (whole === undefined) return undefined;
  const plain: InlineFunction = {
    params: params as Pattern[],
    written: params as Pattern[],
    vectors: vectorNames(reads, node, params as Pattern[], isKept),
    assigned: code.assigned,
    declared: code.declared,
    captures,
    guard: code.writesMembers || !captures.every((name) => GLOBAL_NAMES.has(name)),
    mustBeStrict: code.writesMembers,
    length: node.body.end - node.body.start,
    scratches: fresh.scratches,
    spreads: spreads.names,
    hasRemainders: largeRemainders(node.body, []).length > 0,
    hasLoops: callbackLoops(node.body, editedCut(parsed, []), fresh.edits).length > 0,
    ...whole,
    openNames: [...nameToUses.keys()],
    givenNames: new Set(given.keys()),
    open(reachOf) {
      const edits = new FieldEdits();
      let [opened, vectors] = [plain.params, plain.vectors];
      for (const [name, uses] of nameToUses) {
        const reach = reachOf(name);
        const fields = reach === undefined ? undefined : edits.open(uses, reach);
        if (fields === undefined) continue;
        opened = opened.map((param) => withPattern(param, name, fields));
        const found = [...vectorFields(reads, node, name, uses, fields)].filter(([field]) => !edits.given.has(field));
        vectors = new Map([...vectors, ...found]);
      }
      if (edits.edits.length === 0) return plain;
      return { ...plain, params: opened, vectors, ...textOf(edits.edits), openNames: [] };
    },
  };
  return plain;
}

/** Of those names that the body uses by their fields only, or gives as they are. */
function usesByFields(
  analysis: FunctionAnalysis,
  names: readonly string[],
  given: ReadonlyMap<string, readonly AnyNode[]>,
): ReadonlyMap<string, readonly FieldUse[]> {
  const parsed = analysis.parsed as ParsedFunction;
  const nameToUses = new Map<string, readonly FieldUse[]>();
  for (const name of names) {
    const starts = new Set(given.get(name)?.map(({ start }) => start - parsed.base));
    const inBody = (analysis.free?.parameterUses.get(name) ?? []).filter(({ start }) => !starts.has(start));
    const uses = fieldUses((parsed.node as FunctionNode).body, name, inBody, parsed, helperCalls(analysis));
    if (uses !== undefined) nameToUses.set(name, uses);
  }
  return nameToUses;
}

function textWith(
  edits: readonly Edit[],
  parsed: ParsedFunction,
  isGenerator: boolean,
  { exitToScratch }: FreshVectors,
): BodyText | undefined {
  const node = parsed.node as FunctionNode;
  const cut = tunedCut(parsed, edits);
  return isGenerator ? yieldText(node, cut) : bodyText(node, cut, exitToScratch);
}
