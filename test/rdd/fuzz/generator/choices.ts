/**
 * The random choices behind one program. They are recorded as a tree, so that the shrinker can simplify one part of a
 * program and replay the rest unchanged. Zero is always the simplest choice, and a missing choice replays as zero.
 */

import { Prng } from "@volley/engine/lib/math/prng.js";

export interface ChoiceTree {
  readonly values: number[];
  readonly children: ChoiceTree[];
}

export const emptyTree = (): ChoiceTree => ({ values: [], children: [] });

/**
 * A defect usually needs several rare constructs at once, so each program uses a few kinds of construct heavily and the
 * others rarely or never (swarm testing).
 */
const STYLES = ["shortExpressions", "passThrough", "vectors", "strings", "caches", "narrowSteps", "aliases"] as const;
const HAZARDS = ["mutation", "state", "traces", "unusualNames", "unusualSyntax", "irregularRows"] as const;
export type Feature = (typeof STYLES | typeof HAZARDS)[number];

export class Choices {
  readonly tree: ChoiceTree;
  readonly #prng: Prng | undefined;
  readonly #features: Set<Feature>;
  #cursor: { node: ChoiceTree; value: number; child: number };

  /** Draws new choices from a seed, or replays a tree. */
  constructor(source: number | ChoiceTree) {
    this.#prng = typeof source === "number" ? new Prng(source) : undefined;
    this.tree = typeof source === "number" ? emptyTree() : source;
    this.#cursor = { node: this.tree, value: 0, child: 0 };
    // Optimizations apply to the programs without hazards. One hazard alone is the most likely to be overlooked.
    const single = this.pick(...HAZARDS);
    const hazards = this.pick<readonly Feature[]>(
      [],
      [single],
      [single],
      HAZARDS.filter(() => this.oneIn(2)),
    );
    this.#features = new Set([...STYLES.filter(() => this.below(5) > 2), ...hazards]);
  }

  enable(feature: Feature): void {
    this.#features.add(feature);
  }

  has(feature: Feature): boolean {
    return this.#features.has(feature);
  }

  /** True most of the time if the program has the feature. */
  favors(feature: Feature): boolean {
    return this.below(5) > 0 && this.has(feature);
  }

  below(count: number): number {
    const { node } = this.#cursor;
    const limit = Math.max(1, count);
    if (this.#prng !== undefined) node.values.push(this.#prng.nextInt(limit));
    return (node.values[this.#cursor.value++] ?? 0) % limit;
  }

  oneIn(count: number): boolean {
    return this.below(count) === count - 1;
  }

  pick<const T>(...options: readonly T[]): T {
    return options[this.below(options.length)] as T;
  }

  /** Calls one of the generators. */
  oneOf<T>(...generators: readonly (() => T)[]): T {
    return this.pick(...generators)();
  }

  /** Records the choices of `generate` as a subtree. */
  group<T>(generate: () => T): T {
    const outer = this.#cursor;
    if (this.#prng !== undefined) outer.node.children.push(emptyTree());
    this.#cursor = { node: outer.node.children[outer.child++] ?? emptyTree(), value: 0, child: 0 };
    const result = generate();
    this.#cursor = outer;
    return result;
  }

  /** Generates `count` items. A replay generates one item per subtree, so the shrinker can delete any of them. */
  list<T>(count: number, generate: () => T): T[] {
    return this.group(() => {
      const length = this.#prng === undefined ? this.#cursor.node.children.length : count;
      return Array.from({ length }, () => this.group(generate));
    });
  }
}
