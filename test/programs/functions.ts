/** Functions from one shape to another: patterns, statements, changes of their rows, helpers. */

import type { Dice } from "./dice.ts";
import { Expressions } from "./expressions.ts";
import { isPrimitive, literal, NUMBER, rowShape, type Shape, type Term, termsIn, vectorShape } from "./shapes.ts";

export class Functions {
  readonly dice: Dice;
  /** Of helpers, and of RDDs that are used twice. */
  readonly declarations: string[] = [];
  /** Whether an object may stand in two places of the rows. */
  #mayShare = false;
  #mayChange = true;

  constructor(dice: Dice) {
    this.dice = dice;
  }

  /** Whether an order of calls or a copy cannot show in what a change does. */
  get areRowsApart(): boolean {
    return this.#mayChange && !this.#mayShare;
  }

  /** Rows are copied here, or come in another order: what was one object may or may not be two. */
  boundary({ shares = false } = {}): void {
    this.#mayChange &&= !shares && !this.#mayShare;
  }

  declare(value: string): string {
    const name = this.dice.name();
    this.declarations.push(`const ${name} = ${value};`);
    return name;
  }

  /** `pure`: for operators that do not say how often they call it. */
  unary(from: Shape, give: Shape | ((e: Expressions) => string), { pure = false } = {}): string {
    const { dice } = this;
    const given = (e: Expressions) => (typeof give === "function" ? give(e) : e.of(give));
    const text = this.within(from, (param, e) => {
      if (!dice.likes("changes") && dice.oneIn(2)) return `(${param}) => (${given(e)})`;
      const before = this.statements(e, pure);
      const early = dice.oneIn(5) ? `if (!${e.boolean()}) return ${given(e)}; ` : "";
      return `${dice.oneIn(6) ? `function (${param})` : `(${param}) =>`} { ${before} ${early}return ${given(e)}; }`;
    });
    if (!dice.oneIn(6)) return text;
    const helper = dice.oneIn(3) ? `${this.declare(`{ f: ${text} }`)}.f` : this.declare(text);
    return dice.pick(`(row) => ${helper}(row)`, `(row) => { const given = ${helper}(row); return given; }`);
  }

  within(from: Shape, write: (param: string, e: Expressions) => string): string {
    const e = new Expressions(this.dice, []);
    const text = write(this.#pattern(from, e.terms), e);
    this.#mayShare ||= e.handedOn.length > 1;
    return text;
  }

  statements(e: Expressions, pure = false): string {
    const { dice } = this;
    const declare = () =>
      (dice.likes("brief") && !dice.likes("aliases")) || dice.oneIn(2) ? "" : this.#declaration(e);
    const change = () => (this.#mayChange && !pure && dice.likes("changes") ? this.#change(e) : "");
    // A function that reads a variable which may change is called, beside a body that stands in its place.
    const variable = dice.likes("variables") && dice.oneIn(2) ? "if (calls < 0) count();" : "";
    return [variable, declare(), change(), declare()].filter(Boolean).join(" ");
  }

  #pattern(shape: Shape, terms: Term[]): string {
    if ("parts" in shape && this.dice.oneIn(2))
      return literal(
        shape.kind === "tuple" ? "tuple" : "object",
        shape.parts.map((part) => this.#pattern(part, terms)),
      );
    const name = this.dice.name();
    terms.push(...termsIn(name, shape));
    return name;
  }

  #declaration(e: Expressions): string {
    const { dice } = this;
    const [name, item, [text, shape]] = [dice.name(), dice.name(), dice.pick(...e.terms)];
    if ("parts" in shape) return `${dice.pick("const", "const", "let")} ${this.#pattern(shape, e.terms)} = ${text};`;
    if (shape.kind === "text" && !dice.oneIn(4)) {
      const [first, second, pattern] = dice.pick(
        [name, item, `[${name}, ${item}]`],
        [`${name}[0]`, `${name}[2]`, name],
      );
      e.terms.splice(
        e.terms.findIndex(([other]) => other === text),
        1,
        [first, shape],
        [second, { kind: "nullable", of: shape }],
      );
      return `const ${pattern} = ${text}.split(",");`;
    }
    if (shape.kind === "list" || shape.kind === "group") {
      e.terms.push([name, NUMBER]);
      return `let ${name} = 0; for (const ${item} of ${text}) ${name} += ${e.numberOf([item, shape.of])} % 100;`;
    }
    const made = dice.oneIn(2) ? rowShape(dice, e.terms, 1) : shape.kind === "vector" ? shape : vectorShape(dice);
    const element = shape.kind === "vector" ? `${text}[d]` : "d";
    const value =
      made.kind === "vector" && dice.oneIn(2)
        ? `new ${made.made}(D); for (let d = 0; d < D; d++) ${name}[d] ${made.made === "Array" ? "=" : dice.pick("=", "+=")} ${element} + ${e.number()} % 9`
        : e.of(made);
    e.terms.push(...termsIn(name, made));
    return `const ${name} = ${value};`;
  }

  #change(e: Expressions): string {
    const places = e.terms.filter(([text, { kind }]) => /[.[]/.test(text) || ["vector", "list", "date"].includes(kind));
    if (places.length === 0) return "";
    const [text, shape] = this.dice.pick(...places);
    if (shape.kind === "date") return `${text}.setTime(+${text} + 1);`;
    if (shape.kind === "number" || shape.kind === "text") return `${text} += 1;`;
    if (shape.kind === "vector")
      return `${this.dice.pick(`${text}[0]++`, `${text}.reverse()`, e.call("addTo", text, "w"))};`;
    if (shape.kind === "list") return `${text}.${this.dice.pick("pop", "reverse")}();`;
    if (JSON.stringify(shape).includes("group")) return "";
    // What is stored stays where it was, too.
    if (!isPrimitive(shape)) e.handedOn.push(text);
    return `${text} = ${e.of(shape)};`;
  }
}
