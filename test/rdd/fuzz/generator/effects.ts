/** Numeric expressions with side effects, in the many forms that an effect analysis could overlook. */

import type { Choices } from "./choices.ts";
import type { Names } from "./names.ts";

/**
 * The effects that a function may have without making the answer depend on unspecified behavior. `trace` suits any
 * function that is called once per row. `state` also needs the rows and their order in each partition to be specified.
 */
export type EffectLevel = "none" | "trace" | "state";

interface Counter {
  /** An expression that changes the state and returns a number that depends on it. */
  readonly advance: string;
  /** An expression that reads the state. */
  readonly read?: string;
  /** An object whose field `n` is the state. */
  readonly object?: string;
}

function objectCounter(names: Names, value: string, advance: (object: string) => string): Counter {
  const object = names.capture(value);
  return { advance: advance(object), read: `${object}.n`, object };
}

const COUNTERS: readonly ((names: Names, choices: Choices) => Counter)[] = [
  (names) => {
    const read = names.capture("0", "let");
    return { advance: `(++${read})`, read };
  },
  (names, choices) => {
    const read = names.capture("0", choices.pick("let", "var"));
    const next = names.capture(`() => ++${read}`);
    const advance = choices.oneOf(
      () => `${next}()`,
      () => `${names.capture(`() => ${next}()`)}()`,
      () => `${names.capture(`{ next: ${next} }`)}.next()`,
      () => `${names.capture(`${next}.bind(null)`)}()`,
      () => `${names.capture(`(step = ${next}()) => step`)}()`,
      () => `${names.capture("(f) => f()")}(${next})`,
      () => choices.pick(`[0].map(${next})[0]`, `${next}.call(null)`, `${next}\`\``, `${next}?.()`),
      () => `"a".replace("a", ${next}).length`,
    );
    return { advance, read };
  },
  (names) => ({ advance: `${names.capture("((n) => () => ++n)(0)")}()` }),
  (names, choices) =>
    objectCounter(names, "{ n: 0 }", (object) =>
      choices.oneOf(
        () => choices.pick(`(++${object}.n)`, `([${object}][0].n += 1)`, `([${object}.n] = [${object}.n + 1])[0]`),
        () => `${names.capture(`() => ++${object}.n`)}()`,
        () => `${names.capture("(o) => ++o.n")}(${object})`,
        () => `${names.capture(`() => { const o = ${object}; return ++o.n; }`)}()`,
        () => `Object.assign(${object}, { n: ${object}.n + 1 }).n`,
      ),
    ),
  (names, choices) => {
    // Some of these are also the names of pure built-in methods.
    const method = choices.pick("next", "get", "has", "trim", "slice", "map");
    const value = choices.pick(
      `{ n: 0, ${method}() { return ++this.n; } }`,
      `new (class { n = 0; ${method}() { return ++this.n; } })()`,
      `new (class { #n = 0; get n() { return this.#n; } ${method}() { return ++this.#n; } })()`,
      `Object.assign([], { n: 0, ${method}() { return ++this.n; } })`,
    );
    return objectCounter(names, value, (object) => `${object}.${method}()`);
  },
  (names, choices) => {
    const key = choices.pick("value", "length", "x");
    const value = choices.pick(
      `{ n: 0, get ${key}() { return ++this.n; } }`,
      `new (class { n = 0; get ${key}() { return ++this.n; } })()`,
      `new Proxy({ n: 0 }, { get: (o, key) => (key === "${key}" ? ++o.n : o[key]) })`,
    );
    return objectCounter(names, value, (object) => `${object}.${key}`);
  },
  (names, choices) =>
    objectCounter(names, "{ n: 0, valueOf() { return ++this.n; } }", (object) =>
      choices.pick(`(${object} * 1)`, `(+${object})`, `Math.max(${object}, 0)`, `(${object} > 3 ? 1 : 0)`),
    ),
  (names) => objectCounter(names, '{ n: 0, toString() { return ++this.n + ""; } }', (it) => `(+\`\${${it}}\`)`),
  (names) => objectCounter(names, "{ n: 0, *[Symbol.iterator]() { yield ++this.n; } }", (it) => `[...${it}][0]`),
  (names, choices) => {
    const [value, advance] = choices.pick(
      ["[]", ".push(0)"],
      ["[1, 2, 3]", ".reverse()[0]"],
      ["new Int32Array(1)", "[0]++"],
      ["/a/g", '.test("aa")'],
    );
    return { advance: `(+${names.capture(value)}${advance})` };
  },
  (names) => {
    const set = names.capture("new Set()");
    return { advance: `${set}.add(${set}.size).size`, read: `${set}.size` };
  },
];

/** The effects of one function. No two functions share state. */
export class Effects {
  readonly #names: Names;
  readonly #choices: Choices;
  readonly #mayTrace: boolean;
  readonly #mayKeepState: boolean;
  readonly #onUse: () => void;
  #counter: Counter | undefined;
  #tag: string | undefined;

  constructor(names: Names, choices: Choices, level: EffectLevel, onUse: () => void) {
    this.#names = names;
    this.#choices = choices;
    this.#onUse = onUse;
    // A program in which only some functions have effects invites more optimizations than one in which all do.
    const isPure = !choices.oneIn(2);
    this.#mayTrace = !isPure && level !== "none" && choices.has("traces");
    this.#mayKeepState = !isPure && level === "state" && choices.has("state");
  }

  get isAllowed(): boolean {
    return this.#mayTrace || this.#mayKeepState;
  }

  /** Adds an effect to a numeric expression, if effects are allowed. */
  around(number: string): string {
    if (!this.isAllowed) return number;
    this.#onUse();
    if (this.#mayTrace && !(this.#mayKeepState && this.#choices.oneIn(2))) {
      this.#tag ??= this.#names.unique();
      return `trace("${this.#tag}", ${number})`;
    }
    const { advance, read = advance } = this.#state();
    return this.#choices.pick(advance, advance, read, `(${number} + ${advance})`, `(${read} + ${advance} * 2)`);
  }

  /** An object literal that spreads the state and then changes it, or undefined. */
  spreadOfState(): string | undefined {
    if (!this.#mayKeepState) return undefined;
    const { advance, object } = this.#state();
    return object === undefined ? undefined : `{ ...${object}, id: ${advance} }`;
  }

  /** Declares a captured variable that the function may assign to, if state is allowed. */
  variable(value: string): string | undefined {
    if (!this.#mayKeepState) return undefined;
    this.#onUse();
    return this.#names.capture(value, "let");
  }

  #state(): Counter {
    this.#onUse();
    this.#counter ??= this.#choices.group(() => this.#choices.pick(...COUNTERS)(this.#names, this.#choices));
    return this.#counter;
  }
}
