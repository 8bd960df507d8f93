/**
 * Generates a random program whose functions capture, share and assign each other's variables, as the source of a
 * module that exports `root`. There are few names, so they often shadow each other. The seed alone reproduces the
 * program. Programs never read a variable before its initialization or use one name for two bindings in a function.
 */

import { Random } from "../../kit/random-choices.ts";

type Kind = "variable" | "constant" | "class" | "unready";

interface Scope {
  readonly names: Map<string, Kind>;
  /** Names of outer scopes that this scope has read, and therefore can no longer declare. */
  readonly taken: Set<string>;
}

/** The syntax that the enclosing function allows. */
interface FunctionContext {
  readonly hasThis: boolean;
  readonly hasArguments: boolean;
  readonly hasSuper: boolean;
}

const NAMES = ["a", "b", "c", "d", "e"];
const CLASSES = ["A", "B", "C"];
const DEPTH_MAX = 3;
const TOP: FunctionContext = { hasThis: false, hasArguments: false, hasSuper: false };
const FUNCTION: FunctionContext = { hasThis: true, hasArguments: true, hasSuper: false };
const METHOD: FunctionContext = { hasThis: true, hasArguments: true, hasSuper: true };

/** Recursively calls and unpacks a value, down to numbers and short strings. `n` limits the recursion. */
const EVALUATE_SOURCE = `
function val(x, n) {
  if (typeof x === "string") return x.slice(0, 12);
  if (x === null || (typeof x !== "object" && typeof x !== "function")) return x;
  if (n <= 0) return 0;
  try {
    if (typeof x === "function") return val(x(n - 1), n - 1);
    if (typeof x.next === "function" || Array.isArray(x)) return [...x].map((y) => val(y, n - 1)).join();
    const shown = [x.constructor.name];
    for (const key of ["t", "m", "g"]) if (key in x) shown.push(val(key === "m" ? x.m(n - 1) : x[key], n - 1));
    return shown.join(";").slice(0, 60);
  } catch (error) {
    return error.name;
  }
}
`;

export function randomProgram(seed: number, statements = 7): string {
  const program = new Program(new Random(seed));
  const isTop = seed % 2 === 0;
  const body = program.inScope([["n", "constant"]], () => program.statements(statements, 0, TOP).join("\n"));
  const made = `const out = [];\nconst n = 3;\n${body}`;
  const root = "() => [...out, ...out].map((f) => val(f, 4))";
  return `${EVALUATE_SOURCE}${isTop ? `${made}\nexport const root = ${root};` : `export const root = (() => {\n${made}\nreturn ${root};\n})();`}\n`;
}

class Program {
  readonly #random: Random;
  readonly #scopes: Scope[] = [];

  constructor(random: Random) {
    this.#random = random;
  }

  inScope<T>(names: readonly (readonly [string, Kind])[], write: () => T): T {
    this.#scopes.push({ names: new Map(names), taken: new Set() });
    try {
      return write();
    } finally {
      this.#scopes.pop();
    }
  }

  statements(count: number, depth: number, context: FunctionContext): string[] {
    return Array.from({ length: count }, () => this.#statement(depth, context));
  }

  /** Picks a visible name of one of these kinds, and prevents the scopes in between from shadowing it later. */
  #pickVisibleName(kinds: readonly Kind[]): string | undefined {
    const seen = new Map(this.#scopes.flatMap(({ names }) => [...names]));
    const fitting = [...seen].filter(([, kind]) => kinds.includes(kind)).map(([name]) => name);
    if (fitting.length === 0) return undefined;
    const name = this.#random.pick(fitting);
    for (const scope of this.#scopes.slice(this.#scopes.findLastIndex(({ names }) => names.has(name)) + 1))
      scope.taken.add(name);
    return name;
  }

  /** Declares a new name. `write` generates the declaration, which cannot read the name yet. */
  #declare(pool: readonly string[], kind: Kind, write: (name: string) => string): string {
    const { names, taken } = this.#scopes.at(-1) as Scope;
    const free = pool.filter((name) => !names.has(name) && !taken.has(name));
    if (free.length === 0) return "";
    const name = this.#random.pick(free);
    names.set(name, "unready");
    const text = write(name);
    names.set(name, kind);
    return text;
  }

  #statement(depth: number, context: FunctionContext): string {
    const random = this.#random;
    const value = () => this.#value(depth + 1, context);
    const block = (...names: (readonly [string, Kind])[]) =>
      this.inScope(names, () => this.statements(1 + random.int(3), depth + 1, context).join(" "));
    const name = random.pick(NAMES);
    const variable = () =>
      this.#declare(NAMES, "variable", (own) =>
        random.pick([`let ${own} = ${value()};`, `let { ${own} = ${value()} } = {};`]),
      );
    const choices = [
      variable,
      variable,
      () => this.#declare(NAMES, "constant", (own) => `const [${own}] = [${value()}];`),
      () => this.#declare(NAMES, "constant", (own) => `function ${own}${this.#paramsAndBody(depth, FUNCTION)}`),
      () => this.#declare(CLASSES, "class", (own) => `val(n, n); ${this.#class(own, depth)}`),
      () => `out.push(${this.#function(depth, context)});`,
      () => `out.push(${this.#function(depth, context)});`,
      () => `${value()};`,
    ];
    if (depth < DEPTH_MAX)
      choices.push(
        () => `for (let ${name} = 0, k = 0; k < 2; k++, ${name}++) { ${block([name, "variable"], ["k", "constant"])} }`,
        () => `for (const ${name} of [1, 1]) { ${block([name, "constant"])} }`,
        () => `try { throw ${value()}; } catch (${name}) { ${block([name, "variable"])} }`,
        () => `{ ${block()} }`,
      );
    return random.pick(choices)();
  }

  #value(depth: number, context: FunctionContext): string {
    const random = this.#random;
    const value = () => this.#value(depth + 1, context);
    const using = (kinds: readonly Kind[], write: (name: string) => string) => () => {
      const name = this.#pickVisibleName(kinds);
      return name === undefined ? String(random.int(9)) : write(name);
    };
    const read = using(["variable", "constant"], (name) => `val(${name}, n)`);
    const choices = [
      () => `"${random.pick(["p", "q"])}"`,
      read,
      read,
      read,
      using(["variable"], (name) => `(${name} = ${value()})`),
      using(["variable"], (name) => `${name}++`),
      using(["variable"], (name) => `(${name} ??= 1)`),
      using(["variable"], (name) => `([${name}] = [${value()}])[0]`),
      using(["variable"], (name) => `({ ${name} } = { ${name}: ${value()} }).${name}`),
      using(["class"], (name) => `val(new ${name}(n - 1), n)`),
      using(["class"], (name) => `(${name}.s = ${value()})`),
    ];
    if (context.hasThis)
      choices.push(
        () => "val(this?.t, n)",
        () => `(this ? (this.t = ${value()}) : 0)`,
      );
    if (context.hasArguments) choices.push(() => "arguments.length");
    if (context.hasSuper) choices.push(() => "val(super.m?.(n - 1), n)");
    if (depth < DEPTH_MAX)
      choices.push(
        () => this.#function(depth, context),
        () => this.#function(depth, context),
        () => `[${value()}, ${value()}]`,
        () => `({ t: ${value()}, m${this.#paramsAndBody(depth, METHOD)} })`,
        () =>
          `({ get g() { const n = 2; return ${this.inScope([["n", "constant"]], () => this.#value(depth + 1, METHOD))}; } })`,
        () => `(n > ${random.int(3)} ? ${value()} : ${value()})`,
        () => `(${this.#function(depth, context)})(n - 1)`,
        () => `(${this.#function(depth, context)}).bind({ t: ${value()} }, 2)`,
      );
    return random.pick(choices)();
  }

  #function(depth: number, context: FunctionContext): string {
    const random = this.#random;
    if (random.once(2)) return `(${this.#paramsAndBody(depth, context, " =>")})`;
    const own = random.pick(NAMES);
    return this.inScope(
      [[own, "constant"]],
      () => `(function${random.once(6) ? "*" : ""} ${own}${this.#paramsAndBody(depth, FUNCTION)})`,
    );
  }

  /** Parameters and body. */
  #paramsAndBody(depth: number, context: FunctionContext, arrow = ""): string {
    return this.inScope([["n", "constant"]], () => {
      const param = this.#random.once(2)
        ? this.#declare(NAMES, "variable", (own) =>
            this.#random.pick([`, ${own} = ${this.#value(depth + 2, context)}`, `, ...${own}`]),
          )
        : "";
      const body = [
        ...this.statements(this.#random.int(3), depth + 1, context),
        `return ${this.#value(depth + 1, context)};`,
      ];
      return `(n = 3${param})${arrow} { ${body.join(" ")} }`;
    });
  }

  #class(own: string, depth: number): string {
    const parent = this.#random.once(2) ? this.#pickVisibleName(["class"]) : undefined;
    const field = () => this.inScope([], () => this.#value(depth + 2, { ...METHOD, hasArguments: false }));
    const isPrivate = this.#random.once(2);
    const members = [
      isPrivate ? `#p = ${field()}; get g() { return this.#p; }` : "",
      this.#random.once(2) ? `t = ${field()};` : "",
      this.#random.once(3) ? `static s = ${field()};` : "",
      `m${this.#paramsAndBody(depth, METHOD)}`,
    ];
    return `class ${own}${parent === undefined ? "" : ` extends ${parent}`} { ${members.join(" ")} }`;
  }
}
