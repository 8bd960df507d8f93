/**
 * Evaluates simple parsing functions at compile time, with the current line of a text file as an unknown.
 *
 * Only a small subset of JavaScript is supported: `const` declarations followed by a `return`, literals, operators on
 * primitives, `split`, `match`, case conversion, number parsing, and calls of helpers in the same subset. Nothing in
 * the subset can throw or have a side effect, so the result may replace the call. Anything else returns undefined.
 */

import type { AnyNode, CallExpression, Function as FunctionNode, MemberExpression } from "acorn";
import type { FunctionInfo, ValueInfo } from "../../analysis/function-info.js";
import type { LocalVariable } from "../../analysis/function-tree.js";
import { isFunctionLiteral, plainProperties, staticKeyOf } from "../../analysis/function-tree.js";
import type { LineTransform, WordSplit } from "../../runtime/text/word-split.js";
import { BINARY_OPERATORS, constant, type Expression, isLiteral, subexpressions } from "../ir/expression.js";
import { literalSeparator, matchPattern, separatorPattern } from "./split-patterns.js";

/** The array that results from splitting the line, after any `filter` and `map` calls on it. */
export interface Pieces {
  readonly kind: "pieces";
  readonly split: WordSplit;
  /** Set if the pieces are the unmodified fields of the line, which can be read by index. */
  readonly separator: string | undefined;
  /** The conditions that a word must meet, and the element that the array holds for it. */
  readonly conditions: readonly Expression[];
  readonly element: Expression;
}

export type SymbolicValue =
  Expression | Pieces | { readonly kind: "transformedLine"; readonly transforms: readonly LineTransform[] };

const TRANSFORMS: ReadonlySet<unknown> = new Set<LineTransform>(["toLowerCase", "toUpperCase", "trim"]);

const NUMBER_PARSERS: Readonly<Record<string, "Number" | "parseFloat" | "parseInt">> = {
  Number: "Number",
  parseFloat: "parseFloat",
  parseInt: "parseInt",
  "Number.parseFloat": "parseFloat",
  "Number.parseInt": "parseInt",
};

export function asExpression(value: SymbolicValue | undefined): Expression | undefined {
  return value?.kind === "pieces" || value?.kind === "transformedLine" ? undefined : value;
}

function asPrimitive(value: SymbolicValue | undefined): Expression | undefined {
  const expression = asExpression(value);
  return expression === undefined || isLiteral(expression) ? undefined : expression;
}

function allDefined<T>(values: readonly (T | undefined)[]): values is readonly T[] {
  return !values.includes(undefined);
}

export class SymbolicEvaluator {
  /** The separators of all fields that were read. A field scan supports only one. */
  readonly separators = new Set<string>();

  call(callee: ValueInfo | undefined, args: readonly SymbolicValue[]): SymbolicValue | undefined {
    if (callee?.kind !== "function" || callee.tree === undefined) return undefined;
    return new Activation(this, callee).run(callee.tree.root, args);
  }
}

/** The variables of one call. */
class Activation {
  readonly #evaluator: SymbolicEvaluator;
  readonly #info: FunctionInfo;
  readonly #variables = new Map<LocalVariable | undefined, SymbolicValue>();

  constructor(evaluator: SymbolicEvaluator, info: FunctionInfo) {
    this.#evaluator = evaluator;
    this.#info = info;
  }

  run({ params, body, async, generator }: FunctionNode, args: readonly SymbolicValue[]): SymbolicValue | undefined {
    if (async || generator || !params.every((param, index) => this.#bind(param, args[index]))) return undefined;
    if (body.type !== "BlockStatement") return this.#evaluate(body);
    for (const statement of body.body) {
      if (statement.type === "ReturnStatement")
        return statement.argument ? this.#evaluate(statement.argument) : undefined;
      if (statement.type !== "VariableDeclaration" || (statement.kind !== "const" && statement.kind !== "let")) break;
      if (!statement.declarations.every(({ id, init }) => init && this.#bind(id, this.#evaluate(init)))) break;
    }
    return undefined;
  }

  #bind(pattern: AnyNode, value: SymbolicValue | undefined): boolean {
    if (value === undefined) return false;
    switch (pattern.type) {
      case "Identifier":
        this.#variables.set(this.#info.tree?.localVariable(pattern), value);
        return true;
      case "ArrayPattern":
        if (value.kind !== "tuple" && value.kind !== "pieces") return false;
        return pattern.elements.every((item, index) => item === null || this.#bind(item, this.#read(value, index)));
      case "ObjectPattern":
        return (
          value.kind === "object" &&
          pattern.properties.every(
            (it) => it.type === "Property" && this.#bind(it.value, this.#read(value, staticKeyOf(it))),
          )
        );
      default:
        return false;
    }
  }

  #evaluate(node: AnyNode): SymbolicValue | undefined {
    switch (node.type) {
      case "Identifier": {
        const variable = this.#info.tree?.localVariable(node);
        if (variable !== undefined) return this.#variables.get(variable);
        return this.#info.globalPath(node) === "undefined" ? constant(undefined) : undefined;
      }
      case "Literal":
        if (node.regex !== undefined || node.bigint !== undefined) return undefined;
        return constant(node.value as string | number | boolean | null);
      case "ArrayExpression": {
        const items = node.elements.map((element) => (element ? asExpression(this.#evaluate(element)) : undefined));
        return allDefined(items) ? { kind: "tuple", items } : undefined;
      }
      case "ObjectExpression": {
        const properties = plainProperties(node);
        const items = Array.from(properties?.values() ?? [], (value) => asExpression(this.#evaluate(value)));
        return properties && allDefined(items) ? { kind: "object", names: [...properties.keys()], items } : undefined;
      }
      case "MemberExpression":
        return this.#read(this.#evaluate(node.object), staticKeyOf(node));
      case "UnaryExpression":
        return node.operator === "+" ? parsedField(this.#evaluate(node.argument), "Number") : undefined;
      case "LogicalExpression":
      case "BinaryExpression": {
        const isEmptyArray = node.right.type === "ArrayExpression" && node.right.elements.length === 0;
        if (isEmptyArray && (node.operator === "??" || node.operator === "||")) return this.#matches(node.left);
        const operator = BINARY_OPERATORS.find((known) => known === node.operator);
        const left = asPrimitive(this.#evaluate(node.left));
        const right = asPrimitive(this.#evaluate(node.right));
        return operator && left && right && { kind: "binary", operator, left, right };
      }
      case "CallExpression":
        return this.#call(node);
      default:
        return undefined;
    }
  }

  #read(value: SymbolicValue | undefined, key: string | number | undefined): SymbolicValue | undefined {
    if (value?.kind === "tuple") return typeof key === "number" ? value.items[key] : undefined;
    if (value?.kind === "object") return typeof key === "string" ? value.items[value.names.indexOf(key)] : undefined;
    if (value?.kind === "word") return key === "length" ? { kind: "wordLength" } : undefined;
    if (value?.kind !== "pieces" || value.separator === undefined) return undefined;
    this.#evaluator.separators.add(value.separator);
    if (key === "length") return { kind: "fieldCount" };
    return typeof key === "number" && (key | 0) === key ? { kind: "field", index: key } : undefined;
  }

  #call(node: CallExpression): SymbolicValue | undefined {
    const { callee } = node;
    const path = this.#info.globalPath(callee);
    const helper = this.#info.resolve(callee);
    if (path === undefined && helper === undefined)
      return callee.type === "MemberExpression" ? this.#callMethod(callee, node.arguments) : undefined;
    const args = node.arguments.map((arg) => this.#evaluate(arg));
    if (!allDefined(args)) return undefined;
    if (path === undefined) return this.#evaluator.call(helper, args);
    const parser = Object.hasOwn(NUMBER_PARSERS, path) ? NUMBER_PARSERS[path] : undefined;
    const [field, radix, ...others] = args;
    if (parser === undefined || others.length > 0) return undefined;
    if (radix === undefined) return parsedField(field, parser);
    return radix.kind === "constant" && radix.value === 10 ? parsedField(field, parser, 10) : undefined;
  }

  #callMethod(callee: MemberExpression, args: readonly AnyNode[]): SymbolicValue | undefined {
    const receiver = this.#evaluate(callee.object);
    const method = staticKeyOf(callee);
    const [arg] = args;
    if (args.length > 1) return undefined;
    if (receiver?.kind === "pieces") return arg && this.#transformPieces(receiver, method, arg);
    const transforms = transformsOf(receiver);
    if (transforms === undefined) return undefined;
    if (arg === undefined) {
      if (!TRANSFORMS.has(method)) return undefined;
      return { kind: "transformedLine", transforms: [...transforms, method as LineTransform] };
    }
    const pattern = method === "split" ? separatorPattern(arg) : undefined;
    return pattern && piecesOf({ transforms, ...pattern }, transforms.length === 0 ? literalSeparator(arg) : undefined);
  }

  /** Evaluates the left side of `line.match(/\w+/g) ?? []`. */
  #matches(node: AnyNode): Pieces | undefined {
    if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
    if (staticKeyOf(node.callee) !== "match" || node.arguments.length !== 1) return undefined;
    const transforms = transformsOf(this.#evaluate(node.callee.object));
    const pattern = matchPattern(node.arguments[0] as AnyNode);
    return transforms && pattern && piecesOf({ transforms, ...pattern }, undefined);
  }

  /** Evaluates `pieces.filter(callback)` and `pieces.map(callback)`. */
  #transformPieces(pieces: Pieces, method: unknown, callback: AnyNode): Pieces | undefined {
    let result: SymbolicValue | undefined;
    if (method === "filter" && this.#info.globalPath(callback) === "Boolean") result = pieces.element;
    // A new frame hides the enclosing variables: they belong to the line, not to the word.
    else if (isFunctionLiteral(callback))
      result = new Activation(this.#evaluator, this.#info).run(callback, [pieces.element]);
    const value = asExpression(result);
    if (value === undefined) return undefined;
    if (method === "map") return { ...pieces, separator: undefined, element: value };
    return method === "filter"
      ? { ...pieces, separator: undefined, conditions: [...pieces.conditions, value] }
      : undefined;
  }
}

function transformsOf(value: SymbolicValue | undefined): readonly LineTransform[] | undefined {
  if (value?.kind === "line") return [];
  return value?.kind === "transformedLine" ? value.transforms : undefined;
}

function piecesOf(split: WordSplit, separator: string | undefined): Pieces {
  return { kind: "pieces", split, separator, conditions: [], element: { kind: "word" } };
}

function parsedField(
  value: SymbolicValue | undefined,
  parser: "Number" | "parseFloat" | "parseInt",
  radix?: 10,
): Expression | undefined {
  return value?.kind === "field"
    ? { kind: "parsedField", index: value.index, parser, ...(radix && { radix }) }
    : undefined;
}

/** Whether one literal occurs twice in these expressions. Materializing them would turn one object into two. */
export function sharesLiteral(expressions: readonly Expression[]): boolean {
  const literals = expressions.flatMap(subexpressions).filter(isLiteral);
  return new Set(literals).size < literals.length;
}
