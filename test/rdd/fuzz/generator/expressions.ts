/** Generates expressions of a given shape from the terms in scope. */

import type { Choices } from "./choices.ts";
import type { Effects } from "./effects.ts";
import type { Names } from "./names.ts";
import {
  type Composite,
  FIELD_NAMES,
  isPrimitive,
  isSame,
  literal,
  NUMBER,
  type Shape,
  type Term,
  termsIn,
} from "./shapes.ts";

const DEPTH_MAX = 3;

const ODD_NUMBERS = ["NaN", "-0", "-5", "0.1", "Infinity", "2 ** 53"];
export const ODD_PRIMITIVES = ["null", "void 0", "true", "7", '"7"', "7n", '"\\ud800"'];
export const ODD_OBJECTS = [
  "null",
  "void 0",
  '"ab"',
  "[]",
  "[1]",
  "[1, , 3]",
  '[1, "a", null]',
  "[-0, NaN, 0.1]",
  "[[1, 2], [3]]",
  "{}",
  "{ y: 1, x: 2 }",
  "{ x: 1, y: 2, z: 3, extra: 4 }",
  "{ 0: 1, 1: 2, length: 2 }",
  "new Set([1, 2])",
  "Uint8Array.of(200, 100)",
  "new Float32Array(D + 1)",
  "Object.assign([1, 2], { x: 3 })",
  'Object.defineProperty(new Point(0, 1, 2), "x", { value: 3, enumerable: false })',
  "Object.assign(new Date(5), { x: 3 })",
];

export const SEPARATORS = ['","', '","', '" "', '" "', "/\\s+/", "/\\W+/", "/[ ,]/", '"\\t"', '", "', '"ü"', '",", 2'];

/** The state of the function that is being generated. */
export interface FunctionScope {
  readonly choices: Choices;
  readonly names: Names;
  readonly effects: Effects;
  /** Has one entry for each time that an existing object is stored in another value. */
  readonly escapes: string[];
}

/** A call of a prelude helper, in one of the forms that people and bundlers write. */
export function helperCall(choices: Choices, helper: string, ...args: string[]): string {
  return `${choices.pick(helper, helper, helper, `math.${helper}`, `(0, math.${helper})`)}(${args.join(", ")})`;
}

export class Expressions {
  readonly scope: FunctionScope;
  readonly terms: Term[];
  readonly #choices: Choices;
  readonly #depth: number;

  constructor(scope: FunctionScope, terms: Term[], depth = 0) {
    this.scope = scope;
    this.terms = terms;
    this.#choices = scope.choices;
    this.#depth = depth;
  }

  /** With the feature `irregularRows`, the value sometimes has another shape, often only in late rows. */
  of(shape: Shape): string {
    const choices = this.#choices;
    return choices.group(() => {
      const regular = this.#regular(shape);
      if (!choices.has("irregularRows") || !choices.oneIn(this.#depth === 0 ? 14 : 7)) return regular;
      const isNumber = shape.kind === "number" && choices.oneIn(2);
      const odd = isNumber ? ODD_NUMBERS : isPrimitive(shape) && !choices.oneIn(3) ? ODD_PRIMITIVES : ODD_OBJECTS;
      const condition = choices.pick("% 7 === 3", "> 40", "< 1", ">= 0", "=== 280", "> 270");
      return `(${this.#inner().number()} ${condition} ? ${choices.pick(...odd)} : ${regular})`;
    });
  }

  number(): string {
    const choices = this.#choices;
    return choices.group(() => {
      const number = this.#pureNumber();
      return choices.oneIn(2) ? this.scope.effects.around(number) : number;
    });
  }

  /** A number that depends on the term and has no effects. */
  numberOf([code, shape]: Term): string {
    const choices = this.#choices;
    switch (shape.kind) {
      case "number":
        return code;
      case "double":
        return `Math.abs(${code} % 1000 | 0)`;
      case "string":
        return choices.pick(`${code}.length`, `Math.abs(Number(${code}) % 1000 | 0)`, `(${code}.charCodeAt(1) || 0)`);
      case "numberOrString":
        return `String(${code}).length`;
      case "nullable":
        return `(${code} == null ? 0 : ${this.numberOf([code, shape.of])})`;
      case "vector":
        return `Math.abs(${this.#numberOfVector(code, shape.type !== "Array")} % 1000)`;
      case "list":
      case "group": {
        const item = this.scope.names.local();
        const each = this.numberOf([item, shape.of]);
        return choices.pick(
          `${code}.length`,
          `${code}.reduce((s, ${item}) => s + ${each} % 100, 0)`,
          `${code}.filter((${item}) => ${each} > 3).length`,
          `new Set(${code}.map((${item}) => ${each})).size`,
        );
      }
      default:
        if (!("fields" in shape)) return `(+${code})`;
        if (!choices.favors("unusualSyntax") || !choices.oneIn(3))
          return this.numberOf(choices.pick(...termsIn(code, shape).slice(1)));
        return choices.pick(
          `Object.keys(${code}).length`,
          `JSON.stringify(${code}).length`,
          `(+("y" in ${code}))`,
          `(+(${code} === ${code}))`,
          `(${code}.length ?? 9)`,
          `(${code}?.missing?.x ?? 4)`,
          `${code}.constructor.name.length`,
        );
    }
  }

  string(): string {
    const choices = this.#choices;
    const read = this.#term(({ kind }) => kind === "string")?.[0];
    if (read !== undefined && choices.favors("shortExpressions")) return read;
    if (read === undefined || choices.oneIn(4)) {
      const number = this.#inner().number();
      return choices.pick(`words[${number} & 7]`, `String(${number})`, `\`k\${${number}}\``, `("k," + ${number})`);
    }
    const methods = ["", "", ".toLowerCase()", ".trim()", ".slice(0, 1)", ".substring(1, 3)", '.split(",")[0]'];
    return choices.oneIn(8) ? `(${read}.split(" ")[1] ?? "")` : read + choices.pick(...methods);
  }

  boolean(): string {
    const choices = this.#choices;
    const e = this.#inner();
    return choices.group(() =>
      (choices.favors("strings") || choices.oneIn(4)) && !this.scope.effects.isAllowed
        ? `(${e.string()}${choices.pick(' !== ""', ' !== "Bee"', ' !== "Zü rich"', ".length > 1", ' > "1"')})`
        : `(${e.number()} ${choices.pick("> 1", "% 3 !== 1", "< 2500", "!== 4")})`,
    );
  }

  #regular(shape: Shape): string {
    const choices = this.#choices;
    const read = this.#term((other) => isSame(other, shape))?.[0];
    if (read !== undefined && (this.#depth >= DEPTH_MAX || choices.favors("passThrough") || choices.below(3) === 0)) {
      if (!isPrimitive(shape)) this.scope.escapes.push(read);
      return shape.kind === "number" && choices.oneIn(2) ? this.scope.effects.around(read) : read;
    }
    const e = this.#inner();
    if (this.#depth < 2 && choices.oneIn(14))
      return choices.oneIn(3) ? this.#call("same", e.of(shape)) : `(${e.boolean()} ? ${e.of(shape)} : ${e.of(shape)})`;
    switch (shape.kind) {
      case "number":
        return e.number();
      case "double":
        return e.#parsedNumber();
      case "string":
        return e.string();
      case "boolean":
        return e.boolean();
      case "date":
        return `new Date(${e.number()})`;
      case "numberOrString":
        return `(${e.boolean()} ? ${e.number()} : ${e.string()})`;
      case "nullable":
        return `(${e.boolean()} ? ${e.of(shape.of)} : null)`;
      case "vector":
        return e.#vector(shape, read);
      case "list":
      case "group":
        return e.#list(shape.of);
      default:
        return e.#composite(shape, read);
    }
  }

  #pureNumber(): string {
    const choices = this.#choices;
    const term = this.#term((shape) => !("fields" in shape) || choices.has("unusualSyntax"));
    const read = term === undefined ? "K" : this.numberOf(term);
    if (this.#depth >= DEPTH_MAX || choices.favors("shortExpressions") || choices.below(3) === 0) return read;
    const other = () => this.#inner().number();
    return choices.oneOf(
      () => `(${read} + ${other()})`,
      () => `(${read} % ${choices.pick("2", "7", "100", "K")})`,
      () => `(Math.floor(${read}) / 2)`,
      () => `Math.abs(${read} - ${other()})`,
      () => `(${read} % 50 === 49 ? 2 ** 31 : ${other()})`,
      () => `(${read} ${choices.pick("&&", "||", "??")} ${other()})`,
      () => this.#call("hash", read),
      () => "1",
    );
  }

  #parsedNumber(): string {
    const isString = (shape: Shape) => (shape.kind === "nullable" ? shape.of : shape).kind === "string";
    const string = this.#term(isString)?.[0] ?? this.string();
    return this.#choices.pick(`Number(${string})`, `(+${string})`, `parseFloat(${string})`, `parseInt(${string}, 10)`);
  }

  #numberOfVector(vector: string, isTyped: boolean): string {
    if (isTyped && this.#choices.favors("unusualSyntax") && this.#choices.oneIn(3))
      return this.#choices.pick(`${vector}.byteOffset`, `${vector}.buffer.byteLength`, `${vector}.subarray(1)[0]`);
    return this.#choices.oneOf(
      () => `${vector}[0]`,
      () => `${vector}[D - 1]`,
      () => `Math.max(...${vector})`,
      () => `${vector}.reduce((s, v) => s + v, 0)`,
      () => this.#call("total", vector),
      () => this.#call("dot", vector, "w"),
      () => this.#call("dot", "w", vector),
      () => this.#call("total", this.#call("times", vector, "2")),
    );
  }

  #vector(shape: Shape & { kind: "vector" }, read: string | undefined): string {
    const choices = this.#choices;
    const { type } = shape;
    const number = () => `(${this.number()} % 100)`;
    const other = this.#term(({ kind }) => kind === "vector")?.[0] ?? "w";
    if (type === "Array" && choices.oneIn(10)) {
      // Every row refers to the same captured array.
      this.scope.escapes.push("w", "w");
      return "w";
    }
    if (read === undefined || choices.oneIn(6))
      return choices.oneOf(
        () => `new ${type}(D).fill(${number()})`,
        () => `${type}.from({ length: D }, (_, d) => d + ${number()})`,
        () => `${type}.from(${other}, (v) => v + ${number()})`,
        () => (type === "Array" ? `[...${other}]` : `new ${type}(${other})`),
        () => (type === "Float64Array" ? this.#call("filled", number()) : `${type}.from(${other})`),
      );
    return choices.oneOf(
      () => `${read}.slice()`,
      () => `${read}.map((v) => v + ${number()})`,
      () => `${read}.map((v, d) => v + ${other}[${choices.pick("d", "D - 1 - d")}])`,
      () => `${read}.map((v, d, all) => v + all[D - 1 - d])`,
      () => this.#call("times", read, "K"),
      () => this.#call("add", this.of(shape), other),
      () => this.#call("add", this.#call("times", read, "2"), this.#call("times", other, "K")),
      () => this.#call("doubled", read),
      () => this.#call("larger", this.of(shape), this.of(shape)),
    );
  }

  #list(of: Shape): string {
    const choices = this.#choices;
    const split = () => `${this.string()}.split(${choices.pick(...SEPARATORS)})`;
    if (of.kind === "string" && !choices.oneIn(4)) return split();
    if (of.kind === "double" && !choices.oneIn(4)) return `${split()}.map(${choices.pick("Number", "parseInt")})`;
    const [list, shape] = this.#term(({ kind }) => kind === "list") ?? ["[0, 1]", { kind: "list", of: NUMBER }];
    if (!choices.oneIn(2) || !("of" in shape))
      return choices.oneIn(2) ? `(${this.boolean()} ? [${this.of(of)}] : [])` : `[${this.of(of)}, ${this.of(of)}]`;
    const item = this.scope.names.local();
    const each = this.#inner(termsIn(item, shape.of)).of(of);
    // The callback runs once per element.
    this.scope.escapes.push(...this.scope.escapes);
    return `${list}.map((${item}) => (${each}))`;
  }

  #composite({ kind, fields }: Composite, read: string | undefined): string {
    const choices = this.#choices;
    if (kind === "instance" || read === undefined || !choices.oneIn(2))
      return literal(
        kind,
        fields.map((field) => this.of(field)),
      );
    const index = kind === "tuple" ? fields.length - 1 : choices.below(fields.length);
    const value = this.of(fields[index]!);
    this.scope.escapes.push(read);
    if (kind === "tuple") return choices.pick(`[...${read}.slice(0, -1), ${value}]`, `[...${read}]`);
    const name = FIELD_NAMES[index];
    return choices.pick(
      `{ ...${read}, ${name}: ${value} }`,
      `{ ...${read}, ${name}: ${value} }`,
      `{ ...(${read}), ${name}: (${value}) }`,
      `{ ...${read}, ["${name}"]: ${value}, }`,
      `{ ...${read}, ...(${this.boolean()} && { ${name}: ${value} }) }`,
      `{ x: ${this.of(fields[0]!)}, ...${read} }`,
    );
  }

  #call(helper: string, ...args: string[]): string {
    return helperCall(this.#choices, helper, ...args);
  }

  #term(fits: (shape: Shape) => boolean): Term | undefined {
    return this.#choices.pick(...this.terms.filter(([, shape]) => fits(shape)));
  }

  #inner(more: readonly Term[] = []): Expressions {
    return new Expressions(this.scope, [...this.terms, ...more], this.#depth + 1);
  }
}
