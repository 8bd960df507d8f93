/** Expressions of a given shape over the names in scope. Numbers are halves, and small enough for sums to be exact in any order. */

import type { Dice } from "./dice.ts";
import {
  type Composite,
  FIELDS,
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
const ODD_VALUES = ["null", "undefined", "true", "7", '"7"', "7n", '"\\ud800"'];
const ODD_OBJECTS = [
  "null",
  '"ab"',
  "[]",
  "[1]",
  '[1, "a", null]',
  "[-0, NaN, 0.1]",
  "[[1, 2], [3]]",
  "{}",
  "{ y: 1, x: 2 }",
  "{ 0: 1, 1: 2, length: 2 }",
  "new Set([1, 2])",
  "Uint8Array.of(200, 100)",
  "new Float32Array(D + 1)",
];

export class Expressions {
  readonly dice: Dice;
  readonly terms: Term[];
  /** Objects that have become part of a result as they are. */
  readonly handedOn: string[];
  readonly #depth: number;

  constructor(dice: Dice, terms: Term[], handedOn: string[] = [], depth = 0) {
    this.dice = dice;
    this.terms = terms;
    this.handedOn = handedOn;
    this.#depth = depth;
  }

  of(shape: Shape): string {
    const { dice } = this;
    if (!dice.isDirty || this.#depth === 0 || !dice.oneIn(7)) return this.#clean(shape);
    const dirt = dice.pick(
      ...(shape.kind === "number" && dice.oneIn(2)
        ? ODD_NUMBERS
        : isPrimitive(shape) && !dice.oneIn(3)
          ? ODD_VALUES
          : ODD_OBJECTS),
    );
    return `(${this.#inner().number()} ${dice.pick("% 7 === 3", "> 40", "< 1", ">= 0")} ? ${dirt} : ${this.#clean(shape)})`;
  }

  #clean(shape: Shape): string {
    const read = this.#term((other) => isSame(other, shape))?.[0];
    if (read !== undefined && (this.#depth >= DEPTH_MAX || this.dice.likes("handsOn") || this.dice.oneIn(3))) {
      if (!isPrimitive(shape)) this.handedOn.push(read);
      return read;
    }
    const e = this.#inner();
    if (this.#depth < 2 && this.dice.oneIn(14))
      return this.dice.oneIn(3) ? this.call("same", e.of(shape)) : `(${e.boolean()} ? ${e.of(shape)} : ${e.of(shape)})`;
    switch (shape.kind) {
      case "number":
        return e.number();
      case "text":
        return e.text();
      case "boolean":
        return e.boolean();
      case "date":
        return `new Date(${e.number()})`;
      case "mixed":
        return `(${e.boolean()} ? ${e.number()} : ${e.text()})`;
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

  /** Of a helper of the prelude, as people and compilers write it. */
  call(helper: string, ...args: string[]): string {
    return `${this.dice.pick(helper, helper, helper, `math.${helper}`, `(0, math.${helper})`)}(${args.join(", ")})`;
  }

  number(): string {
    const term = this.#term((shape) => !("parts" in shape));
    const read = term === undefined ? "K" : this.numberOf(term);
    if (this.#depth >= DEPTH_MAX || this.dice.likes("brief") || this.dice.oneIn(3)) return read;
    const other = () => this.#inner().number();
    return this.dice.make(
      () => `(${read} + ${other()})`,
      () => `(${read} % ${this.dice.pick("2", "7", "100", "K")})`,
      () => `(Math.floor(${read}) / 2)`,
      () => `Math.abs(${read} - ${other()})`,
      () => `(${read} % 50 === 49 ? 2 ** 31 : ${other()})`,
      () => this.call("hash", read),
      () => "1",
    );
  }

  numberOf([text, shape]: Term): string {
    const { dice } = this;
    switch (shape.kind) {
      case "number":
        return text;
      case "text":
        return dice.pick(`${text}.length`, `(Number(${text}) % 1000 | 0)`, `(${text}.charCodeAt(1) || 0)`);
      case "mixed":
        return `String(${text}).length`;
      case "nullable":
        return `(${text} == null ? 0 : ${this.numberOf([text, shape.of])})`;
      case "vector":
        return `Math.abs(${dice.pick(`${text}[0]`, `${text}[D - 1]`, `Math.max(...${text})`, `${text}.reduce((s, v) => s + v, 0)`, this.call("total", text), this.call("dot", text, "w"), this.call("dot", "w", text), this.call("total", this.call("times", text, "2")))} % 1000)`;
      case "list":
      case "group": {
        const item = dice.name();
        const each = this.numberOf([item, shape.of]);
        return dice.pick(
          `${text}.length`,
          `${text}.reduce((s, ${item}) => s + ${each} % 100, 0)`,
          `${text}.filter((${item}) => ${each} > 3).length`,
          `new Set(${text}.map((${item}) => ${each})).size`,
        );
      }
      default:
        return "parts" in shape ? this.numberOf(dice.pick(...termsIn(text, shape).slice(1))) : `Number(${text})`;
    }
  }

  text(): string {
    const read = this.#term(({ kind }) => kind === "text")?.[0];
    if (read !== undefined && this.dice.likes("brief")) return read;
    if (read === undefined || this.dice.oneIn(4)) {
      const number = this.#inner().number();
      return this.dice.pick(`words[${number} & 7]`, `String(${number})`, `\`k\${${number}}\``, `("k," + ${number})`);
    }
    const changes = ["", "", ".toLowerCase()", ".trim()", ".slice(0, 1)", ".substring(1, 3)", '.split(",")[0]'];
    return this.dice.oneIn(8) ? `(${read}.split(" ")[1] ?? "")` : read + this.dice.pick(...changes);
  }

  boolean(): string {
    const e = this.#inner();
    return this.dice.likes("texts") || this.dice.oneIn(4)
      ? `(${e.text()}${this.dice.pick(' !== ""', ' !== "Bee"', ' !== "Zü rich"', ".length > 1", ' > "1"')})`
      : `(${e.number()} ${this.dice.pick("> 1", "% 3 !== 1", "< 2500", "!== 4")})`;
  }

  #vector(shape: Shape & { kind: "vector" }, read: string | undefined): string {
    const [number, made] = [`(${this.number()} % 100)`, shape.made];
    const other = this.#term(({ kind }) => kind === "vector")?.[0] ?? "w";
    if (read === undefined || this.dice.oneIn(6))
      return this.dice.pick(
        `${made}.from({ length: D }, (_, d) => d + ${number})`,
        `${made}.from(${other}, (v) => v + ${number})`,
        { Array: `[...${other}]`, Float64Array: this.call("filled", number), Int32Array: `new Int32Array(${other})` }[
          made
        ],
        `new ${made}(D).fill(${number})`,
      );
    return this.dice.make(
      () => `${read}.map((v) => v + ${number})`,
      () => `${read}.map((v, d) => v + ${other}[${this.dice.pick("d", "D - 1 - d")}])`,
      () => `${read}.slice()`,
      () => this.call("times", read, "K"),
      () => this.call("add", this.of(shape), other),
      () => this.call("add", this.call("times", read, "2"), this.call("times", other, "K")),
      () => this.call("doubled", read),
      () => this.call("larger", this.of(shape), this.of(shape)),
    );
  }

  #list(of: Shape): string {
    const name = this.dice.name();
    const [list, shape] = this.#term(({ kind }) => kind === "list") ?? ["[0, 1]", { kind: "list", of: NUMBER }];
    if (of.kind === "text" && !this.dice.oneIn(4))
      return `${this.text()}.split(${this.dice.pick('" "', '","', "/\\W+/")})`;
    if (this.dice.oneIn(2) || !("of" in shape))
      return this.dice.oneIn(2) ? `[${this.of(of)}, ${this.of(of)}]` : `(${this.boolean()} ? [${this.of(of)}] : [])`;
    const each = this.#inner(termsIn(name, shape.of)).of(of);
    // Once for each element.
    this.handedOn.push(...this.handedOn);
    return `${list}.map((${name}) => (${each}))`;
  }

  #composite({ kind, parts }: Composite, read: string | undefined): string {
    if (kind !== "object" || read === undefined || this.dice.oneIn(2))
      return literal(
        kind,
        parts.map((part) => this.of(part)),
      );
    const at = this.dice.below(parts.length);
    this.handedOn.push(read);
    return `{ ...${read}, ${FIELDS[at]}: ${this.of(parts[at] as Shape)} }`;
  }

  #term(fits: (shape: Shape) => boolean): Term | undefined {
    return this.dice.pick(...this.terms.filter(([, shape]) => fits(shape)));
  }

  #inner(more: readonly Term[] = []): Expressions {
    return new Expressions(this.dice, [...this.terms, ...more], this.handedOn, this.#depth + 1);
  }
}
